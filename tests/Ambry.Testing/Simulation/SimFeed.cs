using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Testing.Simulation;

/// <summary>
/// A consumer of the change feed that outlives every stop. It replays the records into a model of all versions, and
/// trims behind its named reader. For one thread only.
/// </summary>
internal sealed class SimFeed(Random random, FeedDefect defect)
{
    private const string Name = "model";

    private static readonly VersionListQuery AllVersions = new(default, default, default, null, 1000);

    private readonly Dictionary<(BucketId, ObjectKey, ulong?), (ulong, Guid)> _versions = [];
    private FeedReader[] _readers = [];

    /// <summary>Turns the feed on in the first life. Call it after each opening, while no client runs.</summary>
    public async Task RecoverAsync(SimWorld world)
    {
        var feed = world.Metadata.Feed;
        await (_readers.Length == 0 ? EnableAsync(world) : Task.CompletedTask);
        SimModel.Demand(await feed.RefreshAsync(default), "the feed is off after a recovery");
        for (int shard = 0; shard < _readers.Length; shard++)
        {
            var stored = await feed.Readers.FindAsync(shard, Name, default);
            SimModel.Demand(stored?.Generation == _readers[shard].Generation, "the named reader lost its generation");
            _readers[shard] = await feed.Readers.TakeAsync(shard, _readers[shard], default)
                ?? throw new SimulationFault("the named reader cannot be taken");
        }

        await (defect == FeedDefect.RecordsRolledBackCommand ? PlantRecordAsync(world) : Task.CompletedTask);
        await CheckAsync(world);
    }

    /// <summary>Reads and advances, or trims, or does nothing, while clients run and the machine may stop.</summary>
    public async Task StepAsync(SimWorld world)
    {
        var feed = world.Metadata.Feed;
        int shard = random.Next(_readers.Length);
        switch (random.Next(4))
        {
            case 0:
                await ReplayAsync(feed, shard);
                bool isAdvanced = await feed.Readers.AdvanceAsync(shard, _readers[shard], default);
                SimModel.Demand(isAdvanced, "the named reader cannot advance");
                break;
            case 1:
                await TrimAsync(world, shard);
                break;
        }
    }

    /// <summary>Replays the rest of the feed, and compares the model with the listings of all buckets.</summary>
    public async Task CheckAsync(SimWorld world)
    {
        var feed = world.Metadata.Feed;
        for (int shard = 0; shard < _readers.Length; shard++)
        {
            var start = _readers[shard].Position;
            await TrimAsync(world, shard);
            await ReplayAsync(feed, shard);
            var foreign = await ReadAsync(feed, shard, start with { Chain = ~start.Chain });
            SimModel.Demand(foreign.Fault == CursorFault.Diverged, "the feed continues a cursor of another history");
        }

        var unlisted = _versions.ToDictionary();
        foreach (var bucket in await world.Metadata.ListBucketsAsync(default))
        {
            foreach (var item in (await world.Metadata.ListVersionsAsync(bucket, AllVersions, default)).Items)
            {
                var (key, version) = (new ObjectKey(item.Key), item.Version!);
                SimModel.Demand(
                    unlisted.Remove((bucket.Id, key, VersionRef.Of(version).Number), out var replayed)
                        && replayed == (version.Number, version.ReferenceId),
                    $"the feed and the listing differ at {bucket.Name}/{key}");
            }
        }

        SimModel.Demand(unlisted.Count == 0, $"the feed and the listing differ: {unlisted.Count} are not listed");
    }

    /// <summary>The store would take a random first chain value, whose length in the log varies.</summary>
    private async Task EnableAsync(SimWorld world)
    {
        var store = world.Metadata;
        foreach (var shard in store.Shards)
        {
            var command = new EnableFeedCommand((ulong)random.Next(), world.Durables.Time.GetUtcNow());
            await shard.SubmitAsync(CommandCodec.Encode(command), default);
        }

        await store.Feed.Readers.EnsureAsync(Name, await store.Feed.GetHeadAsync(default), default);
        await store.Settings.PutAsync(ChangeFeed.SettingName, "on"u8.ToArray(), null, default);
        _readers = new FeedReader[store.ShardCount];
        for (int shard = 0; shard < _readers.Length; shard++)
        {
            _readers[shard] = (await store.Feed.Readers.FindAsync(shard, Name, default))!;
        }
    }

    /// <summary>Every row is old enough, so only the named reader holds rows back.</summary>
    private async Task TrimAsync(SimWorld world, int shard)
    {
        long bytesMax = defect == FeedDefect.TrimsPastReader ? 0 : long.MaxValue;
        await world.Metadata.Feed.TrimAsync(shard, world.Durables.Time.GetUtcNow().AddDays(1), bytesMax, default);
    }

    private async Task ReplayAsync(ChangeFeed feed, int shard)
    {
        FeedPage page;
        do
        {
            page = await ReadAsync(feed, shard, _readers[shard].Position);
            SimModel.Demand(page.Fault == CursorFault.None, $"the named reader's cursor is {page.Fault}");
            foreach (var record in page.Records)
            {
                SimModel.Demand(
                    record.Position.Sequence == _readers[shard].Position.Sequence + 1, "the feed skips a sequence");
                _readers[shard] = _readers[shard] with { Position = record.Position };
                Replay(record);
            }
        }
        while (_readers[shard].Position.Sequence < page.Head.Sequence);
    }

    private void Replay(FeedRecord record)
    {
        if (!record.IsOfVersion)
        {
            return;
        }

        var (slot, version) = ((record.Bucket, record.Key, record.Version.Number), (record.Number, record.ReferenceId));
        bool isKnown = _versions.TryGetValue(slot, out var known);
        SimModel.Demand(
            record.Kind == RecordKind.Added ? isKnown == record.Replaced : known == version,
            $"the record {record.Kind} of {record.Key} does not follow the earlier ones");
        _versions[slot] = version;
        if (record.Kind == RecordKind.Removed)
        {
            _versions.Remove(slot);
        }
    }

    private async Task<FeedPage> ReadAsync(ChangeFeed feed, int shard, FeedPosition after)
    {
        var page = await feed.ReadAsync(shard, after, waits: false, default);
        return defect == FeedDefect.SkipsChainCheck && page.Fault != CursorFault.None
            ? await feed.ReadAsync(shard, page.Tail, waits: false, default)
            : page;
    }

    private static async Task PlantRecordAsync(SimWorld world)
    {
        var id = world.Durables.Ids.NextId();
        var version = new ObjectVersion
        {
            ReferenceId = id,
            Blob = new BlobReference(new BlobId(new DataCenterId(1), 1, 1, new PartitionId(1), BlobKind.Simple, id)),
            SizeBytes = 0,
            ETag = "planted",
            LastModified = world.Durables.Time.GetUtcNow(),
            Owner = "owner",
        };
        var images = world.Durables.Images.ToList();
        images.ForEach(image => image.Keeps = change =>
            change.Key.Span[0] == StateKeys.FeedTable || change.Key.Span.SequenceEqual(StateKeys.FeedState));
        foreach (var bucket in await world.Metadata.ListBucketsAsync(default))
        {
            await world.Metadata.CommitObjectAsync(bucket, new("planted"u8.ToArray()), version, default, default);
        }

        images.ForEach(image => image.Keeps = null);
    }
}
