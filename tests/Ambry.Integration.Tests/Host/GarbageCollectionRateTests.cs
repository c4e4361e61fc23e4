using System.Diagnostics.Metrics;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host.Dev;
using Ambry.Log;
using Ambry.Metadata;
using Ambry.Node;
using Ambry.Node.MetadataStore;
using Ambry.Protocol;
using Ambry.Testing.Router;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Host;

public sealed class GarbageCollectionRateTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-rate-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(null, null)]
    [InlineData("4", 500.0)]
    public async Task Two_overwritten_objects_wait_only_for_a_configured_rate(string? rate, double? milliseconds)
    {
        ServerOptions options = DevDefaults.For(_folder, settings =>
            SettingsLayers.ReadVariables(settings, name => name == "AMBRY_GARBAGE_COLLECTION_RATE" ? rate : null));
        var timers = new ManualTimers();
        await using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var node = new NodeContext(
            options,
            Machine.Real with { Time = timers },
            NullLoggerFactory.Instance,
            services.GetRequiredService<IMeterFactory>());
        using var disk = new FileDisk(_folder);
        await using var lifetime = node.Lifetime;
        var metadata = new ProcessMetadata(
            options.MetadataStore,
            new(null, DurabilityMode.Group, true, node.Ids, TimeProvider.System, node.Logs, null));
        await metadata.OpenOwnAsync(lifetime, disk, null, default);
        await OverwriteTwiceAsync(await metadata.StoreAsync(default));
        var collection = new LeaderGarbageCollection(node, metadata, new InMemoryBlobRouter(node.Ids, timers));

        Task<int> run = collection.RunOnceAsync(default).AsTask();

        Task<ManualTimers.ManualTimer> asked = timers.NextAsync().AsTask();
        ManualTimers.ManualTimer? wait = await Task.WhenAny(run, asked) == asked ? await asked : null;
        wait?.Fire();
        (await run, wait?.DueTime.TotalMilliseconds).ShouldBe((2, milliseconds));
    }

    private static async Task OverwriteTwiceAsync(IMetadataStore store)
    {
        var made = await store.CreateBucketAsync(new("bucket", "owner", "eu", 0, DateTimeOffset.UnixEpoch), default);
        for (int i = 1; i <= 3; i++)
        {
            var id = new Guid(i, 0, 0, new byte[8]);
            var version = new ObjectVersion
            {
                ReferenceId = id,
                Blob = new BlobReference(new BlobId(new(1), 1, 1, new PartitionId(1), BlobKind.Simple, id)),
                SizeBytes = 1,
                ETag = "etag",
                LastModified = DateTimeOffset.UnixEpoch,
                Owner = "owner",
            };
            (await store.CommitObjectAsync(made.Bucket!, new ObjectKey("key"u8.ToArray()), version, default, default))
                .Error.ShouldBe(MetadataError.None);
        }
    }
}
