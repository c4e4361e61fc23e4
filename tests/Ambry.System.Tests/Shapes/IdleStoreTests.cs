using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Faults.Disks;
using Ambry.Integration.Tests.Feed;
using Ambry.Integration.Tests.Support;
using Ambry.Testing.Metadata;

namespace Ambry.SystemTests.Shapes;

/// <summary>Stores with data, a lifecycle rule and a notification target, under health checks and scrapes.</summary>
[Collection(nameof(AloneCollection))]
[Trait("Form", "Long")]
public sealed class IdleStoreTests
{
    /// <summary>Longer than the periods of the probes, the history and the leases.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(75);

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(6);

    /// <summary>The shapes run side by side, since they mostly wait, and in step, since they share meters.</summary>
    [Fact]
    public async Task An_idle_store_writes_nothing_and_wakes_for_a_status_and_an_upload()
    {
        await using EventReceiver hook = await EventReceiver.StartAsync();
        var stores = Enum.GetValues<Shape>().ToDictionary(shape => shape, shape => new ShapedStore(shape));
        try
        {
            await Task.WhenAll(stores.Values.Select(store => FillAsync(store, hook)));
            await Task.WhenAll(stores.Select(one => UntilSilentAsync(one.Value, one.Key)));
            await Task.WhenAll(stores.Select(one => WakeAsync(one.Value, one.Key, hook)));
        }
        finally
        {
            await Task.WhenAll(stores.Values.Select(store => store.DisposeAsync().AsTask()));
        }
    }

    private static async Task FillAsync(ShapedStore store, EventReceiver hook)
    {
        // An election writes, and a busy test machine must cause none.
        store.Machines.ToList().ForEach(machine => machine.ElectionTimeout = TimeSpan.FromSeconds(3));
        await store.StartAsync();
        await store.PutAsync("first");
        await AddRulesAsync(store, hook);
        await store.PutAsync("second");
        await store.UntilWholeAsync();
        await store.UntilAsync(
            async () => (await store.ControlAsync("mapping", "lost")).Output.Contains("the last check covered"),
            "the keys are never checked");
    }

    private static async Task WakeAsync(ShapedStore store, Shape shape, EventReceiver hook)
    {
        if (shape is Shape.DiskSet or Shape.Urls)
        {
            // Only a probe shows this fault, and the very first status must know it.
            store.Machines[^1].SwitchOf(store.Folders[^1]).Set(DiskSwitch.Unreadable);
            (await store.StatusAsync()).Tolerance!.InSync.ShouldBeFalse($"{shape}");
        }

        await store.PutAsync($"{shape}");
        await hook.WaitAsync(one => one.Events.Distinct().Count(name => name.Contains($"{shape}")) == 3);
        await store.ShouldReadAllAsync();
    }

    private static async Task AddRulesAsync(ShapedStore store, EventReceiver hook)
    {
        await store.ControlAsync("target", "add", "hook", "webhook", $"endpoint={hook.Url}").ShouldExitAsync(0);
        using AmazonS3Client s3 = ShapedStore.Connect(store.Machines[0]);
        await s3.PutBucketNotificationAsync(new PutBucketNotificationRequest
        {
            BucketName = ShapedStore.Bucket,
            QueueConfigurations = [new() { Queue = "arn:minio:sqs::hook:webhook", Events = ["s3:ObjectCreated:*"] }],
        });
        await s3.PutLifecycleConfigurationAsync(
            ShapedStore.Bucket,
            new() { Rules = [new() { Status = "Enabled", Filter = new(), Expiration = new() { Days = 9 } }] });
    }

    private static async Task UntilSilentAsync(ShapedStore store, Shape shape)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Authorization = new("Bearer", StoreMachine.Token);
        long began = TimeProvider.System.GetTimestamp();
        while (ListWritten(store) is [_, ..] written)
        {
            TimeProvider.System.GetElapsedTime(began).ShouldBeLessThan(Limit, $"{shape}: {string.Join(' ', written)}");
            foreach (StoreMachine machine in store.Machines)
            {
                await http.GetStringAsync($"http://{machine.Admin}/metrics");
                (await http.GetAsync($"http://{machine.Admin}/health/ready")).Dispose();
            }

            await Pauses.ForAsync(5000);
        }
    }

    private static string[] ListWritten(ShapedStore store) =>
    [
        .. from folder in store.Folders
           from path in Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories)
           where TimeProvider.System.GetUtcNow() - File.GetLastWriteTimeUtc(path) < Silence
           select path,
    ];
}
