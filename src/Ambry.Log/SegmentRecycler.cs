using Ambry.Disks;
using Microsoft.Extensions.Logging;

namespace Ambry.Log;

/// <summary>Deletes the files of dead segments, or returns them to the reserve pool. Thread safe.</summary>
internal sealed class SegmentRecycler(
    IDisk disk, SegmentPool pool, LogSegmentSet segments, AppendQueue queue, ILogger logger)
{
    private readonly List<Task> _discards = [];

    /// <summary>Removes dead segments from the set. Each file is discarded when its last reader ends.</summary>
    public Task ReleaseAsync(IEnumerable<LogSegment> dead)
    {
        foreach (LogSegment segment in dead)
        {
            if (segments.RemoveBeside(segment))
            {
                segment.Retire(Discard);
            }
        }

        return WhenDiscardedAsync();
    }

    /// <summary>Starts to discard the file of a segment that has no readers.</summary>
    public void Discard(LogSegment segment)
    {
        Task discarding = DiscardAsync(segment.Path);
        lock (_discards)
        {
            _discards.RemoveAll(task => task.IsCompleted);
            _discards.Add(discarding);
        }
    }

    /// <summary>Discards a dead file. After a failure the file takes up space until the next opening.</summary>
    public async Task DiscardAsync(string path)
    {
        try
        {
            await disk.CallAsync(disk =>
            {
                if (queue.IsClosed || !pool.TryReturn(disk, path, segments.Live.Length))
                {
                    disk.Delete(path);
                }
            });
        }
        catch (IOException fault)
        {
            logger.NotDeleted(fault, path);
        }
    }

    public Task WhenDiscardedAsync()
    {
        lock (_discards)
        {
            return Task.WhenAll(_discards);
        }
    }
}
