using Ambry.Access;
using Ambry.Backup.Format;
using Ambry.Backup.Restore;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Backups;

/// <summary>Faults in whole restores. `compat-tests/run --suite backup` compares restored stores.</summary>
public sealed class WholeRestoreTests : IAsyncLifetime
{
    private readonly RestoreKit _kit = new();

    public Task InitializeAsync() => _kit.InitializeAsync();

    public Task DisposeAsync() => _kit.DisposeAsync();

    [Fact]
    public async Task A_backup_without_a_version_of_the_default_key_fails_the_drill_and_the_restore()
    {
        await _kit.Old.CreateAsync("sealed");
        await _kit.Old.PutAsync("sealed", "a", "secret", put => put.ServerSideEncryptionMethod = "AES256");
        await _kit.BackUpAsync();
        (await DrillAsync(0)).ShouldContain("Read 1 of 1 versions");
        await _kit.ForgeAsync(
            state => state with { Settings = state.Settings.Where(one => one.Key != "kms/aws/s3").ToDictionary() });
        RestoreStore store = await _kit.StartAsync();

        (await DrillAsync(1)).ShouldContain("problem: sealed/a");
        (await store.RestoreAsync(1, [.. _kit.From, "--all"])).ShouldContain("sealed/a: neither the backup nor this");
        await store.RestoreAsync(1, [.. _kit.From, "--all"]);
        await store.RunAsync(1, "import", "finish", "restore");
        (await store.RunAsync(0, "import", "finish", "restore", "--force")).ShouldContain("given up");
    }

    [Fact]
    public async Task Damage_costs_only_its_own_keys_and_uncovers_no_older_version()
    {
        await _kit.Old.CreateAsync("docs", isVersioned: true);
        await _kit.Old.PutAsync("docs", "a", "unredacted");
        await _kit.Old.PutAsync("docs", "b", "intact");
        await _kit.Old.CreateAsync("other");
        await _kit.Old.PutAsync("other", "a", "intact");
        await _kit.BackUpAsync();
        await _kit.Old.PutAsync("docs", "a", new string('r', 300_000));
        await _kit.BackUpAsync();
        await _kit.DamageAsync("docs", "a");
        RestoreStore store = await _kit.StartAsync();

        string report = await store.RestoreAsync(1, [.. _kit.From, "--all"]);

        report.ShouldContain("problem: docs/a (version");
        report.ShouldContain("versions not restored 2, versions restored 2");
        (await store.ReadAsync("docs", "a")).ShouldBe("NoSuchKey");
        (await store.ReadAsync("docs", "b")).ShouldBe("intact");
        await DrillAsync(1);
        await _kit.DamageAsync("docs", "a", inPage: true);
        (await store.RestoreAsync(1, [.. _kit.From, "--all"])).ShouldContain("3 versions of these keys are lost");
    }

    [Fact]
    public async Task A_second_run_revives_no_revoked_key_and_a_wrong_key_or_a_damaged_manifest_starts_nothing()
    {
        await _kit.Old.RunAsync(0, "user", "add", "--id", "ann", "--name", "ann", "--access-key", "ann-key",
            "--secret-key", "the-secret-of-ann");
        await _kit.BackUpAsync();
        await _kit.BackUpAsync();
        string newest = Directory.GetFiles(Path.Join(_kit.Folder, "manifests")).Max(StringComparer.Ordinal)!;
        await File.WriteAllTextAsync(newest.Replace("0000000002-", "0000000003-", StringComparison.Ordinal), "torn");
        RestoreStore store = await _kit.StartAsync();

        (await store.RestoreAsync(1, _kit.Folder, "--all", "--key", BackupKey.Generate().Identity))
            .ShouldContain("another key");
        string refusal = await store.RestoreAsync(1, [.. _kit.From, "--all"]);
        refusal.ShouldContain("takes the backup before it");
        await store.RestoreAsync(0, [.. _kit.From, "--all", "--at", refusal.Split("--at ")[1].Split(' ')[0]]);
        await store.RunAsync(0, "credential", "delete", "ann-key");
        await store.RestoreAsync(0, [.. _kit.From, "--all"]);

        (await store.RunAsync(0, "credential", "list")).ShouldNotContain("ann-key");
        await store.RunAsync(0, "import", "finish", "restore");
    }

    [Fact]
    public async Task A_weaker_block_of_the_new_store_publishes_nothing_that_the_former_block_had_hidden()
    {
        await _kit.Old.S3.PutBucketAsync(
            new Amazon.S3.Model.PutBucketRequest { BucketName = "acls", ObjectOwnership = "ObjectWriter" });
        await _kit.Old.PutAsync("acls", "a", "secret", put => put.CannedACL = Amazon.S3.S3CannedACL.PublicRead);
        await BlockAsync(_kit.Old, PublicAccessBlock.IgnorePublicAcls);
        await _kit.BackUpAsync();
        RestoreStore store = await _kit.StartAsync();
        await BlockAsync(store, PublicAccessBlock.BlockPublicPolicy);

        await store.RestoreAsync(0, [.. _kit.From, "--all"]);

        (await store.ReadAsStrangerAsync("acls", "a")).ShouldBe("AccessDenied");
        await Should.ThrowAsync<Amazon.S3.AmazonS3Exception>(() => store.PublishAsync("acls"));

        static async Task BlockAsync(RestoreStore at, PublicAccessBlock block)
        {
            var imports = ((InProcessServer)at.Server).Node.Imports!;
            await imports.Store.SetAccountSettingAsync(
                imports.Options.OwnerId, Objects.BucketSettingNames.PublicAccessBlock, (byte[])[(byte)block], default);
        }
    }

    [Fact]
    public async Task A_disabled_master_key_stays_disabled_although_the_new_store_has_one_of_its_name()
    {
        await _kit.Old.RunAsync(0, "kms", "create", "wages");
        await _kit.Old.CreateAsync("sealed");
        await _kit.Old.PutAsync("sealed", "a", "secret", put =>
            (put.ServerSideEncryptionMethod, put.ServerSideEncryptionKeyManagementServiceKeyId) = ("aws:kms", "wages"));
        await _kit.Old.RunAsync(0, "kms", "disable", "wages");
        await _kit.BackUpAsync();
        RestoreStore store = await _kit.StartAsync();
        await store.RunAsync(0, "kms", "create", "wages");

        await store.RestoreAsync(0, [.. _kit.From, "--all"]);

        (await store.ReadAsync("sealed", "a")).ShouldContain("Disabled");
        await store.RunAsync(0, "kms", "enable", "wages");
        (await store.ReadAsync("sealed", "a")).ShouldBe("secret");
    }

    [Fact]
    public async Task A_store_whose_restore_is_not_finished_needs_attention_and_has_no_good_backup()
    {
        await _kit.Old.CreateAsync("docs");
        await _kit.BackUpAsync();
        RestoreStore store = await _kit.StartAsync();
        await store.RestoreAsync(0, [.. _kit.From, "--all"]);
        await store.RunAsync(
            0, "backup", "add", "new", $"{_kit.Folder}-2", "--key", _kit.Key.Identity, "--every", "0s");

        (await store.RunAsync(1, "backup", "run", "new")).ShouldContain("docs: its restore is not finished");
        (await store.RunAsync(1, "status")).ShouldContain("ambryctl import finish restore");
        await store.RunAsync(0, "import", "finish", "restore");
        await store.RunAsync(0, "backup", "run", "new");
    }

    [Fact]
    public async Task A_later_import_neither_replaces_nor_removes_nor_publishes_what_clients_had_written()
    {
        RestoreStore source = await _kit.StartAsync();
        await source.CreateAsync("moved");
        await source.PutAsync("moved", "changed", "outdated");
        await source.PutAsync("moved", "same", "same");
        string[] import =
        [
            "import", "start", "--from", source.Server.Endpoint, "--name", "old", "--wait",
            "--access-key", TestServer.AccessKey, "--secret-key", TestServer.SecretKey,
        ];
        await _kit.Old.RunAsync(0, import);
        await _kit.Old.PutAsync("moved", "changed", "newer");
        await _kit.Old.PutAsync("moved", "own", "own");
        await _kit.BackUpAsync();
        RestoreStore store = await _kit.StartAsync();
        await store.RestoreAsync(0, [.. _kit.From, "--all"]);
        await store.RunAsync(0, "import", "finish", "restore");
        await source.PutAsync("moved", "late", "late");
        await source.PublishAsync("moved");

        string report = await store.RunAsync(1, [.. import, "--remove", "--restore", "--fallback"]);

        report.ShouldContain("an object of another source has this key here, and stays");
        (await store.ReadAsync("moved", "changed")).ShouldBe("newer");
        (await store.ReadAsStrangerAsync("moved", "own")).ShouldBe("AccessDenied");
        (await store.S3.ListObjectsV2Async(new() { BucketName = "moved" })).S3Objects
            .Select(one => $"{one.Key} {one.Size}").ShouldBe(["changed 5", "late 4", "own 3", "same 4"]);
        (await store.S3.ListVersionsAsync("moved", "changed")).Versions.Single().Size.ShouldBe(5);

        // The former store still has the receipt of the version that its client replaced.
        await _kit.Old.S3.DeleteObjectAsync("moved", "changed");
        await _kit.Old.RestoreAsync(0, "nas", "moved");
        await source.PutAsync("moved", "same", "followed");
        await _kit.Old.RunAsync(1, import);
        (await _kit.Old.ReadAsync("moved", "changed")).ShouldBe("newer");
        (await _kit.Old.ReadAsync("moved", "same")).ShouldBe("followed");
    }

    [Fact]
    public async Task A_drill_notices_damage_in_a_version_that_is_too_large_for_its_store()
    {
        await _kit.Old.CreateAsync("dumps");
        await _kit.Old.PutAsync("dumps", "a", new string('d', 20_000));
        await _kit.BackUpAsync();
        await _kit.DamageAsync("dumps", "a");
        var scratch = (InProcessServer)(await _kit.StartAsync()).Server;
        List<string> lines = [];
        var drill = new Drill((BackupRestores)scratch.Node.Imports!.Restores, line => lines.Add($"{line}"))
        {
            SampleBytesMax = 1000,
        };

        await drill.RunAsync(new BackupAccess(new(_kit.Folder), _kit.Key.Identity), at: null, default);

        lines.ShouldContain(line => line.StartsWith("problem: dumps/a (version", StringComparison.Ordinal));
    }

    private Task<string> DrillAsync(int exit) =>
        Programs.AmbryAsync(["backup", "drill", .. _kit.From]).ShouldExitAsync(exit);
}
