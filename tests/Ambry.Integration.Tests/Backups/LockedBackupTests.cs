using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Backup.Format;
using Ambry.Backup.Runs;
using Ambry.Integration.Tests.Support;
using Ambry.Tests.Backup;
using static Ambry.Integration.Tests.Backups.BackedUpStore;

namespace Ambry.Integration.Tests.Backups;

/// <summary>A backup with a lock ends in a locked run, or says why not.</summary>
public sealed class LockedBackupTests
{
    [Fact]
    public async Task A_pack_that_an_interrupted_run_has_locked_in_a_copy_vouches_for_no_other()
    {
        using var target = new MemoryTarget();
        var model = new BackupModel(target);
        model.Options = run => run with { PackBytes = 1000, Lock = TimeSpan.FromDays(10) };
        model.Put("large", 5000);
        PackEntry first = (await model.BackUpAsync()).Packs[0];
        target.Locks.Clear();
        target.Now += TimeSpan.FromDays(1);
        target.Locks[$"packs/{first.Name}"] = target.Now.AddDays(17);

        BackupManifest next = await model.BackUpAsync();

        next.Packs.ShouldContain(pack => pack.Name == first.Name);
        next.Packs.ShouldAllBe(pack => target.Locks.GetValueOrDefault($"packs/{pack.Name}") >= next.Backup.LockedUntil);

        // The next run trusts these locks, and extends only the marker's.
        int extensions = target.Extensions;
        await model.BackUpAsync();
        target.Extensions.ShouldBe(extensions + 1);
    }

    [Fact]
    public async Task A_lock_that_is_added_during_a_run_brings_a_locked_run_at_once()
    {
        await using BackedUpStore store = await StartAsync();
        await using BackedUpStore vault = await StartAsync(locks: true);
        await store.ControlAsync(AddLine(store, vault, "0s"), 0);
        await store.PutAsync("key");
        string? answer = null;
        store.BeforeTarget = async (method, path) => answer ??= method == "WriteAsync" && path[0] == 'm'
            ? await store.ControlAsync(AddLine(store, vault, "1h"), 0)
            : null;

        KeptRun run = (await store.RunAsync()).Run;

        (await vault.S3.GetObjectMetadataAsync(Bucket, $"one/manifests/{run.Id}"))
            .ObjectLockRetainUntilDate.ShouldNotBeNull();
        answer!.ShouldContain("begins with the next run");
    }

    [Fact]
    public async Task A_locked_run_stays_due_after_it_has_failed()
    {
        await using BackedUpStore store = await StartAsync();
        await using BackedUpStore vault = await StartAsync(locks: true);
        await store.ControlAsync(AddLine(store, vault, "0s"), 0);
        string? answer = null;
        store.BeforeTarget = async (method, path) => answer = method != "WriteAsync" || path[0] != 'm' ? answer
            : answer is null ? await store.ControlAsync(AddLine(store, vault, "1h"), 0)
            : throw new IOException("The target is away.");

        await Should.ThrowAsync<IOException>(() => store.RunAsync());

        BackupState state = await store.StateAsync();
        (state with { Definition = state.Definition! with { Every = TimeSpan.FromDays(1) } })
            .IsDue(state.AttemptedAt.AddHours(2)).ShouldBeTrue();
    }

    [Fact]
    public async Task A_governance_retention_that_prevents_the_lock_is_named()
    {
        await using BackedUpStore store = await StartAsync();
        await using BackedUpStore vault = await StartAsync(locks: true);
        var rule = new ObjectLockRule
        {
            DefaultRetention = new() { Mode = ObjectLockRetentionMode.Governance, Days = 30 },
        };
        await vault.S3.PutObjectLockConfigurationAsync(new()
        {
            BucketName = Bucket,
            ObjectLockConfiguration = new() { ObjectLockEnabled = ObjectLockEnabled.Enabled, Rule = rule },
        });
        await store.ControlAsync(AddLine(store, vault, "1d"), 0);

        (await store.ControlAsync("backup run nas", 1)).ShouldContain("without a default retention");

        await store.ControlAsync(AddLine(store, vault, "0s"), 0);
        await store.ControlAsync("backup run nas", 0);
    }

    private static string AddLine(BackedUpStore store, BackedUpStore vault, string span) =>
        $"backup add nas {vault.Server.Endpoint}/{Bucket}/one --key @{store.KeyFile} --every 0s --lock {span} "
        + $"--access-key {TestServer.AccessKey} --secret-key {TestServer.SecretKey}";
}
