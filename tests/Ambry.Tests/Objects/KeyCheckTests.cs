using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Undo;
using Ambry.Objects;
using Ambry.Objects.Losses;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing.Peers;
using Ambry.Tests.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;
using static Ambry.Tests.Objects.ObjectsWorld;

namespace Ambry.Tests.Objects;

public sealed class KeyCheckTests : IAsyncLifetime, IReplicaSurvey
{
    private static readonly byte[] Small = RouterWorld.Bytes(100, seed: 1);
    private static readonly byte[] Large = RouterWorld.Bytes((40 * RouterWorld.ChunkBytes) + 5, seed: 2);

    private readonly HashSet<BlobId> _damaged = [];
    private readonly SequentialIds _ids = new(seed: 77);
    private ObjectsWorld _world = null!;
    private KeyCheckServices _services = null!;
    private KeyCheckWorker _worker = null!;

    IReadOnlySet<BlobId> IReplicaSurvey.Damaged => _damaged;

    private InMemoryPeerClient Peers => _world.Routing.Peers;

    public async Task InitializeAsync()
    {
        _world = await CreateAsync();
        var time = _world.Routing.Time;
        Start(new(_world.Metadata, _world.Routing.Router, this, _ids, time, NullLoggerFactory.Instance)
        {
            Reads = _world.Store.FailedReads,
            Imports = _world.Shards.Imports,
            IsPaced = false,
            Interval = TimeSpan.FromDays(1),
        });
    }

    public Task DisposeAsync() => _world.DisposeAsync().AsTask();

    BlobCensus IReplicaSurvey.CreateCensus() => new(_world.Routing.Map, _world.Nodes, _world.Routing.Time);

    Task<ContentState[]> IReplicaSurvey.JudgeAsync(IReadOnlyList<BlobId> blobs, CancellationToken token) =>
        Task.FromResult<ContentState[]>([.. blobs.Select(id =>
            _world.Nodes.Silent.Count > 0 ? ContentState.Unknown
            : Peers.CountCopies(id) == 0 || _damaged.Contains(id) ? ContentState.Lost
            : ContentState.Readable)]);

    [Theory]
    [InlineData(1 << 20)]
    [InlineData(8)]
    public async Task A_pass_lists_exactly_the_versions_and_parts_that_lack_a_blob(long censusBytes)
    {
        Start(_services with { CensusBytes = censusBytes });
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        Lose(await PutAsync("older", Small));
        await PutAsync("older", Small);
        await PutAsync("sound", Large);
        Lose(await PutAsync("empty", []));
        Lose(await ChunkOfAsync(await PutAsync("holed", Large), 30));
        await _world.CopyAsync("holed", "copy");
        Rot(await ChunkOfAsync(await PutAsync("rotten", Large), 3));
        string upload = await _world.BeginUploadAsync("open");
        await _world.PutPartAsync("open", upload, 1, Small);
        Lose((await _world.PutPartAsync("open", upload, 2, Small)).Blob);

        LossReport report = await CheckAsync();

        NamesOf(report).ShouldBe(["copy", "holed", "older", "open", "rotten"]);
        report.Listed.Where(key => key.IsCorrupt).Select(NameOf).ShouldBe(["rotten"]);
        report.Listed.Select(key => key.Part).OfType<int>().ShouldBe([2]);
        (report.Count, report.State.FindCause()).ShouldBe((5, null));
    }

    [Fact]
    public async Task A_sound_store_costs_no_request_for_a_simple_blob_and_none_until_a_pass_is_due()
    {
        for (int i = 0; i < 50; i++)
        {
            await PutAsync($"{i}", Small);
        }

        Peers.ClearCalls();
        (await CheckAsync()).State.Last!.Tally.ShouldBe(new KeyTally(50, 0, 0));
        Peers.Calls.ShouldBeEmpty();

        (int requests, var before) = (_world.Nodes.Requests, await VersionsOfSettingsAsync());
        await RunAsync(after: TimeSpan.FromHours(23));
        (await VersionsOfSettingsAsync()).ShouldBe(before);
        _world.Nodes.Requests.ShouldBe(requests);

        await RunAsync(after: TimeSpan.FromHours(2));
        _world.Nodes.Requests.ShouldBeGreaterThan(requests);
    }

    [Fact]
    public async Task An_interrupted_pass_resumes_and_counts_each_loss_beyond_the_list_once()
    {
        const int Keys = 2300;
        Start(_services with { Ledger = new(_world.Metadata.Settings, _services.Time) { ListedMax = 10 } });
        for (int i = 0; i < Keys; i++)
        {
            Lose(await PutAsync($"{i:D5}", Small));
        }

        using var crash = new CancellationTokenSource();
        var asked = new HashSet<BlobId>();
        Peers.Gate = async call =>
        {
            _world.Routing.Time.Advance(TimeSpan.FromMilliseconds(asked.Add(call.Id) ? 6 : 0));
            await (asked.Count == 1500 ? crash.CancelAsync() : Task.CompletedTask);
        };
        await _worker.RefreshAsync(reviews: false, default);
        await Should.ThrowAsync<OperationCanceledException>(async () => await _worker.RunOnceAsync(crash.Token));
        (await _worker.ReadAsync(default)).State.Running!.Tally.ShouldBe(new KeyTally(1000, 990, 0));

        Peers.Gate = null;
        Start(_services);
        LossReport report = await RunAsync();
        (report.Count, report.Listed.Count, report.State.Last!.Tally.Checked).ShouldBe((Keys, 10, Keys));

        (await DropAsync()).Count(one => one.Result == DropResult.Dropped).ShouldBe(Keys);
        (await RunAsync()).Count.ShouldBe(0);
    }

    [Fact]
    public async Task Content_on_silent_nodes_is_unknown_until_they_answer_and_is_never_dropped()
    {
        BlobId lost = await PutAsync("lost", Small);
        await PutAsync("sound", Small);
        Lose(lost);
        await CheckAsync();
        _world.Nodes.Silent.UnionWith(_world.Routing.Nodes);

        (await DropAsync()).ShouldBe([("lost", DropResult.Unavailable)]);
        (await CheckAsync()).State.Running.ShouldNotBeNull("it waits for replicas that are still opening");
        LossReport report = await RunAsync(after: TimeSpan.FromSeconds(20));
        report.State.Last!.Tally.Unknown.ShouldBe(2);
        NamesOf(report).ShouldBe(["lost"]);

        _world.Nodes.Silent.Clear();
        report = await RunAsync(after: TimeSpan.FromSeconds(2));
        (report.State.Last!.Tally.Unknown, report.State.Due).ShouldBe((0, null));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(39)]
    public async Task A_read_that_meets_a_loss_lists_it_and_no_copy_is_made_of_it(int chunk)
    {
        BlobId root = await PutAsync("key", Large);
        await CheckAsync();
        Lose(await ChunkOfAsync(root, chunk));

        (await Record.ExceptionAsync(() => _world.ReadAsync("key"))).ShouldNotBeNull();
        await _worker.RefreshAsync(reviews: false, default);

        NamesOf(_worker.Latest!).ShouldBe(["key"]);
        (await _world.CopyAsync("key", "copy")).Error.ShouldBe(ObjectError.Corrupt);
    }

    [Fact]
    public async Task A_key_leaves_the_list_when_it_changes_and_a_renamed_one_returns()
    {
        foreach (string key in (string[])["deleted", "overwritten", "renamed"])
        {
            Lose(await PutAsync(key, Small));
        }

        BlobId rotten = Rot(await PutAsync("repaired", Small));
        (await CheckAsync()).Count.ShouldBe(4);

        await _world.DeleteAsync("deleted");
        await PutAsync("overwritten", Small);
        await _world.RenameAsync("renamed", "moved");
        Rot(rotten);
        _damaged.Clear();
        await _worker.RefreshAsync(reviews: true, default);

        (_worker.Latest!.Count, _worker.Latest.State.FindCause()!.IsUrgent).ShouldBe((0, true));
        NamesOf(await RunAsync()).ShouldBe(["moved"]);
    }

    [Fact]
    public async Task A_restore_of_the_metadata_makes_an_urgent_pass_due()
    {
        await PutAsync("key", Small);
        (await CheckAsync()).State.FindCause().ShouldBeNull();

        _world.ForgetIdentity();
        await _worker.RefreshAsync(reviews: false, default);

        _worker.Latest!.State.FindCause()!.IsUrgent.ShouldBeTrue();
    }

    [Fact]
    public async Task A_drop_spares_a_new_upload_and_is_not_replicated()
    {
        await _world.Shards.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(1), null, default);
        await _world.Shards.Feed.EnableAsync(default);
        Lose(await ChunkOfAsync(await PutAsync("lost", Large), 5));
        Lose(await PutAsync("uploaded", Small));
        await CheckAsync();
        await PutAsync("uploaded", Small);

        (await DropAsync()).ShouldBe([("lost", DropResult.Dropped), ("uploaded", DropResult.Changed)]);

        (await _world.ReadAsync("lost")).ShouldBeNull();
        (await _world.ReadAsync("uploaded")).ShouldBe(Small);
        List<FeedRecord> records = [];
        foreach (var (shard, tail) in (await _world.Shards.Feed.GetTailAsync(default)).Positions.Index())
        {
            records.AddRange((await _world.Shards.Feed.ReadAsync(shard, tail, waits: false, default)).Records);
        }

        FeedRecord removal = records.Where(one => one.Kind == RecordKind.Removed).ShouldHaveSingleItem();
        removal.Origin.Cause.ShouldBe(ChangeCause.Loss);
        Ambry.Feed.Replication.VersionChange.Of(removal).ShouldBeNull();
        BucketRecord bucket = (await _world.Shards.FindBucketAsync(Bucket, default))!;
        TrashRow row = await _world.Shards.Trash.WalkAsync(new TrashRange(bucket, default), default).FirstAsync();
        row.Removal.By.ShouldBe("a drop of lost keys");
    }

    [Fact]
    public async Task A_drop_keeps_a_locked_version_and_uncovers_an_older_one_only_on_request()
    {
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        var byDefault = default(BucketLock).Encode();
        await _world.Store.SetBucketSettingAsync(Bucket, BucketSettings.ObjectLock, byDefault, default);
        StoredObject held = await _world.PutWellAsync("held", Small);
        (await _world.Store.SetLockAsync(held, new ObjectLock(LegalHold: true), false, default)).Error
            .ShouldBe(ObjectError.None);
        Lose(held.Version.Blob.Id);
        await PutAsync("covering", Large);
        Lose(await PutAsync("covering", Small));
        Lose(await PutAsync("both", Small));
        Lose(await PutAsync("both", Small));
        await CheckAsync();

        (await DropAsync()).ShouldBe(
        [
            ("both", DropResult.Dropped), ("both", DropResult.Dropped), ("covering", DropResult.CoversOlder),
            ("held", DropResult.Locked),
        ]);
        (await DropAsync(uncovers: true)).ShouldBe([("covering", DropResult.Uncovered), ("held", DropResult.Locked)]);

        (await _world.ReadAsync("covering")).ShouldBe(Large);
        NamesOf(await _worker.ReadAsync(default)).ShouldBe(["held"]);
    }

    [Fact]
    public async Task An_import_cannot_take_a_drop_for_a_deletion_by_a_client()
    {
        ImportOperations imports = _world.Shards.Imports;
        (Guid fallback, Guid receipt) = (_ids.NextId(), _ids.NextId());
        await imports.RequireUpgradeAsync(default);
        await _world.Store.SetBucketSettingAsync(
            Bucket, BucketSettingNames.Fallback, fallback.ToByteArray(bigEndian: true), default);
        BucketRecord bucket = (await _world.Shards.FindBucketAsync(Bucket, default))!;
        ObjectKey arrived = await ImportAsync("arrived", KeyMark.Arrived);
        ObjectKey tagged = await ImportAsync("tagged", KeyMark.Changed);
        Lose(await PutAsync("written", Small));
        await CheckAsync();

        (await DropAsync()).ShouldBe(
            [("arrived", DropResult.Dropped), ("tagged", DropResult.FallsBack), ("written", DropResult.FallsBack)]);
        (await imports.Receipts.FindAsync(bucket, arrived, null, default)).ShouldBe(Guid.Empty);

        await _world.Store.SetBucketSettingAsync(Bucket, BucketSettingNames.Fallback, null, default);
        (await DropAsync()).ShouldBe([("tagged", DropResult.Dropped), ("written", DropResult.Dropped)]);
        (await imports.Receipts.FindAsync(bucket, tagged, null, default)).ShouldBe(Guid.Empty);

        // The receipt of an object that a client has moved stays under its first key.
        var first = new ObjectKey("first"u8.ToArray());
        BlobId moved = await PutAsync("first", Small);
        await imports.Receipts.PutAsync(bucket, first, null, receipt, default);
        await _world.RenameAsync("first", "moved");
        Lose(moved);
        await CheckAsync();
        (await DropAsync()).ShouldBe([("moved", DropResult.Dropped)]);
        (await imports.Receipts.FindAsync(bucket, first, null, default)).ShouldBe(Guid.Empty);

        async Task<ObjectKey> ImportAsync(string name, KeyMark mark)
        {
            var key = new ObjectKey(Encoding.UTF8.GetBytes(name));
            var version = new ImportedVersion(
                VersionOrder.ImportedFrom + 1, null, DateTimeOffset.UnixEpoch, Request(_world.Content(Small)));
            (await _world.Store.OpenImports(imports).InsertAsync(bucket, key, fallback, version, default))
                .ShouldBe(ObjectError.None);
            (await imports.Receipts.PutAsync(bucket, key, null, receipt, default)).ShouldBe(MetadataError.None);
            await imports.MarkAsync(bucket, key, fallback, mark, default);
            Lose((await _world.Shards.FindObjectAsync(bucket, key, default)).Version!.Blob.Id);
            return key;
        }
    }

    [Fact]
    public async Task A_drop_keeps_a_key_whose_deleted_content_can_still_be_downloaded()
    {
        BlobId holed = await PutAsync("holed", Large);
        BlobId chunk = await ChunkOfAsync(holed, 39);
        foreach (BlobId root in (BlobId[])[holed, await PutAsync("large", Large), await PutAsync("small", Small)])
        {
            (await _world.Routing.Router.DeleteAsync(root, DeleteScope.Whole, default)).ShouldBe(RouterError.None);
            _damaged.Add(root);
        }

        Lose(chunk);
        await CheckAsync();

        (await DropAsync()).ShouldBe(
            [("holed", DropResult.Dropped), ("large", DropResult.StillReads), ("small", DropResult.StillReads)]);
        (await _world.ReadAsync("large")).ShouldBe(Large);
    }

    private static string NameOf(LostKey key) => Encoding.UTF8.GetString(key.Key);

    private static string[] NamesOf(LossReport report) => [.. report.Listed.Select(NameOf).Order()];

    private void Start(KeyCheckServices services) => (_services, _worker) = (services, new KeyCheckWorker(services));

    private async Task<BlobId> PutAsync(string key, byte[] bytes) =>
        (await _world.PutWellAsync(key, bytes)).Version.Blob.Id;

    private async Task<BlobId> ChunkOfAsync(BlobId list, int number) =>
        (await _world.Routing.Router.GetPartsAsync(list, ReadScope.Live, default)).Parts[number].Id;

    private void Lose(BlobId blob) => Array.ForEach(_world.Routing.Nodes, node => Peers.Forget(node, blob));

    /// <summary>A second call flips the bit back.</summary>
    private BlobId Rot(BlobId blob)
    {
        Array.ForEach(_world.Routing.Nodes, node => Peers.Corrupt(node, blob));
        _damaged.Add(blob);
        return blob;
    }

    private async Task<ulong[]> VersionsOfSettingsAsync() =>
        [.. (await _world.Metadata.Settings.ListAsync("mapping/", default)).Select(setting => setting.Version)];

    private async Task<LossReport> CheckAsync()
    {
        await _services.Ledger.RequestAsync("in a test", isUrgent: true, default);
        return await RunAsync();
    }

    private async Task<LossReport> RunAsync(TimeSpan after = default)
    {
        _world.Routing.Time.Advance(after);
        await _worker.RefreshAsync(reviews: false, default);
        await _worker.RunOnceAsync(default);
        return await _worker.ReadAsync(default);
    }

    private async Task<(string Key, DropResult Result)[]> DropAsync(bool uncovers = false)
    {
        List<(string Key, DropResult Result)> results = [];
        var removal = new LostKeyRemoval(_services, (key, result) => results.Add((NameOf(key), result)))
        {
            UncoversOlder = uncovers,
        };
        await removal.RunAsync(default);
        return [.. results.Order()];
    }
}
