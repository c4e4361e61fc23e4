using Amazon.S3.Model;
using Ambry.Backup.Runs;
using Ambry.Integration.Tests.Support;
using static Ambry.Integration.Tests.Backups.BackedUpStore;

namespace Ambry.Integration.Tests.Backups;

/// <summary>A backup that is moved or taken over promises only what its target has.</summary>
public sealed class MovedBackupTests
{
    [Fact]
    public async Task The_first_run_after_a_move_locks_the_packs_that_were_copied_without_their_locks()
    {
        await using BackedUpStore store = await StartAsync();
        await using BackedUpStore vault = await StartAsync(locks: true);
        await store.ControlAsync(AddAt("old"), 0);
        foreach (string key in new[] { "first", "second" })
        {
            await store.PutAsync(key);
            await store.ControlAsync("backup run s3", 0);
        }

        foreach (S3Object file in await ListAsync("old/"))
        {
            await vault.S3.CopyObjectAsync(Bucket, file.Key, Bucket, $"new{file.Key[3..]}");
        }

        await store.ControlAsync(AddAt("new"), 0);
        await store.ControlAsync("backup run s3", 0);

        List<S3Object> packs = await ListAsync("new/packs/");
        packs.Count.ShouldBeGreaterThanOrEqualTo(3);
        foreach (S3Object pack in packs)
        {
            (await vault.S3.GetObjectMetadataAsync(Bucket, pack.Key)).ObjectLockRetainUntilDate.ShouldNotBeNull();
        }

        string AddAt(string prefix) =>
            $"backup add s3 {vault.Server.Endpoint}/{Bucket}/{prefix} --key @{store.KeyFile} --every 0s --lock 1h "
            + $"--access-key {TestServer.AccessKey} --secret-key {TestServer.SecretKey}";

        async Task<List<S3Object>> ListAsync(string prefix) =>
            (await vault.S3.ListObjectsV2Async(new() { BucketName = Bucket, Prefix = prefix })).S3Objects;
    }

    [Theory]
    [InlineData("")]
    [InlineData(" --take-over")]
    public async Task A_copy_of_the_target_that_lacks_a_pack_has_no_good_run(string flag)
    {
        await using BackedUpStore store = await StartAsync();
        await store.PutAsync("key");
        KeptRun run = (await store.RunAsync()).Run;
        Directory.CreateDirectory($"{store.Folder}/new/manifests");
        File.Copy($"{store.Folder}/ambry-backup", $"{store.Folder}/new/ambry-backup");
        File.Copy($"{store.Folder}/manifests/{run.Id}", $"{store.Folder}/new/manifests/{run.Id}");

        await store.ControlAsync($"backup add nas {store.Folder}/new --key @{store.KeyFile} --every 0s{flag}", 0);

        (await store.StateAsync()).Kept.ShouldHaveSingleItem().Result.ShouldBe(RunResult.Damaged);
    }

    [Fact]
    public async Task A_take_over_remembers_the_damage_that_a_check_has_found()
    {
        await using BackedUpStore store = await StartAsync();
        string[] keys = [.. Enumerable.Range(10, 40).Select(number => $"k{number}")];
        await store.PutAsync(keys);
        KeptRun first = (await store.RunAsync()).Run;
        string pack = (await store.ReadAsync(first.Id))[0].Row.Content.Extents[0].Pack;
        byte[] bytes = await File.ReadAllBytesAsync($"{store.Folder}/packs/{pack}");
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync($"{store.Folder}/packs/{pack}", bytes);
        await store.ControlAsync("backup verify nas", 1);

        await store.AddAgainAsync("--every 0s --take-over", 0);

        (await store.StateAsync()).NewestGood.ShouldBeNull();
        await store.ShouldHoldAsync((await store.RunAsync()).Run, keys);
    }

    [Fact]
    public async Task A_take_over_writes_into_no_empty_mount_point_and_says_what_it_has_found()
    {
        await using BackedUpStore store = await StartAsync();
        (await store.AddAgainAsync("--every 0s --take-over", 0)).ShouldContain("no run to take over");
        await store.RunAsync();
        Directory.Move(store.Folder, $"{store.Folder}-away");
        Directory.CreateDirectory(store.Folder);

        (await store.AddAgainAsync("--every 0s --take-over", 1)).ShouldContain("backup remove nas");

        Directory.Delete(store.Folder);
        Directory.Move($"{store.Folder}-away", store.Folder);
        await store.AddAgainAsync("--every 0s --take-over", 0);
        (await store.ControlAsync("backup list", 0)).ShouldContain("run 1 was taken over");
    }

    [Fact]
    public async Task The_advice_for_a_damaged_marker_works()
    {
        await using BackedUpStore store = await StartAsync();
        await store.RunAsync();
        await File.WriteAllTextAsync($"{store.Folder}/ambry-backup", "torn");

        (await store.ControlAsync("backup run nas", 1)).ShouldContain("with --take-over");
        File.Delete($"{store.Folder}/ambry-backup");
        await store.AddAgainAsync("--every 0s --take-over", 0);

        await store.ControlAsync("backup run nas", 0);
    }
}
