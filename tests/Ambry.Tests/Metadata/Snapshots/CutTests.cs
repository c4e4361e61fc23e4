using Ambry.Metadata;
using Ambry.Metadata.Cuts;
using Ambry.Metadata.Raft.Remote;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Snapshots;

public sealed class CutTests(ITestOutputHelper output)
{
    private const int Chains = 8;

    private readonly SimDisk _spools = new();
    private readonly FakeTimeProvider _time = new();

    private static CancellationToken None => CancellationToken.None;

    [Fact]
    public async Task A_cut_has_the_buckets_the_settings_and_the_versions_of_a_listing()
    {
        await using var store = await BackupTesting.OpenAsync(new SimDisk());
        var bucket = await BackupTesting.FillAsync(store, store.Settings, seed: 1, steps: 400);
        await BackupTesting.CommitAsync(
            store, await BackupTesting.BucketAsync(store, "another"), MetadataSamples.Key("k"), Version());
        var listed = new List<string>();
        for (int i = 0; i < 200; i++)
        {
            var found = await store.FindObjectAsync(bucket, MetadataSamples.Key($"k{i}"), None);
            listed.AddRange(found.Version is { } version ? [$"k{i} {version.ETag}"] : []);
        }

        var cut = await store.CutAsync(_spools, "spool", None);
        await BackupTesting.CommitAsync(store, bucket, MetadataSamples.Key("too late"), Version());

        cut.Buckets.Select(one => one.Name).ShouldBe(["another", "bucket", "empty"]);
        cut.Settings.Single(one => one.Name == "kind/name").Value.ToArray().ShouldBe([1, 2, 3]);
        cut.VersionCount.ShouldBe(listed.Count + 1);
        (await cut.ReadAsync(bucket, None).Select(row => $"{row.Key} {row.Version.ETag}").ToListAsync())
            .ShouldBe(listed.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_changed_spool_is_an_error()
    {
        await using var store = await BackupTesting.OpenAsync(new SimDisk());
        var bucket = await BackupTesting.FillAsync(store, store.Settings, seed: 1, steps: 20);
        using var spool = _spools.Open("spool", create: true);
        var cut = await store.CutAsync(_spools, "spool", None);

        await spool.WriteAsync(spool.LengthBytes - 4, [new byte[] { 9, 9, 9, 9 }], None);

        await Should.ThrowAsync<IOException>(async () => await cut.ReadAsync(bucket, None).ToListAsync());
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(ShardCutter.ChangedMax, false)]
    public async Task A_rename_that_outwaits_the_pause_repeats_the_cut_or_marks_it(int renames, bool isExact)
    {
        await using var store = await BackupTesting.OpenAsync(new SimDisk(), shards: 2, _time);
        var bucket = await BackupTesting.BucketAsync(store, "bucket");
        ObjectKey[] KeysOf(int shard) => [.. Enumerable.Range(0, 99).Select(i => MetadataSamples.Key($"k{i}"))
            .Where(key => SlotMap.ShardOf(bucket, key, 2) == shard).Take(renames)];
        var (sources, targets) = (KeysOf(1), KeysOf(0));
        foreach (var key in sources)
        {
            await BackupTesting.CommitAsync(store, bucket, key, Version());
        }

        Task<IShardHold> first = null!;
        int done = 0;
        var cutter = new ShardCutter(2, HoldAsync, _time, NullLogger.Instance);
        var cut = await cutter.CutAsync(_spools, "spool", None);

        (cut.IsExact, cut.VersionCount).ShouldBe((isExact, isExact ? renames : renames - 1));

        // The object moves from the shard that is held late to the one that was held early.
        async ValueTask<IShardHold> HoldAsync(int shard, CancellationToken token)
        {
            if (shard == 0)
            {
                return await (first = store.HoldAsync(0, token).AsTask());
            }

            await first;
            if (done < renames)
            {
                _time.Advance(ShardHold.PauseMax);
                await BackupTesting.CommitAsync(store, bucket, targets[done], Version());
                await store.DeleteObjectAsync(bucket, sources[done++], default, null, None);
            }

            return await store.HoldAsync(1, token);
        }
    }

    [Fact]
    public async Task Cuts_of_one_process_show_one_moment_beside_renames()
    {
        await using LocalMetadataStore store = await BackupTesting.OpenAsync(new SimDisk());
        await ShouldCutBesideRenamesAsync(store, cuts: 30);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Cuts_of_a_cluster_show_one_moment_beside_renames_and_outlive_a_leader()
    {
        // One member leads more shards than it has sessions for other snapshots.
        await using var cluster = new MetadataCluster(output.WriteLine, shards: (3 * SnapshotSource.SessionsMax) + 1);
        await cluster.OpenAllAsync(3);
        await using var client = await cluster.ClientAsync([.. cluster.Nodes.Keys]);
        await ShouldCutBesideRenamesAsync(client, cuts: 10);

        await cluster.KillAsync((await cluster.LeaderAsync(0)).Self, seed: 1);
        var cut = await client.CutAsync(_spools, "spool", None);

        cut.VersionCount.ShouldBe(Chains);
    }

    [Fact]
    public async Task A_leader_of_an_older_release_refuses_the_cut()
    {
        // Release 0.4.0 answers so to every kind that it does not know.
        var older = new SnapshotTransport(
            (_, _, _) => new(new MetadataAnswer(
                PeerError.None, SnapshotPageCodec.EncodeClosed(SnapshotError.BadRequest))),
            _time);
        var reading = new SnapshotReading(older, new(), new RandomIdSource(), _time, NullLogger.Instance);
        var cutter = new ShardCutter(
            2,
            (shard, token) => RemoteSnapshot.HoldAsync(reading, shard, [MetadataCluster.Name(1)], token),
            _time,
            NullLogger.Instance);

        await Should.ThrowAsync<OlderReleaseException>(
            async () => await cutter.CutAsync(_spools, "spool", None));
    }

    [Fact]
    public void A_gateway_may_cut_but_takes_no_session_of_a_replica()
    {
        static bool Allows(PeerRoles role, SnapshotQuestion question) =>
            MetadataRights.Allows(role, new SnapshotRequest(SnapshotPageCodec.Encode(question)));

        Allows(PeerRoles.Gateway, new HoldShard(0)).ShouldBeTrue();
        Allows(PeerRoles.Gateway, new OpenSnapshot(0, MustBeCurrent: true)).ShouldBeFalse();
        Allows(PeerRoles.Data, new HoldShard(0)).ShouldBeFalse();
    }

    private static ObjectVersion Version() => new MetadataSamples(1).Version() with { ReferenceId = Guid.NewGuid() };

    /// <summary>A chain writes its next key and then deletes the last, so it has one key or two neighbours.</summary>
    private async Task ShouldCutBesideRenamesAsync<T>(T store, int cuts)
        where T : IMetadataStore, IMetadataCuts
    {
        var bucket = await BackupTesting.BucketAsync(store, "bucket");
        static ObjectKey Key(int chain, int step) => MetadataSamples.Key($"{chain}/{step:d9}");
        for (int chain = 0; chain < Chains; chain++)
        {
            await BackupTesting.CommitAsync(store, bucket, Key(chain, 0), Version());
        }

        using var stop = new CancellationTokenSource();
        Task renaming = Task.WhenAll(Enumerable.Range(0, Chains).Select(chain => Task.Run(async () =>
        {
            for (int step = 0; !stop.IsCancellationRequested; step++)
            {
                await BackupTesting.CommitAsync(store, bucket, Key(chain, step + 1), Version());
                (await store.DeleteObjectAsync(bucket, Key(chain, step), default, null, None)).Error
                    .ShouldBe(MetadataError.None);
            }
        })));
        try
        {
            for (var seen = new HashSet<string>(); seen.Count < cuts && !renaming.IsCompleted;)
            {
                var cut = await store.CutAsync(_spools, "spool", None);
                var keys = await cut.ReadAsync(bucket, None).Select(row => $"{row.Key}".Split('/')).ToListAsync();
                var chains = keys.ToLookup(key => key[0], key => Convert.ToInt32(key[1], provider: null));
                if (cut.IsExact)
                {
                    chains.Select(steps => steps.Max() - steps.Min() <= 1).ShouldBe(Enumerable.Repeat(true, Chains));
                    seen.Add(string.Join(' ', chains.Select(steps => steps.Max())));
                }
            }
        }
        finally
        {
            await stop.CancelAsync();
            await renaming;
        }
    }
}
