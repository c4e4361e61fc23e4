namespace Ambry.Metadata.Raft.Groups;

/// <content>
/// Giving the beginning of the node log back. A quiet group must not hold it for ever: the few entries that a group
/// still needs from there are copied forward; only who needs many holds it.
/// </content>
internal sealed partial class RaftLogs
{
    /// <summary>
    /// Deletes segments that no group needs, but for what is retained. One at a time; a second call returns at once. A
    /// failure is not the caller's: the log stays as long as it is, and a group whose write failed says so itself.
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

    /// <summary>Where the log may begin so that it still has what is to be retained.</summary>
    private long RetainedFrom()
    {
        var segments = _log.Segments;
        long bytes = segments.Sum(segment => segment.UsedBytes);
        int first = 0;
        while (first < segments.Count - 1 && bytes - segments[first].UsedBytes >= _options.RetainBytes)
        {
            bytes -= segments[first++].UsedBytes;
        }

        return segments[first].FirstLsn;
    }

    private long StartOfSegmentWith(long lsn) =>
        _log.Segments.LastOrDefault(segment => segment.FirstLsn <= lsn).FirstLsn;
}
