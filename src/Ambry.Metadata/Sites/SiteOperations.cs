using System.Collections.Concurrent;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata.Sites;

/// <summary>
/// The metadata store's side of merging with other sites. A method without an error in its result throws an
/// <see cref="IOException"/> if a shard is unavailable. Thread safe.
/// </summary>
public sealed class SiteOperations
{
    private const int ScanRows = 1000;

    private readonly ShardSet _shards;
    private readonly ChangeFeed _feed;
    private readonly ConcurrentDictionary<int, bool> _limited = [];
    private long _refusedAt;

    internal SiteOperations(ShardSet shards, ChangeFeed feed) => (_shards, _feed) = (shards, feed);

    internal MergeRules Rules { get; set; } = MergeRules.Standard;

    /// <summary>The state of the system shard, which changes last; null if the store belongs to no site.</summary>
    public async ValueTask<SiteState?> FindStateAsync(CancellationToken token) =>
        (await ShardSet.RequireAsync(_shards.All[0], new GetQuery(null, StateKeys.SiteState), token)).FirstValue
            is { } stored
            ? SiteCodec.State(stored)
            : null;

    /// <summary>Returns the number that an interrupted <see cref="JoinAsync"/> gave any shard; null for none.</summary>
    public async ValueTask<byte?> FindNumberAsync(CancellationToken token) =>
        (await ShardSet.RequireAsync(_shards.All[^1], new GetQuery(null, StateKeys.SiteState), token)).FirstValue
            is { } stored
            ? SiteCodec.State(stored).Site
            : null;

    /// <summary>Turns the feed on and gives all shards their site. Permanent and idempotent.</summary>
    public async ValueTask JoinAsync(byte site, CancellationToken token)
    {
        await _feed.EnableAsync(token);
        await SubmitToAllAsync(new JoinSiteCommand(site, Restores: 0), token);
    }

    /// <summary>Lets a restored store accept writes again.</summary>
    public ValueTask ResumeAsync(SiteState restored, CancellationToken token) =>
        SubmitToAllAsync(new JoinSiteCommand(restored.Site, restored.Restores), token);

    /// <summary>
    /// Treats an older copy of the store's files like a restore. The copy is at least as new as its newest record. Does
    /// nothing outside a group.
    /// </summary>
    public async ValueTask MarkRolledBackAsync(DateTimeOffset now, CancellationToken token)
    {
        if (await FindStateAsync(token) is not { } state)
        {
            return;
        }

        var copiedAt = DateTimeOffset.UnixEpoch;
        foreach (IShard shard in _shards.All)
        {
            var page = await ShardSet.RequireAsync(shard, new GetQuery(null, StateKeys.FeedState), token);
            var time = page.FirstValue is { } stored ? FeedCodec.State(stored).Time : default;
            copiedAt = time > copiedAt && time <= now ? time : copiedAt;
        }

        await _feed.MarkAsync(token);
        await SubmitToAllAsync(new JoinSiteCommand(state.Site, state.NextRestore(now), copiedAt), token);
    }

    /// <summary>Also reads a bucket during its deletion, which may still fail.</summary>
    /// <param name="version">Null for the current one.</param>
    public async ValueTask<ObjectVersion?> FindVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef? version, CancellationToken token)
    {
        ShardQuery query = version is { } named
            ? new VersionQuery(bucket.Id, key, named.Number)
            : new GetQuery(null, StateKeys.Object(bucket.Id, key));
        var page = await ShardSet.RequireAsync(_shards.ShardOf(bucket, key), query, token);
        return page.FirstValue is { } stored ? StoredValues.Version(stored) : null;
    }

    public async ValueTask<Tombstone?> FindTombstoneAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, CancellationToken token)
    {
        var query = new GetQuery(null, StateKeys.Tombstone(bucket.Id, key, version));
        var page = await ShardSet.RequireAsync(_shards.ShardOf(bucket, key), query, token);
        return page.FirstValue is { } stored ? SiteCodec.Tombstone(stored).Tombstone : null;
    }

    /// <summary>Forecasts a merge, so that a known version costs neither a transfer nor a log entry.</summary>
    public async ValueTask<MergeNeed> FindNeedAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion incoming, DateTimeOffset now, CancellationToken token)
    {
        var local = await FindVersionAsync(bucket, key, VersionRef.Of(incoming), token);
        if (local?.Number == incoming.Number)
        {
            return local.ReferenceId != incoming.ReferenceId || Rules.IsNews(incoming, local, now)
                ? MergeNeed.State
                : MergeNeed.Nothing;
        }

        if (local is not null && !Rules.Replaces(incoming, local))
        {
            return MergeNeed.Nothing;
        }

        var tombstone = await FindTombstoneAsync(bucket, key, VersionRef.Of(incoming), token);
        bool isConflict = tombstone?.Number == incoming.Number && tombstone.ReferenceId != incoming.ReferenceId;
        return isConflict ? MergeNeed.State
            : tombstone is not null && Rules.Bars(tombstone, incoming) ? MergeNeed.Nothing
            : incoming.IsDeleteMarker ? MergeNeed.State
            : MergeNeed.Content;
    }

    /// <summary>Whether the merge of a tombstone would change nothing.</summary>
    public async ValueTask<bool> IsKnownAsync(
        BucketRecord bucket, ObjectKey key, Tombstone incoming, CancellationToken token) =>
        await FindTombstoneAsync(bucket, key, incoming.Version, token) is { } stored && stored.Join(incoming) == stored
        && (stored.Number != incoming.Number || stored.ReferenceId == incoming.ReferenceId)
        && !(incoming.IsNull
            && await FindVersionAsync(bucket, key, VersionRef.Null, token) is { } local
            && Rules.Covers(incoming, local));

    /// <inheritdoc cref="MergeVersionCommand"/>
    public async ValueTask<ObjectResult> MergeAsync(
        BucketRecord bucket,
        ObjectKey key,
        ObjectVersion version,
        (BlobId Copy, BlobId? Damaged)? content,
        DateTimeOffset now,
        CancellationToken token)
    {
        await GuardClockAsync(bucket, key, Stamps.NewestOf(version.Number, VersionStamps.Of(version)), token);
        return await _shards.ChangeObjectAsync(
            bucket, key, new MergeVersionCommand(bucket.Id, key, version, content?.Copy, content?.Damaged, now), token);
    }

    public async ValueTask<MetadataError> MergeAsync(
        BucketRecord bucket, ObjectKey key, Tombstone tombstone, DateTimeOffset now, CancellationToken token)
    {
        await GuardClockAsync(bucket, key, Stamps.NewestOf(tombstone.Number, tombstone.Stamps), token);
        var merge = new MergeTombstoneCommand(bucket.Id, key, tombstone, now);
        return (await _shards.ChangeObjectAsync(bucket, key, merge, token)).Error;
    }

    /// <summary>The latest of the shards' clocks.</summary>
    public async ValueTask<ulong> ReadClockAsync(CancellationToken token)
    {
        ulong clock = 0;
        foreach (IShard shard in _shards.All)
        {
            var page = await ShardSet.RequireAsync(shard, new GetQuery(null, StateKeys.SiteState), token);
            clock = Math.Max(clock, page.FirstValue is { } stored ? SiteCodec.State(stored).Clock : 0);
        }

        return clock;
    }

    /// <inheritdoc cref="LimitClockCommand"/>
    public ValueTask LimitClockAsync(ulong limit, CancellationToken token) =>
        SubmitToAllAsync(new LimitClockCommand(limit), token);

    /// <summary>At a site, lets a key's shard date the delete markers of rules back.</summary>
    internal async ValueTask PrepareMarkerAsync(BucketRecord bucket, ObjectKey key, CancellationToken token)
    {
        IShard shard = _shards.ShardOf(bucket, key);
        if (_feed.IsOn && !_limited.ContainsKey(shard.Number)
            && (await shard.ReadAsync(new GetQuery(null, StateKeys.SiteState), token)).FirstValue is not null)
        {
            await GuardClockAsync(bucket, key, long.MaxValue, token);
        }
    }

    /// <param name="from">Empty at the start, and then the former page's <see cref="TombstonePage.Next"/>.</param>
    public async ValueTask<TombstonePage> ScanTombstonesAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token)
    {
        byte[] table = StateKeys.Table(StateKeys.TombstoneTable);
        var query =
            new ScanQuery(null, from.Span.StartsWith(table) ? from : table, StateKeys.Successor(table), ScanRows);
        var page = await ShardSet.RequireAsync(_shards.All[shard], query, token);
        return new TombstonePage(
            [.. page.Rows.Select(Decode)],
            page is { IsTruncated: true, Rows: [.., var last] } ? [.. last.Key.Span, 0] : null);

        static (BucketId, ObjectKey, Tombstone) Decode(ShardRow row) =>
            StateKeys.TryReadName(row.Key.Span, out byte[] name, out _)
                ? (StateKeys.BucketOf(row.Key.Span), new ObjectKey(name), SiteCodec.Tombstone(
                    row.Value!.Value).Tombstone)
                : throw StoredValues.Corrupt("key of a tombstone");
    }

    /// <summary>Whether a shard has a tombstone whose record is at or before a sequence of its feed.</summary>
    public async ValueTask<bool> HasTombstonesAsync(int shard, ulong through, CancellationToken token)
    {
        var query = new ScanQuery(null, StateKeys.TombstoneOrder(0), StateKeys.TombstoneOrder(through + 1), Limit: 1);
        return (await ShardSet.RequireAsync(_shards.All[shard], query, token)).Rows.Count > 0;
    }

    /// <summary>Removes some of those tombstones, and returns their number.</summary>
    public async ValueTask<int> PurgeAsync(int shard, ulong through, CancellationToken token)
    {
        var outcome = await _shards.SubmitAsync(_shards.All[shard], new PurgeTombstonesCommand(through), token);
        Require(outcome.Error);
        return (int)outcome.Number;
    }

    private static void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException(error switch
            {
                MetadataError.NotUpgraded => "Sites need all metadata replicas up and on this release.",
                MetadataError.PreconditionFailed => "This store has the number of another site.",
                _ => $"The metadata store cannot be changed now: {error}.",
            });
        }
    }

    /// <summary>
    /// Keeps a stamp from the future away from the shard's clock. If that fails, as during an upgrade, the merge goes
    /// on, and the clock is set back later.
    /// </summary>
    private async ValueTask GuardClockAsync(BucketRecord bucket, ObjectKey key, ulong stamp, CancellationToken token)
    {
        var (shard, time) = (_shards.ShardOf(bucket, key), _shards.Feed.Time);
        if (stamp <= Stamps.At(time.GetUtcNow() + Stamps.LeadMax) || _limited.ContainsKey(shard.Number)
            || (Volatile.Read(ref _refusedAt) is not 0 and var at && time.GetElapsedTime(at).TotalMinutes < 1))
        {
            return;
        }

        if (await _shards.ChangeAsync(shard, new LimitClockCommand(long.MaxValue), token) == MetadataError.None)
        {
            _limited[shard.Number] = true;
        }
        else
        {
            Volatile.Write(ref _refusedAt, time.GetTimestamp());
        }
    }

    private async ValueTask SubmitToAllAsync(Command command, CancellationToken token)
    {
        foreach (IShard shard in _shards.All.Reverse())
        {
            Require(await _shards.ChangeAsync(shard, command, token));
        }
    }
}

/// <param name="Next">Null after the last page.</param>
public sealed record TombstonePage(
    IReadOnlyList<(BucketId Bucket, ObjectKey Key, Tombstone Tombstone)> Tombstones, byte[]? Next);
