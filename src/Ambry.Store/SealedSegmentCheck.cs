using Ambry.Log;

namespace Ambry.Store;

/// <summary>
/// Finds a sealed segment that was replaced by a copy from the time when it was still the tail. Such a copy has a valid
/// header, and opening scans no sealed segment. Stateless.
/// </summary>
internal static class SealedSegmentCheck
{
    private const int RecordHeaderBytes = 64;

    /// <summary>The offset of the kind in a record header. Unwritten space and a closing mark have 0 there.</summary>
    private const int KindAt = 5;

    /// <summary>The last record of each sealed segment that the append loop wrote.</summary>
    /// <param name="indexed">The newest record of each index file.</param>
    public static IEnumerable<LogRecoveryHint> FindEnds(IAppendLog log, IEnumerable<LogRecoveryHint> indexed)
    {
        var ends = log.Segments
            .Where(segment => !segment.IsTail && segment.Number < LogSegmentState.FirstCompactedNumber)
            .Select(segment => (segment.Number, segment.LastLsn))
            .ToHashSet();
        return indexed.Where(record => ends.Contains((record.Position.Segment, record.Lsn)));
    }

    /// <exception cref="CorruptRecordException">The segment ends before its last record.</exception>
    public static async ValueTask RunAsync(IAppendLog log, LogRecoveryHint last, CancellationToken token)
    {
        if (await IsUnwrittenAsync(log, last.Position, token))
        {
            throw new CorruptRecordException(
                $"Segment {last.Position.Segment} ends before record {last.Lsn}, which was durable: it was "
                + "truncated or is an older copy.");
        }
    }

    private static async ValueTask<bool> IsUnwrittenAsync(IAppendLog log, LogPosition position, CancellationToken token)
    {
        byte[] header = new byte[RecordHeaderBytes];
        try
        {
            await log.ReadStartAsync(position, header, token);
            return false;
        }
        catch (SegmentGoneException)
        {
            return false;
        }
        catch (CorruptRecordException)
        {
            // Other damage of this header costs one blob, and must not take the replica out of service.
            return header[KindAt] == 0;
        }
    }
}
