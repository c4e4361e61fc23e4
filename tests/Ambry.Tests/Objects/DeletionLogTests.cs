using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Objects.Undo;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Ambry.Tests.Metadata.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

/// <summary>Deletions, a loss of the metadata, and a real restore or rebuild, over blobs in memory.</summary>
public sealed class DeletionLogTests : IAsyncLifetime
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private ObjectsWorld _world = null!;
    private LocalMetadataStore _store = null!;
    private DeletionLogWriter _writer = null!;
    private byte[] _backup = [];
    private string[] _named = [];
    private string[] _notes = [];

    private List<BlobId> Pages => [.. _world.LiveBlobs.Where(DeletionLog.Contains)];

    public async Task InitializeAsync()
    {
        _world = await ObjectsWorld.CreateAsync();
        await OpenAsync(new SimDisk());
        await _world.Store.CreateBucketAsync(ObjectsWorld.Bucket, "owner", "here", default);
        await PutAsync("a", 1);
        await RecordAsync();
        await BackUpAsync();
    }

    public Task DisposeAsync() => _store.DisposeAsync().AsTask();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Deleted_objects_return_as_rows_that_undo_restores(bool rebuilds)
    {
        await PutAsync("b", 2);
        await PutAsync("b", 3);
        await PutAsync("live", 4);
        await DeleteAsync("a", "b");

        await RecoverAsync(rebuilds);

        (await KeysAsync()).ShouldBe("live=4");
        (await UndoTests.RestoreAsync(_world, _store)).ShouldBe("2 Restored");
        (await KeysAsync()).ShouldBe("a=1 b=3 live=4");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deleted_bucket_returns_as_a_deleted_bucket(bool rebuilds)
    {
        await DeleteAsync("a");
        await _world.Store.DeleteBucketAsync(ObjectsWorld.Bucket, default);
        await RecordAsync();

        await RecoverAsync(rebuilds);

        (await _store.ListBucketsAsync(default)).ShouldBeEmpty();
        var bucket = (await _store.Trash.ListBucketsAsync(default)).ShouldHaveSingleItem().Record;
        (await _store.Trash.WalkAsync(new(bucket, default), default).CountAsync()).ShouldBe(1);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_restore_by_undo_counts_as_soon_as_it_is_answered(bool rebuilds, bool isFull)
    {
        await DeleteAsync("a");
        _world.Routing.Peers.FaultBefore =
            call => isFull && call.Operation == PeerOperation.Put ? PeerError.PartitionReadOnly : PeerError.None;
        (await UndoTests.RestoreAsync(_world, _store)).ShouldBe("1 Restored");
        _world.Routing.Peers.FaultBefore = null;

        await RecoverAsync(rebuilds);

        (await KeysAsync()).ShouldBe("a=1");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_object_that_is_deleted_again_after_its_restore_stays_deleted(bool rebuilds)
    {
        await DeleteAsync("a");
        await UndoTests.RestoreAsync(_world, _store);
        await DeleteAsync("a");

        await RecoverAsync(rebuilds);

        (await KeysAsync()).ShouldBe("");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_undone_overwrite_stays_undone(bool rebuilds)
    {
        var before = _world.Routing.Time.GetUtcNow();
        Tick();
        await PutAsync("a", 2);
        (await UndoTests.RestoreAsync(_world, _store, plan => plan with { At = before })).ShouldBe("1 Restored");
        await RecordAsync();

        await RecoverAsync(rebuilds);

        (await KeysAsync()).ShouldBe("a=1");
    }

    [Theory]
    [InlineData(false, false, "a=1")]
    [InlineData(false, true, "copy=1")]
    [InlineData(true, true, "a=1")]
    public async Task The_content_of_a_copy_keeps_a_key(bool rebuilds, bool isCopyInBackup, string keys)
    {
        await _world.CopyAsync("a", "copy");
        await (isCopyInBackup ? BackUpAsync() : Task.CompletedTask);
        await DeleteAsync("a");

        await RecoverAsync(rebuilds);

        (await KeysAsync()).ShouldBe(keys);
        _named.ShouldBe(keys == "a=1" ? ["bucket/a"] : []);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_key_with_a_lost_reference_stays_although_the_backup_has_another(bool isUndone, bool isPart)
    {
        await (isPart ? CopyAsPartAsync() : _world.CopyAsync("a", "bak"));
        await BackUpAsync();
        await (isUndone ? DeleteAsync("a") : _world.CopyAsync("a", "a"));
        await (isUndone ? UndoTests.RestoreAsync(_world, _store) : RecordAsync());

        await RecoverAsync(rebuilds: false);

        (await KeysAsync()).ShouldBe("a=1 bak=1");
        _named.ShouldBe(["bucket/a"]);

        async Task CopyAsPartAsync()
        {
            string upload = await _world.BeginUploadAsync("bak");
            await _world.CompleteAsync("bak", upload, [(await _world.SharePartAsync("a", "bak", upload, 1)).Value!]);
        }
    }

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(false, true, false)]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(true, true, false)]
    [InlineData(true, false, true)]
    public async Task An_object_whose_successor_is_lost_keeps_its_key_unless_that_was_deleted(
        bool rebuilds, bool renames, bool deletes)
    {
        await PutAsync("stage", 2);
        await (renames ? _world.RenameAsync("stage", "a") : _world.CopyAsync("stage", "a"));
        await RecordAsync();
        await DeleteAsync(deletes ? ["a"] : []);

        await RecoverAsync(rebuilds);

        (await KeysAsync()).ShouldBe(deletes ? "stage=2" : "a=1 stage=2");
        _named.Contains("bucket/a").ShouldBe(!deletes);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Renamed_objects_of_one_first_key_are_rows_and_are_counted(bool rebuilds, bool appends)
    {
        for (byte content = 2; content <= 4; content++)
        {
            await PutAsync("tmp", content);
            await (appends ? _world.AppendAsync("tmp", [9]) : Task.CompletedTask);
            await _world.RenameAsync("tmp", $"final{content}");
            await RecordAsync();
        }

        await RecoverAsync(rebuilds);

        string keys = appends ? "a=1 tmp=4,9" : "a=1 tmp=4";
        (await KeysAsync()).ShouldBe(keys);
        _named.ShouldBe(["bucket/tmp"]);
        _notes.Skip(1).ShouldHaveSingleItem().ShouldMatch("check bucket/tmp: 2 earlier .* has 2 of them");
        var bucket = (await _store.FindBucketAsync(ObjectsWorld.Bucket, default))!;
        (await _store.Trash.WalkAsync(new(bucket, default), default).CountAsync()).ShouldBe(2);
        await UndoTests.SweepAsync(_world, _store, 2 * Day);
        (await KeysAsync()).ShouldBe(keys);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_recovery_says_where_the_log_of_a_full_store_ends(bool rebuilds, bool undoes)
    {
        await PutAsync("b", 2);
        string end = FormattableString.Invariant($"has deletions up to {_world.Routing.Time.GetUtcNow():u}.");
        await DeleteAsync("a");
        _world.Routing.Peers.FaultBefore =
            call => call.Operation == PeerOperation.Put ? PeerError.PartitionReadOnly : PeerError.None;
        var since = _world.Routing.Time.GetUtcNow();
        await Should.ThrowAsync<IOException>(() => DeleteAsync("b"));
        await (undoes ? UndoTests.RestoreAsync(_world, _store, one => one with { Since = since }) : Task.CompletedTask);
        _world.Routing.Peers.FaultBefore = null;

        await RecoverAsync(rebuilds);

        (await KeysAsync()).ShouldBe(undoes ? "a=1 b=2" : "b=2");
        _notes[0].ShouldContain(undoes ? "shows no deletions" : end);
    }

    [Theory]
    [InlineData(false, false, "a=1 stage=2")]
    [InlineData(true, false, "a=1 stage=2")]
    [InlineData(false, true, "a=2 stage=2")]
    public async Task A_deleted_version_below_a_lost_copy_keeps_its_key(bool rebuilds, bool isInBackup, string keys)
    {
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        await PutAsync("stage", 2);
        await _world.CopyAsync("stage", "a");
        await (isInBackup ? BackUpAsync() : Task.CompletedTask);
        var bucket = (await _store.FindBucketAsync(ObjectsWorld.Bucket, default))!;
        var oldest = (await VersionsAsync())[1];
        await _store.DeleteVersionAsync(bucket, new(oldest.Key), VersionRef.Of(oldest.Version!), default, default);
        await RecordAsync();

        await RecoverAsync(rebuilds);

        (await KeysAsync()).ShouldBe(keys);
        _named.ShouldBe(isInBackup ? [] : ["bucket/a"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deleted_append_does_not_uncover_the_shorter_object(bool rebuilds)
    {
        await _world.AppendAsync("a", [2]);
        await DeleteAsync("a");

        await RecoverAsync(rebuilds);

        (await KeysAsync()).ShouldBe("");
    }

    [Theory]
    [InlineData(false, false, "a=2")]
    [InlineData(true, false, "a=2")]
    [InlineData(false, true, "a=1")]
    [InlineData(true, true, "a=1")]
    public async Task A_version_that_has_returned_in_place_is_live_until_its_next_deletion(
        bool rebuilds, bool deletesAgain, string keys)
    {
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        await PutAsync("a", 2);
        var since = _world.Routing.Time.GetUtcNow();
        await DeleteNewestAsync();
        (await UndoTests.RestoreAsync(_world, _store, plan => plan with { Since = since })).ShouldBe("1 Restored");
        await (deletesAgain ? DeleteNewestAsync() : Task.CompletedTask);

        await RecoverAsync(rebuilds);

        $"a={(await _world.ReadAsync("a"))![0]}".ShouldBe(keys);

        async Task DeleteNewestAsync()
        {
            var bucket = (await _store.FindBucketAsync(ObjectsWorld.Bucket, default))!;
            var newest = (await VersionsAsync())[0];
            await _store.DeleteVersionAsync(bucket, new(newest.Key), VersionRef.Of(newest.Version!), default, default);
            await RecordAsync();
        }
    }

    [Fact]
    public async Task A_restore_without_a_notice_counts_after_the_next_run()
    {
        await PutAsync("b", 2);
        await DeleteAsync("a");
        var bucket = (await _store.FindBucketAsync(ObjectsWorld.Bucket, default))!;
        var row = await _store.Trash.WalkAsync(new(bucket, default), default).SingleAsync();
        await _store.Trash.ReturnAsync(bucket, row, default, null, default);
        await DeleteAsync("b");
        await RecordAsync();

        await RecoverAsync(rebuilds: true);

        (await KeysAsync()).ShouldBe("a=1");
    }

    [Fact]
    public async Task The_deletions_that_backup_only_has_undone_do_not_count_later()
    {
        await DeleteAsync("a");
        await RestoreAsync(isBackupOnly: true);
        (await KeysAsync()).ShouldBe("a=1");
        await RecordAsync();

        await RecoverAsync(rebuilds: true);

        (await KeysAsync()).ShouldBe("a=1");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_second_loss_keeps_the_deletions_of_the_first(bool rebuilds)
    {
        await DeleteAsync("a");
        await RecoverAsync(rebuilds);
        await RecordAsync();

        await RecoverAsync(rebuilds: true);

        (await KeysAsync()).ShouldBe("");
    }

    [Fact]
    public async Task A_page_that_cannot_be_read_may_be_a_restore_so_no_deletion_counts()
    {
        await DeleteAsync("a");
        await _world.Routing.PutAsync([9], new(Pages[0].Account, Pages[0].Container, default));

        await RecoverAsync(rebuilds: true);

        (await KeysAsync()).ShouldBe("a=1");
    }

    [Fact]
    public async Task A_row_from_a_slow_clock_is_recorded_too()
    {
        await PutAsync("b", 2);
        await DeleteAsync("a");
        var (bucket, b) = ((await _store.FindBucketAsync(ObjectsWorld.Bucket, default))!, (await VersionsAsync())[0]);
        var slow = _world.Routing.Time.GetUtcNow().AddMinutes(-1);
        await _store.Repeats.RemoveAsync(bucket, new(b.Key), b.Version!, default, new(slow, "slow"), default);
        await RecordAsync();
        await RecordAsync();

        await RecoverAsync(rebuilds: true);

        (await KeysAsync()).ShouldBe("");
    }

    [Fact]
    public async Task The_log_rests_with_the_store_and_shrinks_with_its_rows()
    {
        Pages.ShouldBeEmpty();
        await PutAsync("b", 2);
        await DeleteAsync("a");
        await DeleteAsync("b");
        var pages = Pages;
        _writer = new(_store, _world.Routing.Router, _world.Listing, _world.Routing.Time);
        await RecordAsync();
        Pages.ShouldBe(pages, ignoreOrder: true);

        await UndoTests.SweepAsync(_world, _store, 2 * Day);
        await RecordAsync();

        _world.LiveBlobs.Count.ShouldBe(1);
    }

    /// <summary>All live content has a key. With the whole log, no deleted content has one.</summary>
    [Fact]
    public async Task Random_work_loses_no_live_content_and_revives_none()
    {
        for (int seed = 1; seed <= TestForm.Count(12, 400); seed++)
        {
            await DisposeAsync();
            await InitializeAsync();
            var random = new Random(seed);
            for (byte step = 2; step < 40; step++)
            {
                await StepAsync(random, step);
            }

            bool isWhole = seed % 4 < 2;
            await (isWhole ? RecordAsync() : Task.CompletedTask);
            var live = await ContentsAsync();
            await RecoverAsync(rebuilds: seed % 2 == 0);
            await UndoTests.SweepAsync(_world, _store, 2 * Day);

            var found = await ContentsAsync();
            live.Except(found).ShouldBeEmpty($"seed {seed} has lost content");
            found.Except(isWhole ? live : found).ShouldBeEmpty($"seed {seed} has revived content");
        }
    }

    /// <summary>Each content has its own first key, because a recovery gives a key only one object.</summary>
    private async Task StepAsync(Random random, byte step)
    {
        string[] keys = [.. (await VersionsAsync()).Select(item => $"{new ObjectKey(item.Key)}")];
        string key = keys.Length == 0 ? "" : keys[random.Next(keys.Length)];
        await ((key == "" ? 0 : random.Next(10)) switch
        {
            0 or 1 => PutAsync($"k{step}", step),
            2 => _world.CopyAsync(key, $"k{step}"),
            3 => _world.RenameAsync(key, $"k{step}"),
            4 or 5 or 6 => _world.DeleteAsync(key),
            7 => UndoTests.RestoreAsync(_world, _store, plan => plan with { Since = plan.StartedAt.AddSeconds(-6) }),
            _ => RecordAsync(),
        });
        Tick();
    }

    private void Tick() => _world.Routing.Time.Advance(TimeSpan.FromSeconds(1));

    private async Task OpenAsync(SimDisk disk)
    {
        _store = await BackupTesting.OpenAsync(disk, time: _world.Routing.Time);
        _world.UseMetadata(_store);
        await _store.Trash.ConfigureAsync(isOn: true, Day, null, default);
        await _store.GetIdentityAsync(default);
        _writer = new(_store, _world.Routing.Router, _world.Listing, _world.Routing.Time);
        Tick();
    }

    private async Task PutAsync(string key, byte content)
    {
        await _world.PutWellAsync(key, [content]);
        Tick();
    }

    private async Task DeleteAsync(params string[] keys)
    {
        foreach (string key in keys)
        {
            await _world.DeleteAsync(key);
        }

        await RecordAsync();
    }

    private async Task RecordAsync()
    {
        await _writer.RunOnceAsync(default);
        Tick();
    }

    private async Task BackUpAsync()
    {
        _backup = await BackupTesting.BackupAsync(_store);
        Tick();
    }

    private async Task<List<VersionListItem>> VersionsAsync() =>
        await _store.FindBucketAsync(ObjectsWorld.Bucket, default) is { } bucket
            ? await _store.WalkVersionsAsync(bucket, VersionWalk.All, default)
                .Where(item => !item.Version!.IsDeleteMarker).ToListAsync()
            : [];

    private async Task<string> KeysAsync()
    {
        List<string> keys = [];
        foreach (string key in (await VersionsAsync()).Select(item => $"{new ObjectKey(item.Key)}"))
        {
            keys.Add($"{key}={string.Join(',', (await _world.ReadAsync(key))!)}");
        }

        return string.Join(' ', keys);
    }

    private async Task<HashSet<string>> ContentsAsync() =>
        [.. (await KeysAsync()).Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(key => key.Split('=')[1])];

    private async Task RecoverAsync(bool rebuilds)
    {
        if (!rebuilds)
        {
            await RestoreAsync(isBackupOnly: false);
            return;
        }

        await _store.DisposeAsync();
        await OpenAsync(new SimDisk());
        await RecordAsync();
        var report = await new MetadataRebuilder(
            _world.Listing, _store, _world.Routing.Router, _world.Routing.Time, NullLogger<MetadataRebuilder>.Instance)
            .RunAsync(new(), default);
        report.Error.ShouldBe(RebuildError.None);
        (_named, _notes) = ([.. report.StillLive], [.. report.Notes!.Describe()]);
    }

    private async Task RestoreAsync(bool isBackupOnly)
    {
        await _store.DisposeAsync();
        var disk = new SimDisk();
        await MetadataRestore.ToFolderAsync(
            disk,
            BackupTesting.Folder,
            new MemoryStream(_backup),
            new MetadataRestoreOptions { LogSegmentBytes = 1 << 20, Amend = isBackupOnly ? null : AmendAsync },
            _world.Routing.Time,
            NullLoggerFactory.Instance,
            default);
        await OpenAsync(disk.Crash(1));

        async Task AmendAsync(ShardedMetadataStore store, RestorePoint point)
        {
            var report = await _world.NewReplay(store, point).RunAsync(default);
            (_named, _notes) = ([.. report.StillLive], [.. report.Notes.Describe()]);
        }
    }
}
