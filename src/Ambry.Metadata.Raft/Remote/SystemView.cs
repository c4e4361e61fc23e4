using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// This process's bucket cache and journal of changed settings. Applies every change of the system shard in order,
/// whichever request fetched it. Lags by at most one period while the system shard has a leader. Thread safe; guarded
/// by <c>_gate</c>.
/// </summary>
/// <param name="staleAfter">The cache is stale after this long without a response.</param>
internal sealed class SystemView(
    MemberCaller caller, RemoteShard system, TimeSpan period, TimeSpan staleAfter, ILogger logger)
{
    private const int ScanLimit = 512;

    /// <summary>Bounds the consecutive rereads of a table that changes faster than it is read.</summary>
    private const int MaxFullReads = 8;

    private readonly Lock _gate = new();
    private readonly CatchUpRounds _rounds = new();
    private ulong _position;

    // Incremented on every change of the cache.
    private long _edition;
    private bool _isStarted;
    private long _freshAt = caller.Time.GetTimestamp();
    private bool _wasStale;

    public BucketCache Buckets { get; } = new();

    /// <summary>The time since the cache was last known to be current.</summary>
    public TimeSpan Age => caller.Time.GetElapsedTime(Volatile.Read(ref _freshAt));

    /// <summary>Whether the cache is too old to serve requests: buckets and access keys may have changed.</summary>
    public bool IsStale => Age > staleAfter;

    /// <summary>
    /// Fetches every change acknowledged anywhere before this call. Concurrent callers share one request.
    /// </summary>
    /// <returns>None, or why the cache may not be current.</returns>
    public ValueTask<MetadataError> CatchUpAsync(CancellationToken token) =>
        _rounds.RunAsync(() => FollowAsync(TimeSpan.Zero, CancellationToken.None), token);

    /// <summary>Follows the system shard until cancelled.</summary>
    public async Task RunAsync(WorkerStatus status, CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            using var run = status.BeginRun();
            try
            {
                var error = await FollowAsync(status.Activity.Align(period), token).ConfigureAwait(false);
                NoteAge();
                if (error != MetadataError.None)
                {
                    WorkerStatus.Fail($"the system shard is unavailable: {error}");
                    await Task.Delay(period / 4, caller.Time, token).ConfigureAwait(false);
                }
            }
            catch (OperationCanceledException) when (token.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                WorkerStatus.Fail(failure.Message);
                Log.WatchFailed(logger, failure);
                await Task.Delay(period, caller.Time, token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Runs one long poll, and a full reload if necessary.</summary>
    private async ValueTask<MetadataError> FollowAsync(TimeSpan wait, CancellationToken token)
    {
        long asked = caller.Time.GetTimestamp();
        var (since, isStarted) = Position();
        var (error, page) = await AskAsync(since, wait, token).ConfigureAwait(false);
        if (page is null)
        {
            return error;
        }

        if (!page.IsComplete || !isStarted)
        {
            return await ReadAllAsync(page.Position, token).ConfigureAwait(false);
        }

        lock (_gate)
        {
            // Another request may already have fetched these changes or newer ones.
            if (page.Position > _position)
            {
                _position = page.Position;
                _edition++;
                Buckets.Apply(page.Buckets);
                Buckets.Changes.Apply(page.Position, page.Buckets, page.Settings);
            }

            FreshLocked(asked);
        }

        return MetadataError.None;
    }

    private static int Milliseconds(TimeSpan wait) =>
        (int)Math.Min(wait.TotalMilliseconds, MetadataRequestCodec.MaxWaitMilliseconds);

    private (ulong Position, bool IsStarted) Position()
    {
        lock (_gate)
        {
            return (_position, _isStarted);
        }
    }

    private async ValueTask<(MetadataError Error, SystemChangePage? Page)> AskAsync(
        ulong since, TimeSpan wait, CancellationToken token)
    {
        var request = new WatchRequest(MetadataRequestKind.Watch, since, Milliseconds(wait));
        var call = new LeaderCall(0, request, MayRepeat: true, caller.Limits.Call);
        var result = await caller.CallLeaderAsync(call, token).ConfigureAwait(false);
        return result.End switch
        {
            CallEnd.Done when ReplyCodec.TryReadChanges(result.Payload) is { } page => (MetadataError.None, page),
            CallEnd.NoLeader => (MetadataError.NoLeader, null),
            CallEnd.Busy => (MetadataError.Busy, null),
            _ => (MetadataError.Unavailable, null),
        };
    }

    /// <summary>
    /// Scans all buckets under concurrent changes, then fetches the changes since before the scan, which correct any
    /// record read too early or too late. Starts over if another request updated the cache during that fetch: this
    /// response may be the older one, and positions from two leaders cannot decide that.
    /// </summary>
    private async ValueTask<MetadataError> ReadAllAsync(ulong position, CancellationToken token)
    {
        for (int attempt = 0; attempt < MaxFullReads; attempt++)
        {
            var (scanned, buckets) = await ScanAsync(token).ConfigureAwait(false);
            if (scanned != MetadataError.None)
            {
                return scanned;
            }

            long edition = Volatile.Read(ref _edition);
            long asked = caller.Time.GetTimestamp();
            var (error, page) = await AskAsync(position, TimeSpan.Zero, token).ConfigureAwait(false);
            if (page is null)
            {
                return error;
            }

            if (page.IsComplete && TryReplace(edition, buckets, page, asked))
            {
                return MetadataError.None;
            }

            position = page.Position;
        }

        return MetadataError.Unavailable;
    }

    private async ValueTask<(MetadataError Error, List<BucketChange> Buckets)> ScanAsync(CancellationToken token)
    {
        var buckets = new List<BucketChange>();
        ReadOnlyMemory<byte> from = StateKeys.Table(StateKeys.BucketTable);
        while (true)
        {
            var query = new ScanQuery(null, from, StateKeys.Table(StateKeys.BucketTable + 1), ScanLimit);
            var page = await system.ReadAsync(query, token).ConfigureAwait(false);
            if (page.Error != MetadataError.None)
            {
                return (page.Error, buckets);
            }

            buckets.AddRange(page.Rows.Select(row => StoredValues.Bucket(row.Value!.Value))
                .Select(bucket => new BucketChange(bucket.Record.Name, bucket)));
            if (!page.IsTruncated || page.Rows.Count == 0)
            {
                return (MetadataError.None, buckets);
            }

            from = (byte[])[.. page.Rows[^1].Key.Span, 0];
        }
    }

    /// <summary>Returns false if the cache has changed since the given edition.</summary>
    private bool TryReplace(long edition, List<BucketChange> buckets, SystemChangePage since, long asked)
    {
        lock (_gate)
        {
            if (_edition != edition)
            {
                return false;
            }

            var present = buckets.Select(bucket => bucket.Name).ToHashSet(StringComparer.Ordinal);
            var gone = Buckets.Names.Where(name => !present.Contains(name))
                .Select(name => new BucketChange(name, null));
            Buckets.Apply([.. gone, .. buckets, .. since.Buckets]);

            // The settings that changed meanwhile are unknown, so watchers must reread all.
            Buckets.Changes.Restart(since.Position);
            _position = since.Position;
            _edition++;
            _isStarted = true;
            FreshLocked(asked);
        }

        Log.SystemRead(logger, since.Position);
        return true;
    }

    private void FreshLocked(long asked)
    {
        if (asked > _freshAt)
        {
            Volatile.Write(ref _freshAt, asked);
        }
    }

    /// <summary>Logs once when the cache becomes stale.</summary>
    private void NoteAge()
    {
        bool isStale = IsStale;
        if (isStale && !_wasStale)
        {
            Log.WatchStale(logger, Age.TotalSeconds);
        }
        else if (!isStale && _wasStale)
        {
            Log.WatchFresh(logger);
        }

        _wasStale = isStale;
    }
}
