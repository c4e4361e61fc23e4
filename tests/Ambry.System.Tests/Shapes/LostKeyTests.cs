using System.Diagnostics;
using System.Text;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Admin.Api;
using Ambry.Integration.Tests.Feed;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Shapes;

/// <summary>Losses that no start refuses. Downloads judge the list, after the status has it.</summary>
public sealed class LostKeyTests
{
    private static readonly int[] Sizes = [50, 50, 50, 60_000, 200_000];

    [Fact]
    public Task Uploads_that_only_replaced_disks_had_are_listed() => RefillAsync(Shape.DiskSet, disks: 6);

    [Fact]
    [Trait("Form", "Long")]
    public Task Uploads_that_only_replaced_disks_of_a_cluster_had_are_listed() => RefillAsync(Shape.Urls, disks: 2);

    [Fact]
    public async Task A_copy_whose_keys_are_ahead_of_its_content_fails_until_they_are_dropped_without_an_event()
    {
        await using EventReceiver hook = await EventReceiver.StartAsync();
        await using var store = new ShapedStore(Shape.OneDisk);
        string folder = store.Folders[0];
        await store.StartAsync();
        await store.PutAsync("before");
        await NotifyOfDeletionsAsync(store, hook);
        (await store.StatusAsync()).Verdict.ShouldBe(StatusSummary.Well);
        await CopyAsync($"{folder}/disk0", $"{folder}-disk0");
        await CopyAsync($"{folder}/fence", $"{folder}-fence");
        await store.PutAsync("meanwhile");
        await store.StopAsync();
        Directory.Delete($"{folder}/disk0", recursive: true);
        Directory.Move($"{folder}-disk0", $"{folder}/disk0");
        File.Move($"{folder}-fence", $"{folder}/fence", overwrite: true);

        await store.StartAsync();
        (await ShouldListTheUnreadableAsync(store)).ShouldBe(["meanwhile-300000", "meanwhile-4300000", "meanwhile-99"]);
        await store.ControlAsync("mapping", "lost", "drop").ShouldExitAsync(2);
        await store.ControlAsync("mapping", "lost", "drop", "--yes").ShouldExitAsync(0);

        await store.UntilStatusAsync(status => status.Verdict == StatusSummary.Well, "the store stays unwell");
        (await store.FindUnreadableAsync()).ShouldBeEmpty();
        using AmazonS3Client s3 = ShapedStore.Connect(store.Machines[0]);
        await store.PutAsync("meanwhile");
        await store.ShouldReadAllAsync();
        await s3.DeleteObjectAsync(ShapedStore.Bucket, "meanwhile-99");
        await hook.WaitAsync(one => one.Events.Any());
        hook.Events.ShouldHaveSingleItem().ShouldContain("meanwhile-99");
    }

    [Fact]
    public async Task A_backup_that_is_restored_over_older_content_has_its_hollow_keys_listed()
    {
        await using var store = new ShapedStore(Shape.OneDisk);
        string folder = store.Folders[0];
        await store.StartAsync();
        await store.PutAsync("before");
        await store.StopAsync();
        await CopyAsync(folder, $"{folder}-old");
        await store.StartAsync();
        await store.PutAsync("hollow");
        await store.ControlAsync("mapping", "backup", $"{folder}-backup").ShouldExitAsync(0);
        await store.StopAsync();
        Directory.Delete(folder, recursive: true);
        Directory.Delete($"{folder}-old/mapping", recursive: true);
        Directory.Move($"{folder}-old", folder);

        await Programs.AmbryAsync("restore", "--data", folder, "--file", $"{folder}-backup").ShouldExitAsync(0);
        await store.StartAsync();

        (await ShouldListTheUnreadableAsync(store)).Length.ShouldBe(3);
    }

    [Fact]
    public async Task Content_that_fails_its_checksum_is_lost_also_after_a_restart()
    {
        await using var store = new ShapedStore(Shape.OneDisk);
        await store.StartAsync();
        await store.PutAsync("sound");
        using AmazonS3Client s3 = ShapedStore.Connect(store.Machines[0]);
        const string Text = "The disk flips a bit of this sentence.";
        await s3.PutObjectAsync(new() { BucketName = ShapedStore.Bucket, Key = "rotten", ContentBody = Text });
        (string segment, int at) = Find(store, Text);

        // A log whose last record is damaged looks like an incomplete copy, and stops the start.
        int later = 0;
        do
        {
            await s3.PutObjectAsync(
                new() { BucketName = ShapedStore.Bucket, Key = "later", ContentBody = $"Record {++later} follows." });
        }
        while (Find(store, $"Record {later} follows.").Path != segment);

        await store.StatusAsync();
        using (var file = File.OpenHandle(segment, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            RandomAccess.Write(file, [(byte)(Text[0] ^ 1)], at);
        }

        (await store.FindUnreadableAsync()).ShouldBe(["rotten"]);

        (await ShouldListTheUnreadableAsync(store)).ShouldBe(["rotten"]);
        await store.StopAsync();
        await store.StartAsync();
        (await ShouldListTheUnreadableAsync(store)).ShouldBe(["rotten"]);
        (await store.ControlAsync("mapping", "lost").ShouldExitAsync(1)).ShouldContain("corrupt");

        await store.ControlAsync("mapping", "lost", "drop", "--yes").ShouldExitAsync(0);
        await store.UntilStatusAsync(now => now.Verdict == StatusSummary.Well, "the dropped key stays lost");
        await store.ControlAsync("undo", "restore", ShapedStore.Bucket).ShouldExitAsync(0);
        await store.UntilStatusAsync(now => now.Findings.Any(one => one.Kind == "keysLost"), "undo hides the loss");
    }

    private static (string Path, int At) Find(ShapedStore store, string text) =>
        Directory.GetFiles($"{store.Folders[0]}/disk0", "*.log", SearchOption.AllDirectories)
            .Select(path => (path, At: File.ReadAllBytes(path).AsSpan().IndexOf(Encoding.UTF8.GetBytes(text))))
            .Single(found => found.At >= 0);

    private static async Task CopyAsync(string from, string to) =>
        (await ChildProcess.RunAsync(new ProcessStartInfo("cp", ["-a", "--sparse=always", from, to]))).Exit.ShouldBe(0);

    private static async Task NotifyOfDeletionsAsync(ShapedStore store, EventReceiver hook)
    {
        await store.ControlAsync("target", "add", "hook", "webhook", $"endpoint={hook.Url}").ShouldExitAsync(0);
        using AmazonS3Client s3 = ShapedStore.Connect(store.Machines[0]);
        await s3.PutBucketNotificationAsync(new PutBucketNotificationRequest
        {
            BucketName = ShapedStore.Bucket,
            QueueConfigurations = [new() { Queue = "arn:minio:sqs::hook:webhook", Events = ["s3:ObjectRemoved:*"] }],
        });
    }

    /// <param name="mayBeWell">Whether the verdict may be well before the check has ended.</param>
    private static async Task<string[]> ShouldListTheUnreadableAsync(ShapedStore store, bool mayBeWell = true)
    {
        StatusSummary status = await store.UntilStatusAsync(
            now =>
            {
                (mayBeWell || now.Verdict != StatusSummary.Well).ShouldBeTrue();
                return now.Findings.Any(one => one.Kind == "keysLost")
                    && !now.Findings.Any(one => one.Kind is "keysUnchecked" or "keysUnavailable");
            },
            "no key is lost");
        status.Verdict.ShouldBe(StatusSummary.Failing);
        string[] listed = await store.ListLostAsync();
        listed.ShouldBe(await store.FindUnreadableAsync());
        return listed;
    }

    /// <summary>Uploads miss the last machine or disk. Then two other disks are replaced at once.</summary>
    private static async Task RefillAsync(Shape shape, int disks)
    {
        await using var store = new ShapedStore(shape, disks);
        await store.StartAsync();
        await store.PutAsync("before");
        await store.UntilWholeAsync();
        string[] replaced = shape == Shape.Urls ? [store.Folders[1], store.Folders[3]] : store.Folders[3..5];
        await store.Machines[^1].StopAsync();
        if (shape == Shape.DiskSet)
        {
            Directory.Move(store.Folders[^1], $"{store.Folders[^1]}-away");
            await store.StartAsync();
        }

        for (int i = 0; i < 60; i++)
        {
            await store.UntilAsync(() => store.TryPutAsync($"key{i}", Sizes[i % Sizes.Length]), "no upload is taken");
        }

        await store.StopAsync();
        Array.ForEach(replaced, ShapedStore.Empty);
        if (shape == Shape.DiskSet)
        {
            Directory.Move($"{store.Folders[^1]}-away", store.Folders[^1]);
        }

        await store.StartAsync();
        (await ShouldListTheUnreadableAsync(store, mayBeWell: false)).ShouldAllBe(key => key[0] == 'k');
    }
}
