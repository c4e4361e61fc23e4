using Amazon.S3;
using Ambry.Backup;
using Ambry.Backup.Format;
using Ambry.Backup.Runs;
using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;
using static Ambry.Integration.Tests.Backups.BackedUpStore;

namespace Ambry.Integration.Tests.Backups;

/// <summary>Runs whose store or target fails, or changes under them.</summary>
public sealed class BackupRunTests
{
    private static readonly string[] Keys = [.. Enumerable.Range(10, 24).Select(number => $"k{number}")];

    private static readonly BackupException Full = new(BackupFault.Full, "The target is full.");

    [Fact]
    public async Task A_second_run_reads_only_new_content_and_takes_attributes_anew()
    {
        await using BackedUpStore store = await StartAsync(locks: true);
        await store.PutAsync(Keys);
        await SetHoldAsync(ObjectLockLegalHoldStatus.On);
        KeptRun first = (await store.RunAsync()).Run;
        await SetHoldAsync(ObjectLockLegalHoldStatus.Off);
        await store.PutAsync("new");
        List<BlobId> read = Watch(store);

        KeptRun second = (await store.RunAsync()).Run;

        read.Count.ShouldBe(1);
        await store.ShouldHoldAsync(second, [.. Keys, "new"]);
        (await IsHeldAsync(first), await IsHeldAsync(second)).ShouldBe((true, false));

        Task SetHoldAsync(ObjectLockLegalHoldStatus status) => store.S3.PutObjectLegalHoldAsync(
            new() { BucketName = Bucket, Key = Keys[0], LegalHold = new() { Status = status } });

        async Task<bool> IsHeldAsync(KeptRun run) =>
            ObjectLock.Of((await store.ReadAsync(run.Id))[0].Row.Version).LegalHold == true;
    }

    [Fact]
    public async Task A_target_that_fails_at_any_call_leaves_only_whole_backups()
    {
        await using BackedUpStore store = await StartAsync();
        await store.AddAgainAsync("--every 0s --keep 0d", 0);
        var expected = new Dictionary<long, string[]>();
        for (int failing = 1, calls = 0; calls >= failing - 1; failing++)
        {
            // Each run replaces content, so that each pruning deletes a run and its packs.
            string[] keys = [$"a{failing}", $"b{failing}", $"c{failing}", $"d{failing}", $"e{failing}"];
            await store.PutAsync(keys);
            await Task.WhenAll(keys.Select(key => store.S3.DeleteObjectAsync(Bucket, $"{key[0]}{failing - 1}")));
            calls = 0;
            store.BeforeTarget = (_, _) =>
                Interlocked.Increment(ref calls) == failing ? throw Full : Task.CompletedTask;

            Exception? fault = await Record.ExceptionAsync(() => store.RunAsync());

            BackupState state = await store.StateAsync();
            expected.TryAdd(state.LastRun, keys);
            (fault ?? Full).ShouldBe(Full);
            (state.Failure?.Message).ShouldBe(calls >= failing ? Full.Message : null);
            await ShouldAllBeWholeAsync(store, state, expected);

            // The next run mends it all.
            store.BeforeTarget = (_, _) => Task.CompletedTask;
            expected[(await store.RunAsync()).Run.Run] = keys;
            Directory.GetFiles($"{store.Folder}/manifests").Length.ShouldBeInRange(1, 2);
            (await store.StateAsync()).Kept.ShouldAllBe(run => run.Result == RunResult.Good);
            failing.ShouldBeLessThan(60);
        }

        expected.Count.ShouldBeGreaterThan(30);
    }

    [Fact]
    public async Task No_manifest_is_written_while_a_pack_is_on_its_way()
    {
        await using BackedUpStore store = await StartAsync();
        await store.PutAsync(Keys);
        store.CheckpointPeriod = TimeSpan.Zero;
        List<string> lacking = [];
        var packs = new HashSet<string>();
        var manifest = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        store.BeforeTarget = async (method, path) =>
        {
            if (method == "WriteAsync" && path.StartsWith("packs", StringComparison.Ordinal))
            {
                packs.Add(path);

                // The first packs give a manifest the time to overtake them.
                await Task.WhenAny(manifest.Task.WaitAsync(TimeSpan.FromMilliseconds(500), TimeProvider.System));
            }
            else if (method == "WriteAsync")
            {
                lacking.AddRange(packs.Where(pack => !File.Exists($"{store.Folder}/{pack}")));
                manifest.TrySetResult();
            }
        };

        await store.RunAsync();

        lacking.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_run_that_is_not_committed_prunes_nothing()
    {
        await using BackedUpStore store = await StartAsync();
        await store.AddAgainAsync("--every 0s --keep 0d", 0);
        await store.PutAsync("old");
        KeptRun first = (await store.RunAsync()).Run;
        await store.S3.DeleteObjectAsync(Bucket, "old");
        await store.RunAsync();
        store.BeforeTarget = (method, path) =>
            method == "WriteAsync" && path[0] == 'm' ? store.ControlAsync("backup remove nas", 0) : Task.CompletedTask;

        await Should.ThrowAsync<IOException>(() => store.RunAsync());

        await store.ShouldHoldAsync(first, "old");
    }

    [Fact]
    public async Task The_successor_of_an_interrupted_run_builds_on_its_partial_manifest()
    {
        await using BackedUpStore store = await StartAsync();
        await store.PutAsync(Keys);
        store.CheckpointPeriod = TimeSpan.Zero;
        int manifests = 0;
        store.BeforeTarget = (method, path) => method == "WriteAsync" && path[0] == 'm' && ++manifests == 2
            ? throw Full
            : Task.CompletedTask;
        await Should.ThrowAsync<BackupException>(() => store.RunAsync());
        BackupState state = await store.StateAsync();
        long saved = (await store.ReadManifestAsync(state.Base!)).Backup.Versions;
        (state.Kept.Count, saved > 0).ShouldBe((0, true));
        store.CheckpointPeriod = TimeSpan.FromHours(1);
        List<BlobId> read = Watch(store);

        RunReport report = await store.RunAsync();

        read.Count.ShouldBe(Keys.Length - (int)saved);
        await store.ShouldHoldAsync(report.Run, Keys);
        Directory.GetFiles($"{store.Folder}/manifests").ShouldHaveSingleItem();
    }

    [Theory]
    [InlineData(RouterError.Corrupt)]
    [InlineData(RouterError.NotFound)]
    public async Task Unreadable_content_of_a_version_that_exists_makes_the_run_incomplete(RouterError error)
    {
        await using BackedUpStore store = await StartAsync();
        await store.PutAsync("intact", "lost");
        BlobId lost = await BlobOfAsync(store, "lost");
        store.BeforeRead = blob => Task.FromResult(blob == lost ? error : RouterError.None);

        RunReport report = await store.RunAsync();

        (report.Run.Run, report.Run.Result).ShouldBe((1, RunResult.Incomplete));
        report.Notes.ShouldHaveSingleItem().ShouldStartWith("bucket/lost, version null");
        (await store.StateAsync()).NewestGood.ShouldBeNull();
        await store.ShouldHoldAsync(report.Run, "intact");
    }

    [Fact]
    public async Task An_unreadable_current_version_uncovers_no_older_one()
    {
        await using BackedUpStore store = await StartAsync();
        await store.S3.PutBucketVersioningAsync(
            new() { BucketName = BackedUpStore.Bucket, VersioningConfig = new() { Status = "Enabled" } });
        await store.PutAsync("redacted");
        await store.PutAsync("redacted");
        BlobId lost = await BlobOfAsync(store, "redacted");
        store.BeforeRead = blob => Task.FromResult(blob == lost ? RouterError.Corrupt : RouterError.None);

        RunReport report = await store.RunAsync();

        (await store.ReadAsync(report.Run.Id)).Select(one => one.Row.Version.IsDeleteMarker).ShouldBe([true, false]);
    }

    [Fact]
    public async Task Content_that_is_unavailable_for_a_moment_is_waited_for()
    {
        await using BackedUpStore store = await StartAsync();
        await store.PutAsync("key");
        var answers = new Queue<RouterError>([RouterError.Busy, RouterError.Unavailable]);
        store.BeforeRead = _ => Task.FromResult(answers.TryDequeue(out RouterError error) ? error : RouterError.None);

        RunReport report = await store.RunAsync();

        report.Run.Result.ShouldBe(RunResult.Good);
        await store.ShouldHoldAsync(report.Run, "key");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Versions_that_go_after_the_cut_are_saved_unless_they_are_erased(bool erases)
    {
        await using BackedUpStore store = await StartAsync();
        await store.PutAsync("deleted", "replaced");
        Task? change = null;
        store.BeforeRead = async _ =>
        {
            await (change ??= ChangeAsync());
            return RouterError.None;
        };

        await store.RunAsync();

        IReadOnlyList<KeptRun> runs = (await store.StateAsync()).Kept;
        runs.Select(run => run.Result).ShouldBe(erases ? [RunResult.Inexact, RunResult.Good] : [RunResult.Good]);
        (await store.ReadAsync(runs[0].Id)).Select(one => one.Text)
            .ShouldBe(erases ? ["later"] : [TextOf("deleted"), TextOf("replaced")]);

        async Task ChangeAsync()
        {
            await store.S3.DeleteObjectAsync(Bucket, "deleted");
            await store.S3.PutObjectAsync(new() { BucketName = Bucket, Key = "replaced", ContentBody = "later" });
            await (erases ? store.ControlAsync($"undo erase {Bucket} --overwrite --yes", 1) : Task.CompletedTask);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Content_in_a_lost_pack_is_stored_again_and_its_runs_are_not_good(bool isDeleted)
    {
        await using BackedUpStore store = await StartAsync();
        await store.PutAsync(Keys);
        KeptRun first = (await store.RunAsync()).Run;
        string pack = $"{store.Folder}/packs/{(await store.ReadAsync(first.Id))[0].Row.Content.Extents[0].Pack}";
        if (isDeleted)
        {
            File.Delete(pack);
        }
        else
        {
            Damage(pack);
            (await store.ControlAsync("backup verify nas", 1)).ShouldContain("cannot restore all of the run 1");
            (await store.StateAsync()).NewestGood.ShouldBeNull();
        }

        List<BlobId> read = Watch(store);
        KeptRun second = (await store.RunAsync()).Run;

        read.Count.ShouldBe(4);
        await store.ShouldHoldAsync(second, Keys);
        (await store.StateAsync()).Kept.Select(run => run.Result).ShouldBe([RunResult.Damaged, RunResult.Good]);
        (await store.ControlAsync("status", 1)).ShouldContain("has lost or damaged files of the run 1");
        await store.ControlAsync("backup forget nas 1 --yes", 0);
        await store.ControlAsync("backup verify nas", 0);
        (await store.ControlAsync("backup list", 0)).ShouldNotContain("damaged");
    }

    [Fact]
    public async Task A_run_that_was_deleted_at_the_target_is_reported_until_it_is_forgotten()
    {
        await using BackedUpStore store = await StartAsync();
        KeptRun first = (await store.RunAsync()).Run;
        await store.RunAsync();
        File.Delete($"{store.Folder}/manifests/{first.Id}");

        (await store.ControlAsync("backup verify nas", 1)).ShouldContain($"{first.Id} is missing");
        await store.RunAsync();

        (await store.ControlAsync("status", 1)).ShouldContain("has lost or damaged files of the run 1");
        await store.ControlAsync("backup forget nas 1 --yes", 0);
        await store.ControlAsync("status", 0);
    }

    [Fact]
    public async Task The_read_back_finds_damage_and_a_further_run_mends_it()
    {
        await using BackedUpStore store = await StartAsync();
        await store.PutAsync("key");
        bool isDamaged = false;
        store.BeforeTarget = (method, path) =>
        {
            if (method == "WriteAsync" && path[0] == 'm' && !isDamaged)
            {
                Array.ForEach(Directory.GetFiles($"{store.Folder}/packs", "*", SearchOption.AllDirectories), Damage);
                isDamaged = true;
            }

            return Task.CompletedTask;
        };

        await store.RunAsync();

        (await store.StateAsync()).Kept[0].Result.ShouldBe(RunResult.Damaged);
        (await store.StateAsync()).Kept.Count.ShouldBe(2);
    }

    [Fact]
    public async Task A_damaged_manifest_stops_the_pruning_but_not_the_runs()
    {
        await using BackedUpStore store = await StartAsync();
        await store.PutAsync(Keys);
        await store.RunAsync();
        Damage($"{store.Folder}/manifests/{(await store.RunAsync()).Run.Id}");
        List<BlobId> read = Watch(store);

        RunReport report = await store.RunAsync();

        (report.Run.Result, read.Count).ShouldBe((RunResult.Good, 0));
        report.UpkeepFault.ShouldNotBeNull();
        await store.ControlAsync("backup forget nas 2 --yes", 0);
        await store.ControlAsync("backup run nas", 0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Half_dead_packs_are_abandoned_and_a_compacting_run_leaves_no_dead_content(bool compacts)
    {
        await using BackedUpStore store = await StartAsync();
        await store.PutAsync(Keys);
        await store.RunAsync();
        string[] deleted = [Keys[0], .. Keys[4..7]];
        await Task.WhenAll(deleted.Select(key => store.S3.DeleteObjectAsync(Bucket, key)));
        await (compacts ? Task.CompletedTask : store.RunAsync());

        KeptRun run = (await store.RunAsync(compacts)).Run;

        await store.ShouldHoldAsync(run, Keys.Except(deleted));
        BackupManifest manifest = await store.ReadManifestAsync(run.Id);
        var ofPages = manifest.Pages.SelectMany(page => page.Extents).Select(extent => extent.Pack);
        manifest.Packs.ExceptBy(ofPages, pack => pack.Name).Sum(pack => pack.PlainBytes - pack.LiveBytes)
            .ShouldBe(compacts ? 0 : PackBytes / 4);
    }

    [Fact]
    public async Task A_store_that_was_rolled_back_stops_until_it_takes_the_target_over()
    {
        await using BackedUpStore store = await StartAsync();
        await store.PutAsync(Keys);
        await store.RunAsync();

        // The earlier state has taken the same run number, as a clone whose run failed would have.
        BackupState earlier = await store.StateAsync() with { LastRun = 2 };
        KeptRun later = (await store.RunAsync()).Run;
        await store.Runner.Catalog.SettingOf("nas").ChangeAsync(_ => earlier, default);

        (await store.ControlAsync("backup run nas", 1)).ShouldContain("--take-over");
        (await store.ControlAsync("status", 1)).ShouldContain("never began");
        await store.AddAgainAsync("--every 0s", 1);
        await store.AddAgainAsync("--every 0s --take-over", 0);

        List<BlobId> read = Watch(store);
        (await store.RunAsync()).Run.Run.ShouldBeGreaterThan(later.Run);
        read.ShouldBeEmpty();
        await store.ShouldHoldAsync(later, Keys);
    }

    private static List<BlobId> Watch(BackedUpStore store)
    {
        List<BlobId> read = [];
        store.BeforeTarget = (_, _) => Task.CompletedTask;
        store.BeforeRead = blob =>
        {
            read.Add(blob);
            return Task.FromResult(RouterError.None);
        };
        return read;
    }

    private static void Damage(string file)
    {
        byte[] bytes = File.ReadAllBytes(file);
        bytes[^20] ^= 1;
        File.WriteAllBytes(file, bytes);
    }

    private static async Task<BlobId> BlobOfAsync(BackedUpStore store, string key)
    {
        ShardedMetadataStore metadata = store.Runner.Services.Metadata;
        BucketRecord bucket = (await metadata.FindBucketAsync(Bucket, default))!;
        var name = new ObjectKey(System.Text.Encoding.UTF8.GetBytes(key));
        return (await metadata.FindObjectAsync(bucket, name, default)).Version!.Blob.Id;
    }

    /// <summary>Every manifest at the target restores, and the newest committed run is among them.</summary>
    private static async Task ShouldAllBeWholeAsync(
        BackedUpStore store, BackupState state, Dictionary<long, string[]> expected)
    {
        IReadOnlyList<string> ids = await store.OpenAsync(repository => repository.ListIdsAsync(default));
        state.Kept.TakeLast(1).ShouldAllBe(run => ids.Contains(run.Id));
        foreach (string id in ids)
        {
            await store.ShouldHoldAsync(new KeptRun(id, default, 0, 0), expected[BackupNames.RunOf(id)]);
        }
    }
}
