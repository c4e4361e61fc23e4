using System.Collections.Concurrent;
using Ambry.Metadata.Feed;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Feed;

/// <summary>
/// Records the changes of the handle API in the feed, before they are acknowledged. That API must work without the
/// metadata store, so while the store is unavailable the changes wait in memory. Those beyond the limit become one
/// record of a gap. Thread safe; one caller runs the worker.
/// </summary>
/// <param name="findFeed">Returns null until the metadata store has answered.</param>
internal sealed class BlobRecorder(Func<ChangeFeed?> findFeed, TimeProvider time, ILogger logger) : IDisposable
{
    /// <summary>About 40 MB.</summary>
    private const int WaitingMax = 100_000;

    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<Change> _waiting = new();
    private volatile ChangeFeed? _known;
    private long _lost;

    public long Backlog => _waiting.Count;

    /// <summary>Never fails, and takes at most about a second.</summary>
    public async Task RecordAsync(ChangeOrigin origin, BlobId id, long sizeBytes)
    {
        if (_known is { IsOn: false })
        {
            return;
        }

        var change = new Change(origin, time.GetUtcNow(), id, sizeBytes);
        if (_known is { } feed && _waiting.IsEmpty)
        {
            Task recording = RecordAsync(feed, change, CancellationToken.None).WaitAsync(WaitLimit, time);
            await recording.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (recording.IsCompletedSuccessfully)
            {
                return;
            }
        }

        if (_waiting.Count < WaitingMax)
        {
            _waiting.Enqueue(change);
        }
        else
        {
            Interlocked.Increment(ref _lost);
        }
    }

    /// <summary>Records some of the waiting changes, and returns their number.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (findFeed() is not { } feed)
        {
            return 0;
        }

        bool isOn = _known is null ? await feed.RefreshAsync(token) : feed.IsOn;
        _known = feed;

        // The changes of different blobs share log entries, so the queue shrinks faster than requests fill it.
        Change[] batch = [.. _waiting.Take(1024)];
        await Task.WhenAll(batch.Where(_ => isOn).GroupBy(change => change.Id).Select(async changes =>
        {
            foreach (Change change in changes)
            {
                await RecordAsync(feed, change, token);
            }
        }));
        Array.ForEach(batch, done => _waiting.TryDequeue(out _));
        if (Interlocked.Read(ref _lost) is > 0 and var lost && isOn)
        {
            await feed.RecordAsync(RecordKind.Gap, new(ChangeCause.Other), time.GetUtcNow(), "", lost, token);
            Interlocked.Add(ref _lost, -lost);
            Log.BlobChangesLost(logger, lost);
        }

        return batch.Length;
    }

    public void Dispose()
    {
        if (_known is { IsOn: true } && Backlog + Interlocked.Read(ref _lost) is > 0 and var count)
        {
            Log.BlobChangesLost(logger, count);
        }
    }

    private static async Task RecordAsync(ChangeFeed feed, Change change, CancellationToken token) =>
        await feed.RecordAsync(RecordKind.Blob, change.Origin, change.Time, $"{change.Id}", change.SizeBytes, token);

    private sealed record Change(ChangeOrigin Origin, DateTimeOffset Time, BlobId Id, long SizeBytes);
}
