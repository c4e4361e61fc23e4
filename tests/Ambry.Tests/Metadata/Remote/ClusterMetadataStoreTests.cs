using System.Diagnostics;
using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft;
using Ambry.Objects;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Ambry.Testing.Router;
using Ambry.Tests.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Remote;

/// <summary>The changes that several processes see of each other.</summary>
[Trait("Speed", "Slow")]
public sealed class ClusterMetadataStoreTests : MetadataStoreTest
{
    private readonly List<ClusterMetadataStore> _stores = [];
    private ScriptedMembers _members = null!;

    [Fact]
    public async Task A_bucket_that_another_process_made_is_found_at_once()
    {
        var other = await OpenStoreAsync(setup => setup with { WatchPeriod = TimeSpan.FromHours(1) });
        for (int i = 0; i < 5; i++)
        {
            var made = await CreateBucketAsync($"made-{i}");
            (await other.FindBucketAsync(made.Name, Token)).ShouldBe(made);
        }

        (await other.ListBucketsAsync(Token)).Count.ShouldBe(6);
        (await other.FindBucketAsync("none", Token)).ShouldBeNull();
    }

    [Fact]
    public async Task News_reach_every_process_by_themselves()
    {
        var other = await OpenStoreAsync();
        ulong position = (await other.Settings.WaitForChangeAsync(ulong.MaxValue, Token).InTimeAsync()).Position;
        var waiting = other.Settings.WaitForChangeAsync(position, Token).AsTask();
        waiting.IsCompleted.ShouldBeFalse();

        await ((ClusterMetadataStore)Store).Settings.PutAsync("key", new byte[] { 1 }, null, Token);

        (await waiting.InTimeAsync()).Names.ShouldBe(["key"]);
        (await other.Settings.FindAsync("key", Token))!.Value.ToArray().ShouldBe([1]);
        (await Store.DeleteBucketAsync(Bucket, Token)).ShouldBe(MetadataError.None);
        var late = await OpenStoreAsync();
        (await late.FindBucketAsync(Bucket.Name, Token)).ShouldBeNull();
    }

    [Fact]
    public async Task A_bucket_made_anew_by_another_process_takes_the_place_of_the_old_one()
    {
        var other = await OpenStoreAsync(setup => setup with { WatchPeriod = TimeSpan.FromHours(1) });
        var old = (await other.FindBucketAsync(Bucket.Name, Token))!;
        (await Store.DeleteBucketAsync(Bucket, Token)).ShouldBe(MetadataError.None);
        var anew = await CreateBucketAsync(Bucket.Name);

        // Its copy still has the old one, whose shards say that it is gone.
        var version = new MetadataSamples(1).Version();
        (await other.CommitObjectAsync(old, MetadataSamples.Key("k"), version, default, Token)).Error
            .ShouldBe(MetadataError.NoSuchBucket);

        (await other.FindBucketAsync(Bucket.Name, Token)).ShouldBe(anew);
        (await other.CommitObjectAsync(anew, MetadataSamples.Key("k"), version, default, Token)).Error
            .ShouldBe(MetadataError.None);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_upload_is_not_missed_where_its_bucket_was_made_anew(bool isListed)
    {
        var other = await OpenStoreAsync(setup => setup with { WatchPeriod = TimeSpan.FromHours(1) });
        var ids = new SequentialIds(2);
        var objects = new ObjectStore(
            other,
            new InMemoryBlobRouter(ids, RunningTime.Instance),
            ids,
            RunningTime.Instance,
            NullLogger<ObjectStore>.Instance);
        var old = (await objects.FindBucketAsync(Bucket.Name, Token)).Value!;
        (await Store.DeleteBucketAsync(Bucket, Token)).ShouldBe(MetadataError.None);
        var anew = await CreateBucketAsync(Bucket.Name);
        var upload = new MetadataSamples(1).Upload("k");
        (await Store.CreateUploadAsync(anew, upload, Token)).ShouldBe(MetadataError.None);

        // "No such upload" would be the last word for a client.
        var path = new ObjectPath(old.Ref, upload.Key.Bytes);
        string id = UploadIds.Format(upload.Id);
        var error = isListed
            ? (await objects.ListPartsAsync(path, id, 0, 1, Token)).Error
            : (await objects.FindUploadAsync(path, id, Token)).Error;

        error.ShouldBe(ObjectError.NoSuchBucket);
        (await objects.FindUploadAsync(path with { Bucket = Bucket.Name }, id, Token)).Error.ShouldBe(ObjectError.None);
    }

    [Fact]
    public async Task A_process_that_heard_of_versioning_late_destroys_no_version()
    {
        var other = await OpenStoreAsync(setup => setup with { WatchPeriod = TimeSpan.FromHours(1) });
        var (samples, key) = (new MetadataSamples(1), MetadataSamples.Key("k"));
        var set = await Store.SetBucketSettingAsync(
            Bucket, BucketSettings.Versioning, BucketSettings.ToBytes(VersioningMode.Enabled), Token);
        var kept = await Store.CommitObjectAsync(set.Bucket!, key, samples.Version("one"), default, Token);

        (await other.DeleteObjectAsync(Bucket, key, default, Token)).Error.ShouldBe(MetadataError.Busy);
        (await other.CommitObjectAsync(Bucket, key, samples.Version("two"), default, Token)).Error
            .ShouldBe(MetadataError.None);

        (await Store.FindVersionAsync(set.Bucket!, key, VersionRef.Of(kept.Version!), Token)).Error
            .ShouldBe(MetadataError.None);
    }

    [Fact]
    public async Task A_journal_that_does_not_reach_back_is_made_good_by_reading_everything()
    {
        var other = await OpenStoreAsync(setup => setup with { WatchPeriod = TimeSpan.FromHours(1) });
        var gone = await CreateBucketAsync("gone");
        (await other.FindBucketAsync("gone", Token)).ShouldBe(gone);
        (await Store.DeleteBucketAsync(gone, Token)).ShouldBe(MetadataError.None);
        var come = await CreateBucketAsync("come");

        _members.BucketCache.Changes.Restart(1_000_000);

        (await other.FindBucketAsync("come", Token)).ShouldBe(come);
        (await other.FindBucketAsync("gone", Token)).ShouldBeNull();
    }

    [Fact]
    public async Task A_deletion_that_nobody_ends_is_taken_over_by_any_process()
    {
        await BeginDeletionAsync(Bucket);
        var other = await OpenStoreAsync();
        (await other.FindBucketAsync(Bucket.Name, Token)).ShouldBeNull();
        (await other.CreateBucketAsync(Bucket.Name, "o", "r", 0, MetadataSamples.Time, Token)).Error
            .ShouldBe(MetadataError.Busy);

        // At the first look somebody may still be at it.
        await other.RunMaintenanceOnceAsync();
        _members.BucketCache.Deleting.Select(bucket => bucket.Id).ShouldBe([Bucket.Id]);
        await other.RunMaintenanceOnceAsync();

        _members.BucketCache.Names.ShouldBeEmpty();
        (await other.CreateBucketAsync(Bucket.Name, "o", "r", 0, MetadataSamples.Time, Token)).Error
            .ShouldBe(MetadataError.None);
    }

    [Fact]
    public async Task A_deletion_that_was_taken_back_is_not_taken_over()
    {
        var other = await OpenStoreAsync(setup => setup with { WatchPeriod = TimeSpan.FromHours(1) });
        ulong attempt = await BeginDeletionAsync(Bucket);
        (await other.ListBucketsAsync(Token)).ShouldBeEmpty();
        await other.RunMaintenanceOnceAsync();
        var end = new EndDeletionCommand(CommandKind.AbandonDeletion, Bucket.Id, Bucket.Name, attempt);
        (await SubmitAsync(0, end)).Error.ShouldBe(MetadataError.None);

        // Its copy still says that the bucket is being deleted.
        await other.RunMaintenanceOnceAsync();

        (await other.FindBucketAsync(Bucket.Name, Token)).ShouldBe(Bucket);

        // The first process follows in the background; a listing brings its copy up to date.
        (await Store.ListBucketsAsync(Token)).ShouldBe([Bucket]);
        (await CommitAsync("k")).ETag.ShouldNotBeNull();
    }

    [Fact]
    public async Task It_is_not_ready_while_a_shard_has_no_leader()
    {
        var store = await OpenStoreAsync(setup => setup with
        {
            LeaderlessLimit = TimeSpan.FromSeconds(0.5),
            StatusPeriod = TimeSpan.FromSeconds(0.02),
        });
        await Eventually.ShouldBeTrueAsync(() => store.IsReady, "It is ready.");
        var leader = _members.LeaderOf(2);

        _members.Lead(2, null);
        await Eventually.ShouldBeTrueAsync(() => store.LeaderlessShards is [2], "That shard alone has none.");
        store.IsReady.ShouldBeFalse();

        _members.Lead(2, leader);
        await Eventually.ShouldBeTrueAsync(() => store.IsReady, "It is ready again.");
    }

    [Fact]
    public async Task It_is_ready_while_a_leader_is_reached_through_others_also_without_requests()
    {
        var store = await OpenStoreAsync(setup => setup with
        {
            LeaderlessLimit = TimeSpan.FromSeconds(5),
            StatusPeriod = TimeSpan.FromSeconds(0.02),
        });
        var leader = _members.LeaderOf(2)!.Value;
        _members.Script = (from, to, _) => from is null && to == leader ? WireFault.NotSent : WireFault.None;

        // Longer than the limit: by the leader's own word it would not be ready any more.
        var clock = Stopwatch.StartNew();
        await Eventually.ShouldBeTrueAsync(
            () => clock.Elapsed > TimeSpan.FromSeconds(8) || !store.IsReady, "Time passes.");

        store.LeaderlessShards.ShouldBeEmpty();
    }

    [Fact]
    public async Task One_seed_is_enough_to_know_all_members()
    {
        var store = await OpenStoreAsync(setup => setup with { Seeds = [_members.Names[2]] });

        var overview = await store.StatusAsync(Token);

        overview.Nodes.Select(node => node.Self).ShouldBe(_members.Names);
        (overview.ShardCount, overview.Silent.Count, overview.LeaderlessShards.Count).ShouldBe((4, 0, 0));
        _members.Script = (_, to, _) => to == _members.Names[2] ? WireFault.NotSent : WireFault.None;
        overview = await store.StatusAsync(Token);
        overview.Silent.ShouldBe([_members.Names[2]]);
        overview.LeaderlessShards.ShouldBe([2]);
    }

    [Fact]
    public async Task Opening_says_whom_it_asked_when_nobody_answers()
    {
        _members.Script = (_, _, _) => WireFault.NotSent;

        var fault = await Should.ThrowAsync<IOException>(() => OpenStoreAsync(
            setup => setup with { OpenTimeout = TimeSpan.FromSeconds(0.3) }));

        fault.Message.ShouldContain("no member answers");
        fault.Message.ShouldContain(_members.Names[0].ToString());
    }

    [Fact]
    public async Task Opening_waits_for_a_leader_of_the_system_shard()
    {
        var leader = _members.LeaderOf(0);
        _members.Lead(0, null);
        var opening = OpenStoreAsync();
        int before = _members.Calls;
        await Eventually.ShouldBeTrueAsync(() => _members.Calls > before + 10, "It asks.");
        opening.IsCompleted.ShouldBeFalse();

        _members.Lead(0, leader);

        (await (await opening.InTimeAsync()).FindBucketAsync(Bucket.Name, Token)).ShouldBe(Bucket);
    }

    [Fact]
    public async Task Without_the_system_shard_known_buckets_serve_and_unknown_ones_are_not_denied()
    {
        var store = await OpenStoreAsync(setup => setup with { CallTimeout = TimeSpan.FromSeconds(0.3) });
        _members.Lead(0, null);

        (await store.FindBucketAsync(Bucket.Name, Token)).ShouldBe(Bucket);
        await Should.ThrowAsync<IOException>(() => store.FindBucketAsync("other", Token).AsTask().InTimeAsync());
    }

    [Fact]
    public async Task A_copy_that_has_grown_old_serves_nobody()
    {
        var store = await OpenStoreAsync(setup => setup with
        {
            CallTimeout = TimeSpan.FromSeconds(1),
            WatchPeriod = TimeSpan.FromSeconds(0.1),
            ElectionTimeout = TimeSpan.FromSeconds(0.1),
        });
        var leader = _members.LeaderOf(0);
        _members.Lead(0, null);
        await Eventually.ShouldBeTrueAsync(() => store.SystemAge > TimeSpan.FromSeconds(0.5), "Nothing is heard.");

        await Should.ThrowAsync<IOException>(() => store.FindBucketAsync(Bucket.Name, Token).AsTask().InTimeAsync());
        await Should.ThrowAsync<IOException>(() => store.Settings.ReadChangesAsync(0, Token).AsTask().InTimeAsync());

        _members.Lead(0, leader);
        await Eventually.ShouldBeTrueAsync(() => store.SystemAge < TimeSpan.FromSeconds(0.3), "It is heard again.");
        (await store.FindBucketAsync(Bucket.Name, Token)).ShouldBe(Bucket);
        var (_, validFor) = await store.Settings.ReadChangesAsync(0, Token);
        validFor.ShouldBeInRange(TimeSpan.FromTicks(1), TimeSpan.FromSeconds(0.5));
    }

    [Fact]
    public async Task Leaders_are_spread_and_members_changed_in_every_shard()
    {
        var store = await OpenStoreAsync();
        for (int shard = 0; shard < 4; shard++)
        {
            _members.Lead(shard, _members.Names[0]);
        }

        (await store.BalanceLeadersAsync(null, Token).InTimeAsync()).IsDone.ShouldBeTrue();
        Enumerable.Range(0, 4).GroupBy(_members.LeaderOf).Max(led => led.Count()).ShouldBe(2);

        var change = await store.AddMemberAsync(_members.Names[2], null, Token).InTimeAsync();
        (change.IsDone, change.DoneShards.Count).ShouldBe((true, 4));
    }

    [Fact]
    public async Task Balancing_waits_for_an_election_and_names_a_shard_that_stays_without_a_leader()
    {
        var store = await OpenStoreAsync();
        var hasty = await OpenStoreAsync(setup => setup with { CallTimeout = TimeSpan.FromMilliseconds(300) });
        for (int shard = 0; shard < 4; shard++)
        {
            _members.Lead(shard, shard < 3 ? _members.Names[shard] : null);
        }

        var balancing = store.BalanceLeadersAsync(null, Token).AsTask();
        (await hasty.BalanceLeadersAsync(null, Token).InTimeAsync()).Failure.ShouldBe("Shard 3 has no leader.");
        _members.Lead(3, _members.Names[0]);

        (await balancing.InTimeAsync()).Failure.ShouldBeNull();
    }

    protected override async ValueTask<IMetadataStore> OpenAsync(MetadataOptions options)
    {
        _members = new ScriptedMembers(3, options.ShardCount);
        return await OpenStoreAsync(setup => setup with { Options = options });
    }

    protected override async ValueTask CloseAsync()
    {
        _members.Script = (_, _, _) => WireFault.None;
        foreach (var store in _stores)
        {
            await store.DisposeAsync();
        }

        await _members.DisposeAsync();
    }

    private async Task<ClusterMetadataStore> OpenStoreAsync(
        Func<ClusterMetadataSetup, ClusterMetadataSetup>? change = null)
    {
        var setup = new ClusterMetadataSetup
        {
            Seeds = [_members.Names[0]],
            Client = _members.ClientOf(null),
            Ids = new SequentialIds(1),
            Time = RunningTime.Instance,
            Logs = NullLoggerFactory.Instance,
            OpenTimeout = NetworkKit.Patience,
            Options = new MetadataOptions { MaintenancePeriod = TimeSpan.FromHours(1) },
        };
        var store = await ClusterMetadataStore.OpenAsync(change?.Invoke(setup) ?? setup, Token);
        _stores.Add(store);
        return store;
    }

    private async Task<ulong> BeginDeletionAsync(BucketRecord bucket)
    {
        var begun = await SubmitAsync(0, new BeginDeletionCommand(bucket.Id, bucket.Name, OnlyIfBegun: false));
        begun.Error.ShouldBe(MetadataError.None);
        return begun.Number;
    }

    private ValueTask<CommandOutcome> SubmitAsync(int shard, Command command) =>
        _members.Shards[shard].SubmitAsync(CommandCodec.Encode(command), Token);
}
