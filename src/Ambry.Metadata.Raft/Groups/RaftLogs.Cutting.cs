namespace Ambry.Metadata.Raft.Groups;

/// <content>Truncation of the node log. An idle group must not pin it forever, so the few old entries that a group
/// needs are copied forward. Only a group that needs many pins it.</content>
internal sealed partial class RaftLogs
{
    /// <summary>Replaying a tenth of the shards' size takes about as long as copying them.</summary>
    private const int ShardBytesPerLogByte = 10;

    private long _grownBytes;

    /// <summary>Lets the retention follow the size of the shards, which a snapshot would copy.</summary>
    public void RetainFor(long shardBytes) =>
        Volatile.Write(ref _grownBytes, Math.Min(shardBytes / ShardBytesPerLogByte, _options.GrownBytesMax));

    /// <summary>
    /// Deletes the segments beyond the retention that no group needs. A concurrent call returns at once. Failures do
    /// not reach the caller: the log keeps its length, and a group reports its own failed write.
    /// </summary>
    internal async ValueTask CutAsync(CancellationToken token)
    {
        if (_needsMigration || RetainedFrom() <= _log.FirstLsn || Interlocked.Exchange(ref _isCutting, 1) != 0)
        {
            return;
        }

        try
        {
            await CutOnceAsync(token);
            if (_isStuck)
            {
                _isStuck = false;
                Log.RaftLogsCutAgain(_logger);
            }
        }
        catch (IOException failure)
        {
            if (!_isStuck)
            {
                _isStuck = true;
                Log.RaftLogsNotCut(_logger, failure);
            }
        }
        finally
        {
            Volatile.Write(ref _isCutting, 0);
        }
    }

    private async ValueTask CutOnceAsync(CancellationToken token)
    {
        long copyBytesMax = Math.Min(_options.CopyBytesMax, AppendBytesMax);
        long below = RetainedFrom();
        foreach (var group in _groups)
        {
            below = StartOfSegmentWith(Math.Min(below, group.HeldFrom(below, copyBytesMax)));
        }

        if (below <= _log.FirstLsn)
        {
            return;
        }

        // All at once, so that they share syncs.
        bool[] left = await Task.WhenAll(
            _groups.Select(group => group.LeaveAsync(below, copyBytesMax, token).AsTask()));
        if (left.All(has => has))
        {
            await _log.TruncateBelowAsync(below, token);
        }
    }

    /// <summary>The latest start of the log that satisfies the retention.</summary>
    private long RetainedFrom()
    {
        var segments = _log.Segments;
        long bytes = segments.Sum(segment => segment.UsedBytes);
        int first = 0;
        while (first < segments.Count - 1
            && bytes - segments[first].UsedBytes >= RetainBytesFrom(segments[first].FirstLsn))
        {
            bytes -= segments[first++].UsedBytes;
        }

        return segments[first].FirstLsn;
    }

    private long RetainBytesFrom(long lsn) => Math.Max(
        _options.RetainBytes, _log.DurableLsn - lsn < _options.GrownRecordsMax ? Volatile.Read(ref _grownBytes) : 0);

    private long StartOfSegmentWith(long lsn) =>
        _log.Segments.LastOrDefault(segment => segment.FirstLsn <= lsn).FirstLsn;
}
