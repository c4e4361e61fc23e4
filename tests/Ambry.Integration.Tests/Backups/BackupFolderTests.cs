using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Ambry.Backup;
using Ambry.Backup.Format;
using Ambry.Backup.Format.Age;
using Ambry.Backup.Targets;
using Ambry.Backup.Upkeep;
using Ambry.Disks;
using Ambry.Gateway.Encryption;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata;
using Ambry.Testing;
using Ambry.Tests.Backup;
using static Ambry.Tests.Backup.BackupModel;

namespace Ambry.Integration.Tests.Backups;

/// <summary>Backups in a real folder, read by `ambry backup export` and by other programs.</summary>
public sealed class BackupFolderTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("ambry-backup-").FullName;
    private FolderTarget _target = null!;
    private BackupModel _model = null!;

    public async Task InitializeAsync()
    {
        _model = new BackupModel(_target = await OpenAsync("target", TargetUse.Create));

        // As PowerShell redirects the output of age-keygen.
        await File.WriteAllTextAsync($"{_root}/saved.key", $"# created\r\n{_model.Key.Identity}\r\n", Encoding.Unicode);
        await File.WriteAllTextAsync($"{_root}/backup.key", _model.Key.Identity);
    }

    public Task DisposeAsync()
    {
        _target.Dispose();
        Directory.Delete(_root, recursive: true);
        return Task.CompletedTask;
    }

    [SkippableFact]
    public async Task Age_reads_our_files_and_we_read_its_files_and_keys()
    {
        Skip.IfNot(File.Exists("/usr/bin/age"), "age is not installed.");
        await ShellAsync("age-keygen -o theirs.key && age-keygen -o other.key").ShouldExitAsync(0);
        BackupKey.TryParse(await File.ReadAllTextAsync($"{_root}/theirs.key"), out var theirs, out _).ShouldBeTrue();
        foreach (int size in new[] { 0, 1, 65_535, 65_536, 65_537, 131_072, 20_000_000 })
        {
            byte[] plain = _model.Put("any", size).Plain;
            await File.WriteAllBytesAsync($"{_root}/plain", plain);
            await File.WriteAllBytesAsync($"{_root}/ours", AgeFile.Encrypt(_model.Key, plain));

            await ShellAsync("age -d -i backup.key ours > opened && cmp opened plain").ShouldExitAsync(0);
            await ShellAsync("age -e -i other.key -i theirs.key plain > theirs").ShouldExitAsync(0);

            byte[] file = await File.ReadAllBytesAsync($"{_root}/theirs");
            AgeFile.Decrypt(theirs!, [.. file], "theirs").AsSpan().SequenceEqual(plain).ShouldBeTrue();
            int lastChunk = 16 + ((size - 1) % 65_536) + 1;
            Should.Throw<BackupException>(() => AgeFile.Decrypt(theirs!, file[..^lastChunk], "theirs"));
        }
    }

    [SkippableFact]
    public async Task The_manuals_recipe_gets_an_object_out_without_our_programs()
    {
        Skip.IfNot(File.Exists("/usr/bin/age") && File.Exists("/usr/bin/jq"), "age or jq is not installed.");
        string page = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "backup-targets.md"));
        string recipe = page.Split("```")[1]["sh".Length..].Replace("/mnt/nas/ambry", "target");
        for (int i = 0; i < 40; i++)
        {
            _model.Put(i < 20 ? $"2026/{i}" : i < 30 ? "2027/cat.jpg" : $"2028/{i}", 1000);
        }

        await _model.BackUpAsync();
        byte[] cat = _model.Put("2027/cat.jpg", 450_000).Plain;
        _model.Put("2026/3", 0, version => version with { Kind = VersionKind.DeleteMarker });
        await _model.BackUpAsync();
        _model.Put("2027/cat.jpg", 10);
        _model.Added = async writer => throw new TimeoutException($"{await writer.CheckpointAsync(default, default)}");
        await Should.ThrowAsync<TimeoutException>(() => _model.BackUpAsync());

        (await ShellAsync(recipe).ShouldExitAsync(0)).ShouldStartWith("object: OK\n");

        (await File.ReadAllBytesAsync($"{_root}/object")).ShouldBe(cat);
        await ShellAsync(recipe.Replace("2027/cat.jpg", "2026/3")).ShouldExitAsync(1);
    }

    [LinuxFact("sh")]
    public async Task An_export_has_every_current_object_and_nothing_outside_its_folder()
    {
        string[] safe = ["a b/ü.txt", "a-1", "a/b", "a/c/d", "dir/file", "empty", "_secrets/key-ring"];
        string[] odd =
        [
            "../../escaped", $"{_root}/absolute", "a", "a/c", "a//b", "./x", "x/..", "back\\slash", "new\nline",
            "nul\0", new('n', 256), "full/",
        ];
        _model.Put("a/b", 5);
        List<Item> items = [.. safe.Concat(odd).Select(key => _model.Put(key, key == "empty" ? 0 : 70_000))];
        items.Add(await _model.PutEncryptedAsync("sealed", 200_000, new Envelope(EncryptionKind.Kms, "known")));
        items.Add(_model.Put(KeyOf("x"), 9, null, ".."));
        _model.Put("hollow/", 0);
        _model.Put("deleted", 5);
        _model.Put("deleted", 0, version => version with { Kind = VersionKind.DeleteMarker });
        await _model.BackUpAsync();
        await ShellAsync("mkdir -p deep/out && chmod 770 deep/out").ShouldExitAsync(0);

        string output = await ExportAsync("--secrets").ShouldExitAsync(0);

        var escaped = (await File.ReadAllLinesAsync($"{_root}/deep/out/_escaped/keys.jsonl"))
            .Select(line => JsonElement.Parse(line))
            .ToDictionary(line => $"{line.GetProperty("key")}", line => $"{line.GetProperty("file")}");
        escaped.Keys.ShouldBe([.. odd, "x"], ignoreOrder: true);
        output.ShouldContain($"Keys that are no safe paths: {escaped.Count}.");
        foreach (Item item in items)
        {
            string path = $"{_root}/deep/out/{escaped.GetValueOrDefault($"{item.Key}", $"photos/{item.Key}")}";
            (await File.ReadAllBytesAsync(path)).ShouldBe(item.Plain);
            File.GetLastWriteTimeUtc(path).ShouldBe(item.Version.LastModified.UtcDateTime);
        }

        Directory.GetFiles($"{_root}/deep/out", "*", SearchOption.AllDirectories).Length.ShouldBe(items.Count + 3);
        Directory.GetFileSystemEntries($"{_root}/deep").Length.ShouldBe(1);
        Directory.GetFileSystemEntries(_root).Length.ShouldBe(4);
        (Directory.Exists($"{_root}/deep/out/empty"), Directory.Exists($"{_root}/deep/out/photos/hollow"))
            .ShouldBe((true, true));
        (await ShellAsync("cd deep/out/_secrets; stat -c %a *; cat *").ShouldExitAsync(0))
            .ShouldBe("600\n600\nthe ring\nroot-access\nroot-secret\n");
        (await ExportAsync().ShouldExitAsync(1)).ShouldContain("is not empty");
    }

    [LinuxFact("sh")]
    public async Task An_export_names_what_it_cannot_write_and_goes_on()
    {
        _model.Put("in/damaged", 200_000);
        await _model.PutEncryptedAsync("in/own", 10, new Envelope(EncryptionKind.Customer, ""));
        await _model.PutEncryptedAsync("in/vault", 10, new Envelope(EncryptionKind.Kms, "elsewhere"));
        byte[] whole = _model.Put("in/whole", 10).Plain;
        _model.Put("outside", 10);
        PackEntry pack = (await _model.BackUpAsync()).Packs.Single(one => one.PlainBytes == 200_000);
        _model.Moment += TimeSpan.FromDays(1);
        _model.Put("in/whole", 20);
        await _model.BackUpAsync();
        await ShellAsync($"truncate -s -1 target/packs/{pack.Name}").ShouldExitAsync(0);

        string output = await ExportAsync("photos/in/", "--at", "2027-01-04T12:00Z").ShouldExitAsync(1);

        output.ShouldContain($"photos/in/damaged: The backup's file packs/{pack.Name} is damaged");
        output.ShouldContain("photos/in/own: It is encrypted with its owner's key");
        output.ShouldContain("photos/in/vault: The backup lacks its master key elsewhere");
        string file = Directory.GetFiles($"{_root}/deep", "*", SearchOption.AllDirectories).ShouldHaveSingleItem();
        (await File.ReadAllBytesAsync(file)).ShouldBe(whole);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(1, "--at", "2027-01-06T00:00Z")]
    [InlineData(0, "--at", "2027-01-04T12:00Z")]
    public async Task An_export_of_the_run_before_a_damaged_one_succeeds_only_by_its_time(int exit, params string[] at)
    {
        byte[] earlier = _model.Put("a", 10).Plain;
        await _model.BackUpAsync();
        _model.Moment += TimeSpan.FromDays(1);
        _model.Put("a", 20);
        string newest = (await _model.BackUpAsync()).Backup.Id;
        await File.WriteAllTextAsync($"{_root}/target/{BackupNames.OfManifest(newest)}", "torn");

        string output = await ExportAsync(at).ShouldExitAsync(exit);

        output.Contains("--at 2027-01-04T12:00:00Z").ShouldBe(exit == 1);
        (await File.ReadAllBytesAsync($"{_root}/deep/out/photos/a")).ShouldBe(earlier);
    }

    [Fact]
    public async Task An_export_with_a_wrong_key_writes_nothing()
    {
        await _model.BackUpAsync();
        await File.WriteAllTextAsync($"{_root}/saved.key", BackupKey.Generate().Identity);

        (await ExportAsync().ShouldExitAsync(1)).ShouldContain("were written with another key");

        Directory.Exists($"{_root}/deep").ShouldBeFalse();
    }

    [LinuxFact("sh")]
    public async Task A_folder_that_is_unmounted_before_or_during_a_run_gets_no_file()
    {
        _model.Put("a", 10);
        string first = (await _model.BackUpAsync()).Backup.Id;
        _model.Put("b", 10);
        _model.Added = writer =>
            writer.Versions == 1 ? ShellAsync("mv target share && mkdir target") : Task.CompletedTask;

        (await FaultOfAsync(() => _model.BackUpAsync())).ShouldBe(BackupFault.NotFound);
        (await FaultOfAsync(() => _model.BackUpAsync())).ShouldBe(BackupFault.NotFound);
        (await FaultOfAsync(() => OpenAsync("absent", TargetUse.Write))).ShouldBe(BackupFault.NotFound);

        Directory.Delete($"{_root}/target");
        Directory.Exists($"{_root}/absent").ShouldBeFalse();
        using FolderTarget share = await OpenAsync("share", TargetUse.Read);
        await _model.ShouldRestoreAsync(first, share);
    }

    [Fact]
    public async Task Pruning_removes_the_folders_of_its_runs()
    {
        for (int run = 0; run < 3; run++)
        {
            _model.Items.Clear();
            _model.Put("a", 10);
            await _model.BackUpAsync();
        }

        await _model.Repository.PruneAsync(new PruneOptions(_model.Last!.Backup, new(1, 0, 0)), default);

        Directory.GetDirectories($"{_root}/target/packs").ShouldHaveSingleItem();
        await _model.ShouldRestoreAsync((await _model.Repository.ListIdsAsync(default)).Single());
    }

    private Task<FolderTarget> OpenAsync(string name, TargetUse use) =>
        FolderTarget.OpenAsync(SystemFiles.Instance, $"{_root}/{name}", use, 0, TimeProvider.System, default);

    private Task<(int Exit, string Output)> ExportAsync(params string[] words) => Programs.AmbryAsync(
        ["backup", "export", $"{_root}/target", "--key", $"@{_root}/saved.key", "--to", $"{_root}/deep/out", .. words]);

    private async Task<(int Exit, string Output)> ShellAsync(string script)
    {
        var start = new ProcessStartInfo("sh", ["-c", script]) { WorkingDirectory = _root };
        (int exit, string output, string error) = await ChildProcess.RunAsync(start);
        return (exit, output + error);
    }
}
