using Ambry.Backup;
using Ambry.Backup.Format;
using Ambry.Backup.Restore;
using Ambry.Backup.Targets;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Backups;

/// <summary>No command reports a success for a backup whose target has lost files.</summary>
public sealed class LostFileTests : IAsyncLifetime
{
    private readonly RestoreKit _kit = new();
    private string _pack = "";

    private RestoreStore Store => _kit.Old;

    public async Task InitializeAsync()
    {
        await _kit.InitializeAsync();
        await Store.CreateAsync("docs");
        await Store.PutAsync("docs", "a", "old");
        await _kit.BackUpAsync();
    }

    public Task DisposeAsync() => _kit.DisposeAsync();

    [Fact]
    public async Task An_older_run_does_not_silently_take_the_place_of_one_that_has_lost_its_manifest()
    {
        File.Delete(await BackUpNewContentAsync());
        await Store.S3.DeleteObjectAsync("docs", "a");

        string refusal = await Store.RestoreAsync(1, "nas", "docs");

        refusal.ShouldContain("has lost the run 2 of ");
        (await Store.RestoreAsync(1, "nas", "docs", "--at", "2999-01-01")).ShouldContain("has lost the run 2 of ");
        (await Store.ReadAsync("docs", "a")).ShouldBe("NoSuchKey");

        const string Warning = "files of the later run 2, but no manifest";
        (await DrillAsync(0)).ShouldContain(Warning);
        (await Store.RestoreAsync(0, [.. _kit.From, "docs", "--dry-run"])).ShouldContain(Warning);
        await Store.RestoreAsync(0, "nas", "docs", "--at", refusal.Split("--at ")[1].Split(' ')[0]);
        (await Store.ReadAsync("docs", "a")).ShouldBe("old");
    }

    [Fact]
    public async Task A_restore_by_path_does_not_pass_over_a_damaged_manifest_that_may_fit_its_time()
    {
        string manifest = await BackUpNewContentAsync();
        await File.WriteAllBytesAsync(manifest, (await File.ReadAllBytesAsync(manifest))[..^1]);
        string[] restore = [.. _kit.From, "docs", "--to", "then", "--at"];

        string refusal = await Store.RestoreAsync(1, [.. restore, "2999-01-01"]);

        refusal.ShouldContain(Path.GetFileName(manifest));
        await Store.RestoreAsync(0, [.. restore, refusal.Split("--at ")[1].Split(' ')[0]]);
        (await Store.ReadAsync("then", "a")).ShouldBe("old");
    }

    [Fact]
    public async Task The_advised_time_is_accepted_after_a_take_over_of_a_damaged_manifest()
    {
        string manifest = await BackUpNewContentAsync();
        await File.WriteAllBytesAsync(manifest, (await File.ReadAllBytesAsync(manifest))[..^1]);
        RestoreStore heir = await _kit.StartAsync();
        await heir.RunAsync(0, ["backup", "add", "nas", .. _kit.From, "--every", "0s", "--take-over", "--keep", "7d"]);

        string refusal = await heir.RestoreAsync(1, "nas", "docs", "--to", "then");

        await heir.RestoreAsync(0, "nas", "docs", "--to", "then", "--at", refusal.Split("--at ")[1].Split(' ')[0]);
        (await heir.ReadAsync("then", "a")).ShouldBe("old");
    }

    [Fact]
    public async Task A_damaged_manifest_of_a_take_over_keeps_no_time_before_an_earlier_run_from_a_restore()
    {
        await NextSecondAsync();
        string between = $"{TimeProvider.System.GetUtcNow().UtcDateTime:s}Z";
        await BackUpNewContentAsync();
        await _kit.ForgeAsync(state => state);
        string manifest = NewestManifest();
        await File.WriteAllBytesAsync(manifest, (await File.ReadAllBytesAsync(manifest))[..^1]);
        RestoreStore heir = await _kit.StartAsync();
        await heir.RunAsync(0, ["backup", "add", "nas", .. _kit.From, "--every", "0s", "--take-over", "--keep", "7d"]);

        await heir.RestoreAsync(0, "nas", "docs", "--to", "then", "--at", between);

        (await heir.ReadAsync("then", "a")).ShouldBe("old");
    }

    [Fact]
    public async Task A_target_that_is_unmounted_during_a_restore_is_not_marked_as_damaged()
    {
        bool isGone = false;

        Drill job = await RestoreThroughAsync((method, path) =>
            (isGone |= method == nameof(IBackupTarget.ReadAsync) && path == _pack) ? BackupFault.Missing : null);

        job.Problems.ShouldBePositive();
        (await ListAsync()).ShouldNotContain("lost or damaged");
    }

    [Fact]
    public async Task A_restore_records_a_lost_pack_although_the_manifests_cannot_be_listed()
    {
        bool isMet = false;

        Drill job = await RestoreThroughAsync((method, path) =>
        {
            bool isPack = method == nameof(IBackupTarget.ReadAsync) && path == _pack;
            isMet |= isPack;
            return isPack ? BackupFault.Missing : isMet && path == "manifests" ? BackupFault.Refused : null;
        });

        job.Problems.ShouldBePositive();
        (await ListAsync()).ShouldContain("has lost or damaged files of the run 1");
    }

    [Fact]
    public async Task An_older_manifest_that_cannot_be_read_stops_no_restore()
    {
        string older = BackupNames.OfManifest(Path.GetFileName(NewestManifest()));
        await BackUpNewContentAsync();

        Drill job = await RestoreThroughAsync((_, path) => path == older ? BackupFault.Refused : null);

        job.Problems.ShouldBe(0);
        (await Store.ReadAsync("then", "a")).ShouldBe("new");
    }

    [Fact]
    public async Task A_drill_and_a_dry_run_find_a_missing_pack_without_reading_it()
    {
        await Store.PutAsync("docs", "b", "later");
        await _kit.BackUpAsync();
        string pack = await _kit.FindPackAsync("docs", "a");
        File.Delete(Path.Join(_kit.Folder, pack));

        (await DrillAsync(1)).ShouldContain($"problem: the backup's file {pack} is missing");
        string plan = await Store.RestoreAsync(1, "nas", "docs", "--to", "then", "--dry-run");

        plan.ShouldContain("problem: then/a");
        plan.ShouldContain("1 versions with 5 bytes would be restored");
    }

    [Fact]
    public async Task The_next_run_replaces_a_pack_that_a_restore_has_found_damaged()
    {
        await Store.PutAsync("docs", "b", new string('b', 300_000));
        await _kit.BackUpAsync();
        await _kit.DamageAsync("docs", "b");

        await Store.RestoreAsync(1, "nas", "docs/b", "--to", "first");

        (await ListAsync()).ShouldContain("has lost or damaged files of the run 2");
        await _kit.BackUpAsync();
        await Store.RestoreAsync(0, "nas", "docs/b", "--to", "second");
    }

    [Fact]
    public async Task A_check_that_finds_the_target_empty_leaves_a_problem_until_one_succeeds()
    {
        await _kit.BackUpAsync();
        string away = _kit.Folder + "-away";
        Directory.Move(_kit.Folder, away);
        Directory.CreateDirectory(_kit.Folder);

        await Store.RunAsync(1, "backup", "verify", "nas");
        (await ListAsync()).ShouldContain("The backup nas has failed");
        await Store.RunAsync(1, "backup", "run", "nas");

        Directory.Delete(_kit.Folder);
        Directory.Move(away, _kit.Folder);
        await Store.RunAsync(0, "backup", "forget", "nas", "1", "--yes");
        await _kit.BackUpAsync();
        (await ListAsync()).ShouldContain("The backup nas has failed");
        (await ListAsync()).ShouldContain("failed at ");
        await Store.RunAsync(0, ["backup", "add", "nas", .. _kit.From, "--every", "0s", "--take-over", "--keep", "7d"]);
        (await ListAsync()).ShouldContain("The backup nas has failed its check");
        await Store.RunAsync(0, "backup", "verify", "nas");
        (await ListAsync()).ShouldNotContain("failed");
    }

    [Fact]
    public async Task A_file_of_another_run_that_cannot_be_opened_stops_no_restore()
    {
        string loop = Path.Join(_kit.Folder, "packs", "0000000001", new string('0', 32));
        File.CreateSymbolicLink(loop, loop);

        (await Store.RestoreAsync(0, "nas", "docs", "--to", "then")).ShouldContain("other runs were not checked");

        (await Store.ReadAsync("then", "a")).ShouldBe("old");
        (await DrillAsync(0)).ShouldContain("other runs were not checked");
        await Store.RestoreAsync(0, "nas", "docs", "--to", "planned", "--dry-run");

        string pack = await _kit.FindPackAsync("docs", "a");
        File.Delete(Path.Join(_kit.Folder, pack));
        (await DrillAsync(1)).ShouldContain($"problem: the backup's file {pack} is missing");
    }

    private static long Second() => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>A time names a run to the second.</summary>
    private static async Task NextSecondAsync()
    {
        long first = Second();
        await Poll.UntilAsync(() => Task.FromResult(Second() > first), TimeSpan.FromMinutes(1), "the next second");
    }

    /// <summary>Restores the bucket from a target whose calls fail as told, by their method and their path.</summary>
    private async Task<Drill> RestoreThroughAsync(Func<string, string, BackupFault?> faultOf)
    {
        _pack = await _kit.FindPackAsync("docs", "a");
        var node = ((InProcessServer)Store.Server).Node;
        var restores = new BackupRestores(node.Imports!, node.Targets!, node.Seal, async (_, _) =>
            BackedUpStore.Hook.Around(await _kit.OpenAsync(), (method, given, call) =>
                given is [string path, ..] && faultOf(method.Name, path) is { } fault
                    ? throw new BackupException(fault, $"{path} fails.")
                    : call()));
        restores.OwnBackups = node.FullBackups!.Runner.Catalog;
        var order = new RestoreOrder(new(new(_kit.Folder), _kit.Key.Identity), new("", "docs") { To = "then" }, null);
        var job = new Drill(restores, _ => { });
        var import = await new RestoreStart(restores).BeginAsync(order, default);
        await restores.RunAsync(import, job, RestoreStart.FirstPosition(false), default);
        return job;
    }

    /// <summary>Returns the file of the run's manifest.</summary>
    private async Task<string> BackUpNewContentAsync()
    {
        await NextSecondAsync();
        await Store.PutAsync("docs", "a", "new");
        await _kit.BackUpAsync();
        return NewestManifest();
    }

    private string NewestManifest() =>
        Directory.GetFiles(Path.Join(_kit.Folder, "manifests")).Max(StringComparer.Ordinal)!;

    private Task<string> ListAsync() => Store.RunAsync(0, "backup", "list");

    private Task<string> DrillAsync(int exit) =>
        Programs.AmbryAsync(["backup", "drill", .. _kit.From]).ShouldExitAsync(exit);
}
