using Ambry.Backup;
using Ambry.Backup.Format;
using Ambry.Backup.Upkeep;
using Ambry.Metadata;
using Ambry.Router;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Shouldly;
using Xunit;
using static Ambry.Tests.Backup.BackupModel;

namespace Ambry.Tests.Backup;

public sealed class BackupWriterTests
{
    private readonly MemoryTarget _target = new();
    private readonly BackupModel _model;

    public BackupWriterTests() => _model = new BackupModel(_target);

    [Fact]
    public async Task Every_attribute_and_byte_returns()
    {
        _model.Put("all", 450_000, version => version with
        {
            IsNull = true,
            Headers = [new("content-type", "text/plain; \"ü\"\n")],
            UserMetadata = [new("b", "1"), new("a", "")],
            Tags = [new("tag", "😀")],
            Checksum = new("CRC32", "abc=-2", IsComposite: true),
            Parts = [new(1, 400_000, "sum"), new(7, 50_000, null)],
            Fields = [new(VersionFields.Lock, new byte[] { 1, 2 }), new(VersionFields.Rename, new byte[] { 0xff })],
            UploadId = Guid.AllBitsSet,
        });
        _model.Put("all", 0, version => version with { Kind = VersionKind.DeleteMarker });
        _model.Put("imported", 65_536, version => version with { Number = VersionOrder.ImportedAt(_model.Moment) });
        _model.Put(new ObjectKey(new byte[] { 0xff, 0, (byte)'\n' }), 0, null, "other");
        await _model.PutEncryptedAsync("sealed", 70_000, new(Ambry.Gateway.Encryption.EncryptionKind.Kms, "known"));

        await _model.ShouldRestoreAsync((await _model.BackUpAsync()).Backup.Id);
    }

    [LinuxTheory("madvise")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_run_and_its_check_return_the_pages_of_their_packs_to_the_system(bool isCancelled)
    {
        List<ReadOnlyMemory<byte>> full = [];
        _target.Transferred = bytes => full.AddRange(bytes.Length > 200_000 ? [bytes] : []);
        PutMany(10, 100_000);

        if (isCancelled)
        {
            _model.Added = _ => full.Count < 3 ? Task.CompletedTask : Task.FromCanceled(new(canceled: true));
            await Should.ThrowAsync<OperationCanceledException>(_model.BackUpAsync());
        }
        else
        {
            await _model.BackUpAsync();
            (await Verification.CheckAllAsync(_model.Repository, (_, _) => { }, default)).IsIntact.ShouldBeTrue();
        }

        full.ShouldNotBeEmpty();
        full.Count(buffer => buffer.Span[99_000..101_000].ContainsAnyExcept((byte)0)).ShouldBe(0);
    }

    [Fact]
    public async Task A_store_without_objects_has_a_backup() =>
        await _model.ShouldRestoreAsync((await _model.BackUpAsync()).Backup.Id);

    [Fact]
    public async Task Rows_are_found_by_prefix_and_key_and_content_by_range()
    {
        PutMany(100, 10);
        byte[][] versions = [.. Enumerable.Range(0, 70).Select(_ => _model.Put("key/050", 9000).Stored).Reverse()];
        byte[] large = _model.Put("large", 500_000).Stored;
        await using BackupReader reader = _model.Repository.OpenReader(await _model.BackUpAsync());

        (await reader.ListAsync("photos", KeyOf("key/03"), KeyOf("key/037"), default).ToListAsync())
            .Select(row => $"{row.Key}").ShouldBe(["key/037", "key/038", "key/039"]);
        (await reader.FindAsync("photos", KeyOf("key/05"), default).CountAsync()).ShouldBe(0);
        (await reader.FindAsync("photo", KeyOf("key/050"), default).CountAsync()).ShouldBe(0);
        List<BackupRow> rows = await reader.FindAsync("photos", KeyOf("key/050"), default).ToListAsync();
        rows.Count.ShouldBe(71);
        (await ReadAllAsync(reader.Open(rows[69]))).ShouldBe(versions[69]);
        BackupRow row = await reader.FindAsync("photos", KeyOf("large"), default).SingleAsync();
        foreach ((int at, int length) in new[] { (0, 0), (0, 1), (65_000, 300_000), (499_999, 1) })
        {
            (await ReadAllAsync(reader.Open(row, at, length))).ShouldBe(large[at..(at + length)]);
        }
    }

    [Fact]
    public async Task An_unchanged_run_writes_only_its_manifest_and_a_new_key_changes_few_pages()
    {
        PutMany(500, 100);
        BackupManifest first = await _model.BackUpAsync();

        (await _model.BackUpAsync()).Backup.WrittenBytes.ShouldBe(0);
        _model.Put("key/003a", 100);
        BackupManifest third = await _model.BackUpAsync();

        _model.ReadBytes.ShouldBe(100);
        first.Pages.Count.ShouldBeInRange(40, 100);
        third.Pages.ExceptBy(first.Pages.Select(page => page.Extents[0]), page => page.Extents[0]).Count()
            .ShouldBeInRange(1, 3);
        await _model.ShouldRestoreAsync(third.Backup.Id);
    }

    [Fact]
    public async Task Reused_content_gets_its_present_attributes()
    {
        Item held = _model.Put("held", 1000, one => one with { Fields = [new(VersionFields.Lock, new byte[] { 1 })] });
        await _model.BackUpAsync();
        _model.Items[0] = held with { Version = held.Version with { Fields = [], Tags = [new("now", "free")] } };

        await _model.ShouldRestoreAsync((await _model.BackUpAsync()).Backup.Id);
        _model.ReadBytes.ShouldBe(0);
    }

    [Fact]
    public async Task Only_the_extents_in_a_pack_that_is_mostly_dead_are_stored_again()
    {
        _model.Put("a", 150_000);
        _model.Put("b", 650_000);
        await _model.BackUpAsync();
        _model.Remove("a");
        await _model.BackUpAsync();

        await _model.ShouldRestoreAsync((await _model.BackUpAsync()).Backup.Id);
        _model.ReadBytes.ShouldBe(50_000);
    }

    [Fact]
    public async Task Compaction_leaves_no_dead_byte()
    {
        PutMany(40, 9000);
        await _model.BackUpAsync();
        _model.Remove("key/007");
        (await _model.BackUpAsync()).Packs.ShouldContain(pack => pack.LiveBytes < pack.PlainBytes);
        var plain = _model.Options;
        _model.Options = run => plain(run) with { Compacts = true };

        BackupManifest compact = await _model.BackUpAsync();

        compact.Packs.ShouldAllBe(pack => pack.LiveBytes == pack.PlainBytes);
        await _model.ShouldRestoreAsync(compact.Backup.Id);
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("truncated")]
    [InlineData("changed")]
    public async Task The_next_run_replaces_any_lost_pack(string damage)
    {
        PutMany(30, 20_000);
        BackupManifest first = await _model.BackUpAsync();
        var plain = _model.Options;
        foreach (string path in _target.Packs)
        {
            byte[] intact = _target.Files[path];
            _target.Files[path] = damage == "truncated" ? intact[..^1] : [.. intact[..^1], (byte)~intact[^1]];
            _target.Files.Remove(damage == "missing" ? path : "");
            VerifyResult found = await Verification.CheckAllAsync(_model.Repository, (_, _) => { }, default);
            found.DamagedPacks.ShouldBe([path["packs/".Length..]]);
            IReadOnlyList<string> known = damage == "changed" ? found.DamagedPacks : [];
            _model.Options = run => plain(run) with { Base = first, DamagedPacks = known };

            await _model.ShouldRestoreAsync((await _model.BackUpAsync()).Backup.Id);
            _target.Files[path] = intact;
        }
    }

    [Fact]
    public async Task Swapped_packs_are_damage_also_for_a_range_which_has_no_hash()
    {
        _model.Put("large", 400_000);
        await using BackupReader reader = _model.Repository.OpenReader(await _model.BackUpAsync());
        BackupRow row = await reader.FindAsync("photos", KeyOf("large"), default).SingleAsync();
        (string one, string other) = ($"packs/{row.Content.Extents[0].Pack}", $"packs/{row.Content.Extents[1].Pack}");

        (_target.Files[one], _target.Files[other]) = (_target.Files[other], _target.Files[one]);

        (await FaultOfAsync(() => ReadAllAsync(reader.Open(row, 10, 100)))).ShouldBe(BackupFault.Damaged);
    }

    [Fact]
    public async Task A_damaged_chunk_costs_only_the_objects_in_it()
    {
        _model.Options = run => run;
        PutMany(40, 65_536);
        await using BackupReader reader = _model.Repository.OpenReader(await _model.BackUpAsync());
        _target.Files.Values.MaxBy(file => file.Length)![(20 * 65_552) + 1000] ^= 1;

        List<string> lost = [];
        await foreach (BackupRow row in reader.ListAsync("photos", default, default, default))
        {
            lost.AddRange(await ReadAllAsync(reader.Open(row)).CatchAsync() is null ? [] : [$"{row.Key}"]);
        }

        lost.ShouldBe(["key/020"]);
    }

    [Fact]
    public async Task Small_objects_in_order_take_few_reads()
    {
        _model.Options = run => run;
        PutMany(4096, 4096);
        BackupManifest manifest = await _model.BackUpAsync();
        int reads = 0;
        _target.Reading = _ => reads++;

        await _model.ShouldRestoreAsync(manifest.Backup.Id);

        reads.ShouldBeLessThan(20);
    }

    [Fact]
    public async Task More_readers_than_the_cache_has_room_for_fetch_each_window_once()
    {
        const int Readers = 20;
        _model.Options = run => run;
        _model.Put("large", Readers << 22);
        await using BackupReader reader = _model.Repository.OpenReader(await _model.BackUpAsync());
        BackupRow row = await reader.FindAsync("photos", KeyOf("large"), default).SingleAsync();
        IBlobReader[] ranges = [.. Enumerable.Range(0, Readers).Select(at => reader.Open(row, at << 22, 1 << 22))];
        int reads = 0;
        _target.Reading = _ => reads++;

        foreach (IBlobReader range in Enumerable.Repeat(ranges, 64).SelectMany(turn => turn))
        {
            (await range.ReadAsync(default)).Length.ShouldBe(65_536);
        }

        reads.ShouldBeLessThan(Readers + 10);
    }

    [Fact]
    public async Task Keys_that_may_not_delete_still_back_up_after_a_failed_run()
    {
        _model.Put("large", 900_000);
        _target.CapacityBytes = 500_000;
        (await FaultOfAsync(() => _model.BackUpAsync())).ShouldBe(BackupFault.Full);
        _target.CapacityBytes = long.MaxValue;
        _target.Changing = path => _target.Files.ContainsKey(path)
            ? throw new BackupException(BackupFault.Refused, "denied")
            : Task.CompletedTask;

        await _model.ShouldRestoreAsync((await _model.BackUpAsync()).Backup.Id);
    }

    [Fact]
    public async Task A_run_that_is_stopped_again_and_again_still_advances()
    {
        PutMany(60, 5000);
        string first = (await _model.BackUpAsync()).Backup.Id;
        for (int i = 0; i < 60; i++)
        {
            _model.Put($"key/{i:D3}", 7000);
        }

        long read = 0;
        foreach (int rows in new[] { 30, 11, 75 })
        {
            _model.Added = async writer =>
            {
                if (writer.Versions == rows)
                {
                    _model.Last = await writer.CheckpointAsync(_model.Moment, default);
                    throw new TimeoutException();
                }
            };
            await Should.ThrowAsync<TimeoutException>(() => _model.BackUpAsync());
            read += _model.ReadBytes;
        }

        Should.Throw<BackupException>(() => _model.Repository.OpenReader(_model.Last!));
        _model.Added = _ => Task.CompletedTask;
        await _model.ShouldRestoreAsync((await _model.BackUpAsync()).Backup.Id);
        (read + _model.ReadBytes).ShouldBe(60 * 7000);
        await _model.ShouldRestoreAsync(first);
    }

    [Fact]
    public async Task No_manifest_precedes_its_packs_and_two_uploads_overlap()
    {
        PutMany(20, 100_000);
        (int running, int most) = (0, 0);
        var full = new TaskCompletionSource();
        _target.Changing = async path =>
        {
            if (path.StartsWith("packs/", StringComparison.Ordinal))
            {
                most = Math.Max(most, Interlocked.Increment(ref running));
                await full.Task;
                Interlocked.Decrement(ref running);
            }

            (path.StartsWith("manifests/", StringComparison.Ordinal) ? running : 0).ShouldBe(0);
        };

        Task<BackupManifest> run = _model.BackUpAsync();
        (run.IsCompleted, running).ShouldBe((false, 2));
        full.SetResult();

        await _model.ShouldRestoreAsync((await run).Backup.Id);
        most.ShouldBe(2);
    }

    [Fact]
    public async Task A_pack_that_vanishes_during_a_run_prevents_its_manifest()
    {
        PutMany(10, 100_000);
        _model.Added = writer => Task.FromResult(writer.Versions == 9 && _target.Files.Remove(_target.Packs[0]));

        (await FaultOfAsync(() => _model.BackUpAsync())).ShouldBe(BackupFault.Missing);

        (await _model.Repository.ListAsync(default)).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(99)]
    [InlineData(101)]
    public async Task Content_of_another_length_is_refused(int length)
    {
        await _model.Repository.ClaimAsync(StoreId, default);
        var options = new RunOptions(StoreId, 1, null, TimeProvider.System, new SequentialIds(1));
        await using BackupWriter writer = await BackupWriter.BeginAsync(_model.Repository, options, default);
        ContentPlan plan = await writer.PlanAsync("photos", KeyOf("a"), _model.Put("a", 100).Version, default);

        await Should.ThrowAsync<BlobReadException>(
            async () => await writer.StoreAsync(plan, (_, _, _) => new(new BytesReader(new byte[length])), default));
    }

    [Fact]
    public async Task A_full_target_keeps_its_backups_and_gets_back_the_space_of_the_failed_run()
    {
        PutMany(10, 50_000);
        string first = (await _model.BackUpAsync()).Backup.Id;
        _target.CapacityBytes = 1_200_000;
        _model.Put("large", 900_000);

        (await FaultOfAsync(() => _model.BackUpAsync())).ShouldBe(BackupFault.Full);

        _model.Remove("large");
        _model.Put("smaller", 600_000);
        await _model.ShouldRestoreAsync((await _model.BackUpAsync()).Backup.Id);
        await _model.ShouldRestoreAsync(first);
    }

    [Fact]
    public async Task Another_store_a_wrong_key_and_an_empty_place_are_told_apart_and_change_nothing()
    {
        PutMany(3, 10);
        string id = (await _model.BackUpAsync()).Backup.Id;
        _target.Changing = path => throw new InvalidOperationException(path);
        var stranger = new BackupRepository(_target, BackupKey.Generate());

        (await FaultOfAsync(() => _model.Repository.ClaimAsync("store-2", default))).ShouldBe(BackupFault.OtherStore);
        (await FaultOfAsync(() => stranger.ClaimAsync(StoreId, default))).ShouldBe(BackupFault.WrongKey);
        (await FaultOfAsync(() => stranger.ListAsync(default))).ShouldBe(BackupFault.WrongKey);

        _target.Files.Remove("ambry-backup");
        (await FaultOfAsync(() => _model.BackUpAsync())).ShouldBe(BackupFault.NotFound);
        (await FaultOfAsync(() => _model.Repository.ClaimAsync("store-2", default))).ShouldBe(BackupFault.OtherStore);
        (await FaultOfAsync(() => stranger.ClaimAsync(StoreId, default))).ShouldBe(BackupFault.WrongKey);
        await _model.ShouldRestoreAsync(id);

        _target.Files.Clear();
        (await FaultOfAsync(() => stranger.ListAsync(default))).ShouldBe(BackupFault.NotFound);
    }

    [Fact]
    public async Task An_old_manifest_under_a_new_name_is_damage()
    {
        string id = (await _model.BackUpAsync()).Backup.Id;
        _target.Files[$"manifests/9{id[1..]}"] = _target.Files[$"manifests/{id}"];

        (await _model.Repository.ListAsync(default)).Select(one => one.Fault?.Fault)
            .ShouldBe([null, BackupFault.Damaged]);
    }

    private void PutMany(int count, int size)
    {
        for (int i = 0; i < count; i++)
        {
            _model.Put($"key/{i:D3}", size);
        }
    }
}
