using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Backup.Restore;
using Ambry.Backup.Targets;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Backups;

/// <summary>A store restores buckets and prefixes from its own backup.</summary>
public sealed class PartialRestoreTests(RestoreKit kit) : IClassFixture<RestoreKit>
{
    private RestoreStore Store => kit.Old;

    [Fact]
    public async Task A_prefix_fills_keys_without_a_version_and_fails_for_a_key_that_has_another()
    {
        await Store.CreateAsync("mixed");
        foreach (string key in new[] { "a/gone", "a/changed", "a/same", "b/gone" })
        {
            await Store.PutAsync("mixed", key, key);
        }

        await kit.BackUpAsync();
        await Store.S3.DeleteObjectAsync("mixed", "a/gone");
        await Store.S3.DeleteObjectAsync("mixed", "b/gone");
        await Store.PutAsync("mixed", "a/changed", "later");

        (await Store.RestoreAsync(1, "nas", "mixed/a/", "--dry-run")).ShouldContain("1 versions with 6 bytes would");
        (await Store.ReadAsync("mixed", "a/gone")).ShouldBe("NoSuchKey");
        string report = await Store.RestoreAsync(1, "nas", "mixed/a/");

        report.ShouldContain("problem: mixed/a/changed: it has another version here");
        report.ShouldContain("versions not restored 1, versions present 1, versions restored 1");
        (await Store.ReadAsync("mixed", "a/gone")).ShouldBe("a/gone");
        (await Store.ReadAsync("mixed", "a/changed")).ShouldBe("later");
        (await Store.ReadAsync("mixed", "b/gone")).ShouldBe("NoSuchKey");
        (await Store.RunAsync(0, "import", "status")).ShouldContain("no import is incomplete");
        await Store.RestoreAsync(0, "nas", "mixed/a/ch", "--to", "mixed-then");
        (await Store.ReadAsync("mixed-then", "a/changed")).ShouldBe("a/changed");
        (await Store.RestoreAsync(1, "nas", "mixed/c/")).ShouldContain("the backup has no key");
    }

    [Fact]
    public async Task A_time_chooses_the_backup_and_versions_return_with_their_ids_below_their_marker()
    {
        await Store.CreateAsync("history", isVersioned: true);
        string first = await Store.PutAsync("history", "a", "first");
        string marker = (await Store.S3.DeleteObjectAsync("history", "a")).VersionId;
        await kit.BackUpAsync();
        await Store.S3.DeleteObjectAsync("history", "a", first);
        await Store.S3.DeleteObjectAsync("history", "a", marker);

        (await Store.RestoreAsync(1, "nas", "history", "--at", "2001-01-01")).ShouldContain("no finished backup up to");
        await Store.RestoreAsync(0, "nas", "history", "--at", "2999-01-01");

        (await Store.ReadAsync("history", "a")).ShouldBe("NoSuchKey");
        (await Store.ReadAsync("history", "a", first)).ShouldBe("first");
        await Store.S3.DeleteObjectAsync("history", "a", marker);
        (await Store.ReadAsync("history", "a")).ShouldBe("first");
    }

    [Fact]
    public async Task A_lifecycle_rule_leaves_a_restored_marker_whose_older_versions_are_still_to_come()
    {
        await Store.CreateAsync("swept", isVersioned: true);
        string hidden = await Store.PutAsync("swept", "a", "withdrawn");
        string marker = (await Store.S3.DeleteObjectAsync("swept", "a")).VersionId;
        await kit.BackUpAsync();
        await Store.S3.DeleteObjectAsync("swept", "a", hidden);
        await Store.S3.DeleteObjectAsync("swept", "a", marker);
        await Store.S3.DeleteObjectAsync("swept", "lone");
        string pack = await kit.FindPackAsync("swept", "a");
        var node = ((InProcessServer)Store.Server).Node;
        Task? sweep = null;
        var restores = new BackupRestores(node.Imports!, node.Targets!, node.Seal, async (_, _) =>
            BackedUpStore.Hook.Around(await kit.OpenAsync(), (method, given, call) =>
                method.Name == nameof(IBackupTarget.ReadAsync) && pack.Equals(given[0]) ? DelayAsync(call) : call()));
        var order = new RestoreOrder(new(new(kit.Folder), kit.Key.Identity), new("", "swept"), At: null);

        var import = await new RestoreStart(restores).BeginAsync(order, default);
        await restores.RunAsync(import, new Drill(restores, _ => { }), RestoreStart.FirstPosition(false), default);

        (await Store.ReadAsync("swept", "a")).ShouldBe("NoSuchKey");
        (await Store.ReadAsync("swept", "a", hidden)).ShouldBe("withdrawn");

        async Task<int> DelayAsync(Func<object?> read)
        {
            await (sweep ??= SweepAsync());
            return await (Task<int>)read()!;
        }

        async Task SweepAsync()
        {
            await Poll.UntilAsync(() => HasVersionAsync("a"), Poll.Limit, "the marker is restored");
            LifecycleRule rule = new() { Status = "Enabled", Filter = new() };
            rule.Expiration = new() { ExpiredObjectDeleteMarker = true };
            await Store.S3.PutLifecycleConfigurationAsync("swept", new() { Rules = [rule] });
            await Poll.UntilAsync(async () => !await HasVersionAsync("lone"), Poll.Limit, "the rule has run");
        }

        async Task<bool> HasVersionAsync(string key) =>
            (await Store.S3.ListVersionsAsync("swept", key)).Versions is [_, ..];
    }

    [Fact]
    public async Task A_bucket_that_became_public_gets_nothing_and_neither_does_another_public_one()
    {
        await Store.CreateAsync("opened");
        await Store.PutAsync("opened", "secret", "secret");
        await Store.CreateAsync("opened-too");
        await kit.BackUpAsync();
        await Store.S3.DeleteObjectAsync("opened", "secret");
        await Store.PublishAsync("opened");
        await Store.PublishAsync("opened-too");

        (await Store.RestoreAsync(1, "nas", "opened")).ShouldContain("had another policy at the backup");
        (await Store.RestoreAsync(1, "nas", "opened", "--to", "opened-too")).ShouldContain("others may read it");

        (await Store.ReadAsync("opened", "secret")).ShouldBe("NoSuchKey");
        (await Store.ReadAsync("opened-too", "secret")).ShouldBe("NoSuchKey");
    }

    [Fact]
    public async Task An_acl_that_a_block_had_silenced_is_not_restored_once_the_block_is_gone()
    {
        await Store.S3.PutBucketAsync(new PutBucketRequest { BucketName = "acls", ObjectOwnership = "ObjectWriter" });
        await Store.PutAsync("acls", "a", "secret", put => put.CannedACL = S3CannedACL.PublicRead);
        await Store.S3.PutPublicAccessBlockAsync(
            new() { BucketName = "acls", PublicAccessBlockConfiguration = new() { IgnorePublicAcls = true } });
        await kit.BackUpAsync();
        await Store.S3.DeleteObjectAsync("acls", "a");
        await Store.S3.DeletePublicAccessBlockAsync(new() { BucketName = "acls" });

        (await Store.RestoreAsync(1, "nas", "acls")).ShouldContain("blocked more public access at the backup");
        await Store.RestoreAsync(0, "nas", "acls", "--to", "acls-then");

        await Store.S3.DeleteBucketPolicyAsync("acls-then");
        await Store.S3.PutBucketOwnershipControlsAsync(new()
        {
            BucketName = "acls-then",
            OwnershipControls = new() { Rules = [new() { ObjectOwnership = "ObjectWriter" }] },
        });
        (await Store.ReadAsStrangerAsync("acls-then", "a")).ShouldBe("AccessDenied");
    }

    [Fact]
    public async Task A_new_bucket_refuses_a_user_whom_the_former_one_had_denied()
    {
        string file = Path.Join(Store.Server.DataFolder, "access.yaml");
        await File.WriteAllTextAsync($"{file}.secret", "the-secret-of-the-clerk");
        await File.WriteAllTextAsync(file, """
            policies:
              all-but-wages:
                document:
                  Version: 2012-10-17
                  Statement:
                    - {Effect: Allow, Action: "s3:*", Resource: "*"}
                    - {Effect: Deny, Action: "s3:*", Resource: "arn:aws:s3:::wages/*"}
            users:
              clerk: {policies: [all-but-wages], keys: [{accessKey: clerk, secretKeyFile: access.yaml.secret}]}
            """);
        await Store.RunAsync(0, "access", "apply", file);
        using AmazonS3Client clerk = Store.Connect(new BasicAWSCredentials("clerk", "the-secret-of-the-clerk"));
        await Store.CreateAsync("wages");
        await Store.PutAsync("wages", "a", "secret");
        await kit.BackUpAsync();

        await Store.RestoreAsync(0, "nas", "wages", "--to", "wages-then");

        (await Store.ReadAsync("wages-then", "a", caller: clerk)).ShouldBe("AccessDenied");
        (await Store.ReadAsync("wages-then", "a")).ShouldBe("secret");
        await Store.S3.DeleteBucketPolicyAsync("wages-then");
        (await Store.ReadAsync("wages-then", "a", caller: clerk)).ShouldBe("secret");
    }

    [Fact]
    public async Task A_deleted_bucket_returns_with_its_policy_and_with_its_lifecycle_rules_disabled()
    {
        await Store.CreateAsync("site");
        await Store.PutAsync("site", "a", "page");
        await Store.PublishAsync("site");
        LifecycleRule rule = new() { Id = "old", Status = "Enabled", Filter = new(), Expiration = new() { Days = 1 } };
        await Store.S3.PutLifecycleConfigurationAsync("site", new() { Rules = [rule] });
        await kit.BackUpAsync();
        await Store.S3.DeleteObjectAsync("site", "a");
        await Store.S3.DeleteBucketAsync("site");

        (await Store.RestoreAsync(1, "nas", "site", "--to", "site")).ShouldContain("--to takes another name");
        (await Store.RestoreAsync(0, "nas", "site")).ShouldContain("left lifecycle rule 'old'");

        (await Store.ReadAsStrangerAsync("site", "a")).ShouldBe("page");
        (await Store.S3.GetLifecycleConfigurationAsync("site")).Configuration.Rules.Single().Status
            .ShouldBe(LifecycleRuleStatus.Disabled);
    }

    [Fact]
    public async Task Another_store_adds_a_master_key_only_when_asked_and_trusts_no_account_of_the_same_name()
    {
        await Store.RunAsync(0, "user", "add", "--id", "ann", "--name", "ann");
        await Store.CreateAsync("sealed");
        await Store.PutAsync("sealed", "a", "secret", put => put.ServerSideEncryptionMethod = "AES256");
        await Store.PublishAsync("sealed");
        await kit.BackUpAsync();
        RestoreStore other = await kit.StartAsync();
        await other.RunAsync(0, "user", "add", "--id", "ann", "--name", "ann");

        (await other.RestoreAsync(1, [.. kit.From, "sealed"])).ShouldContain("add --with-keys");
        (await other.ReadAsync("sealed", "a")).ShouldBe("NoSuchKey");
        await other.RestoreAsync(0, [.. kit.From, "sealed", "--with-keys"]);

        (await other.ReadAsync("sealed", "a")).ShouldBe("secret");
        (await other.ReadAsStrangerAsync("sealed", "a")).ShouldBe("AccessDenied");
        (await other.RestoreAsync(1, [.. kit.From, "--all"])).ShouldContain("--all needs a new store");
    }

    [Fact]
    public async Task A_disabled_master_key_joins_no_enabled_key_of_its_name()
    {
        await Store.RunAsync(0, "kms", "create", "wages");
        await Store.CreateAsync("wages");
        await Store.PutAsync("wages", "a", "secret", put =>
            (put.ServerSideEncryptionMethod, put.ServerSideEncryptionKeyManagementServiceKeyId) = ("aws:kms", "wages"));
        await Store.RunAsync(0, "kms", "disable", "wages");
        await kit.BackUpAsync();
        RestoreStore other = await kit.StartAsync();
        await other.RunAsync(0, "kms", "create", "wages");

        (await other.RestoreAsync(1, [.. kit.From, "wages", "--with-keys"])).ShouldContain("disabled at the backup");

        (await other.ReadAsync("wages", "a")).ShouldBe("NoSuchKey");
        await other.RunAsync(0, "kms", "disable", "wages");
        await other.RestoreAsync(0, [.. kit.From, "wages", "--with-keys"]);
        (await other.ReadAsync("wages", "a")).ShouldContain("Disabled");
    }

    [Fact]
    public async Task A_version_whose_content_is_lost_here_does_not_count_as_present()
    {
        await Store.CreateAsync("hollow");
        await Store.PutAsync("hollow", "a", "content", put => put.ServerSideEncryptionMethod = "AES256");
        await Store.PutAsync("hollow", "empty", "");
        await kit.BackUpAsync();
        var node = ((InProcessServer)Store.Server).Node.FullBackups!.Runner.Services;
        var bucket = await node.Metadata.FindBucketAsync("hollow", default);
        var lost = (await node.Metadata.FindObjectAsync(bucket!, new("a"u8.ToArray()), default)).Version!;
        await node.Router.DeleteAsync(lost.Blob.Id, Router.DeleteScope.Unused, default);

        string report = await Store.RestoreAsync(1, "nas", "hollow");

        report.ShouldContain("hollow/a: its content cannot be read here");
        report.ShouldContain("versions not restored 1, versions present 1");
        await Store.RestoreAsync(0, "nas", "hollow", "--to", "hollow-then");
        (await Store.ReadAsync("hollow-then", "a")).ShouldBe("content");
    }
}
