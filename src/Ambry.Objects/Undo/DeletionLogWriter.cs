using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Undo;

/// <summary>
/// Copies new rows of undo and deleted buckets into the deletion log, after their clients were answered. It rewrites
/// the log when half of it is outdated, and voids the log of an earlier metadata store; see ADR 0156. It writes nothing
/// unless rows have changed. One call at a time. A compare-and-swap of the state orders the writers of two processes.
/// </summary>
public sealed class DeletionLogWriter(
    ShardedMetadataStore metadata, IBlobRouter router, IBlobListing listing, TimeProvider time)
{
    /// <summary>About 300 KiB.</summary>
    private const int PageRows = 4096;

    /// <summary>The log may have this many pages, and one more for each hundred rows.</summary>
    private const int PagesMin = 256;

    /// <summary>Spaces the rewrites, so that they cost a large store little on average.</summary>
    private const double RewrittenRowsPerSecond = 200;

    /// <summary>A row is dated before its commit, by another clock. A rewrite finds still later ones.</summary>
    private static readonly TimeSpan Lateness = TimeSpan.FromSeconds(2);

    /// <summary>An operator who uses a store after its rebuild has failed gets a log again after this time.</summary>
    private static readonly TimeSpan RebuildTimeMax = TimeSpan.FromDays(2);

    private readonly DeletionLog _log = new(metadata, router);
    private readonly List<RowSummary> _rows = [];
    private readonly HashSet<BucketId> _buckets = [];
    private readonly Dictionary<(int Shard, BucketId Bucket), Cursor> _cursors = [];
    private DeletionLogState _state = new("", 0);

    // The version of the state that the cursors belong to; 0 after a failure.
    private ulong _version;
    private bool _isOutdated;
    private long? _rewrittenAt;
    private long? _addedAtStart;

    private long NowMilliseconds => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Returns the number of tallies that it has read.</summary>
    /// <exception cref="IOException">A shard or the data nodes are unavailable. The next run catches up.</exception>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        var stored = await metadata.Settings.FindAsync(DeletionLog.StateSetting, token);
        var state = WorkJson.TryRead(stored?.Value, WorkJson.Default.DeletionLogState);
        if (await StoreProvenance.FindEpochAsync(metadata.Settings, token) is not { } epoch
            || (state is null && await metadata.Trash.IsStoreNewAsync(token))
            || (state?.Epoch == DeletionLogState.Rebuilding
                && NowMilliseconds - state.Series < RebuildTimeMax.TotalMilliseconds))
        {
            return 0;
        }

        bool isContinued = stored?.Version == _version && state?.Epoch == epoch;
        (_state, _version) = (state ?? new("", 0), stored?.Version ?? 0);
        bool isDone = false;
        try
        {
            await (_state.Epoch == epoch ? Task.CompletedTask : BeginAsync(epoch, token));
            int tallies = await IsLoggedAsync(token) ? await FollowAsync(isContinued, token) : -1;
            isDone = tallies >= 0;
            return Math.Max(0, tallies);
        }
        finally
        {
            _version = isDone ? _version : 0;
            _rows.Clear();
        }
    }

    /// <summary>An upgraded store can return to its earlier release until it removes an object.</summary>
    private async Task<bool> IsLoggedAsync(CancellationToken token)
    {
        if (await metadata.Deletions.IsLoggedAsync(token))
        {
            return true;
        }

        if (metadata.Trash.Policy is null || await TrashSweep.ReadAsync(metadata, token) is not (var tallies, true))
        {
            return false;
        }

        long added = tallies.Sum(one => one.Tally.Added);
        _addedAtStart = Math.Min(added, _addedAtStart ?? added);
        if (added > _addedAtStart)
        {
            await metadata.Deletions.AllowLogAsync(token);
        }

        return await metadata.Deletions.IsLoggedAsync(token);
    }

    /// <summary>An earlier store's deletions do not hold here: `--backup-only` has undone them.</summary>
    private async Task BeginAsync(string epoch, CancellationToken token)
    {
        var (found, isComplete) = await DeletionLog.SearchAsync(listing, token);
        List<BlobId> earlier = [.. found.Keys.Union(await _log.ListAsync(onlyDeletions: false, token))];
        long series = Math.Max(NowMilliseconds, _state.Series + 1);
        foreach (var page in found.Keys)
        {
            series = Math.Max(series, (await DeletionLog.TryReadAsync(router, page, token))?.Series + 1 ?? 0);
        }

        if (earlier.Count > 0 || !isComplete)
        {
            // Fails if a rebuild has begun meanwhile.
            await SaveAsync(_state with { Series = series }, token);
            await _log.AppendAsync(new(series, IsFloor: true), token);
            await _log.DeleteAsync(earlier, token);
        }

        await SaveAsync(new(epoch, series), token);
    }

    private async Task<int> FollowAsync(bool isContinued, CancellationToken token)
    {
        var (tallies, buckets, isComplete) = await ReadAsync(token);
        long kept = tallies.Sum(one => one.Tally.Rows) + buckets.Count;
        if (!isContinued)
        {
            _isOutdated = DigestOf(tallies, buckets) != _state.Digest;
            _cursors.Clear();
            _buckets.Clear();
            _buckets.UnionWith(_isOutdated ? [] : buckets.Select(one => one.Record.Id));
            foreach (var (shard, bucket, tally) in _isOutdated ? [] : tallies)
            {
                _cursors[(shard, bucket)] = new(tally, tally.Added, time.GetUtcNow() - Lateness, 0);
            }
        }

        bool isDue = _isOutdated || _state.Entries > 2 * kept || _state.Pages > PagesMin + (kept / 100);
        bool isPaced = isContinued && _rewrittenAt is { } at
            && time.GetElapsedTime(at).TotalSeconds < kept / RewrittenRowsPerSecond;
        if (isDue && isComplete && !isPaced)
        {
            await RewriteAsync(token);
        }
        else
        {
            await AppendNewAsync(tallies, buckets, token);
        }

        return tallies.Count + buckets.Count;
    }

    /// <summary>The pages are listed first, so the new series has every reference that a deleted page names.</summary>
    private async Task RewriteAsync(CancellationToken token)
    {
        var earlier = await _log.ListAsync(onlyDeletions: false, token);
        await SaveAsync(new(_state.Epoch, Math.Max(NowMilliseconds, _state.Series + 1), Digest: -1), token);
        var (tallies, buckets, isComplete) = await ReadAsync(token);
        _cursors.Clear();
        _buckets.Clear();
        _isOutdated = !isComplete;
        await AppendNewAsync(tallies, buckets, token);
        if (isComplete)
        {
            await _log.AppendAsync(new(_state.Series, IsFloor: true), token);
            await _log.DeleteAsync(earlier, token);
        }

        _rewrittenAt = time.GetTimestamp();
    }

    private async Task AppendNewAsync(List<ShardTally> tallies, List<TrashedBucket> buckets, CancellationToken token)
    {
        var before = _state;
        foreach (var one in tallies)
        {
            await AddRowsAsync(one, token);
        }

        await WriteAsync([.. buckets.Where(one => _buckets.Add(one.Record.Id))], token);
        var state = _state with { Digest = _isOutdated ? -1 : DigestOf(tallies, buckets) };
        await (state == before ? Task.CompletedTask : SaveAsync(state, token));
    }

    private async Task AddRowsAsync(ShardTally one, CancellationToken token)
    {
        var (tally, now) = (one.Tally, time.GetUtcNow());
        var (seen, counted, since, lastId) = _cursors.GetValueOrDefault((one.Shard, one.Bucket))
            ?? new(default, tally.Added - tally.Rows, DateTimeOffset.UnixEpoch, 0);
        var (nextSince, nextId, wasExact, content) = (since, lastId, counted == seen.Added, 0L);
        if (tally.Added != seen.Added && tally.Rows > 0)
        {
            await foreach (var row in metadata.Deletions.WalkAsync(one, since, token).Where(row => row.Id > lastId))
            {
                (nextSince, nextId) = ((row.At < now ? row.At : now) - Lateness, Math.Max(nextId, row.Id));
                (counted, content) = (counted + 1, content + row.ContentBytes);
                _rows.Add(row);
                await (_rows.Count == PageRows ? WriteAsync([], token) : Task.CompletedTask);
            }
        }

        // A restore takes content from a row that stays. The rewrite replaces its notices, which 0.4.0 even omits.
        long expected = seen.ContentBytes + (wasExact && counted == tally.Added ? content : 0);
        bool hasRestored = tally.ContentBytes < expected && tally.Added - tally.Rows == seen.Added - seen.Rows;
        _isOutdated |= hasRestored || counted < tally.Added;
        _cursors[(one.Shard, one.Bucket)] = new(tally, Math.Max(counted, tally.Added), nextSince, nextId);
    }

    /// <summary>The references are read after the rows, so they include each copy that was made of those.</summary>
    private async Task WriteAsync(List<TrashedBucket> buckets, CancellationToken token)
    {
        var page = new DeletionPage(_state.Series)
        {
            Deletions = await metadata.Deletions.DescribeAsync(_rows, token),
            References = [.. await metadata.Deletions.ListReferencesAsync(_rows, token)],
            Undone = [.. from row in _rows where row.Blob is null select new UndoneDeletion(row.ReferenceId, row.At)],
            Buckets = [.. buckets.Select(b => new BucketDeletion(b.Record.Name, b.Record.CreatedAt, b.Removal.At))],
        };
        if (_rows.Count + buckets.Count > 0)
        {
            await _log.AppendAsync(page, token);
            _state = _state with { Entries = _state.Entries + _rows.Count + buckets.Count, Pages = _state.Pages + 1 };
        }

        _rows.Clear();
    }

    private async Task<(List<ShardTally> Tallies, List<TrashedBucket> Buckets, bool IsComplete)> ReadAsync(
        CancellationToken token)
    {
        var (tallies, isComplete) = await TrashSweep.ReadAsync(metadata, token);
        return (tallies, await metadata.Trash.ListBucketsAsync(token), isComplete);
    }

    private static long DigestOf(List<ShardTally> tallies, List<TrashedBucket> buckets) =>
        tallies.Select(one => (one.Tally.Added << 32) + one.Tally.ContentBytes)
            .Concat(buckets.Select(one => (long)one.Record.Id.Value << 24))
            .Aggregate(0L, (sum, term) => unchecked(sum + term)) & long.MaxValue;

    private async Task SaveAsync(DeletionLogState state, CancellationToken token)
    {
        var saved = await metadata.Settings.PutAsync(DeletionLog.StateSetting, state.ToBytes(), _version, token);
        DeletionLog.Require(saved.Error);
        (_state, _version) = (state, saved.Version);
    }

    /// <param name="Counted">The rows ever added that the log has, or that were released before it began.</param>
    /// <param name="LastId">The highest id of a row in the log.</param>
    private sealed record Cursor(TrashTally Seen, long Counted, DateTimeOffset Since, ulong LastId);
}
