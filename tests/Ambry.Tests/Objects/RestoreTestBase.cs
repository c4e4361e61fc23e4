using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Objects;
using Ambry.Objects.Replay;
using Ambry.Testing;
using Ambry.Tests.Metadata.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

/// <summary>A real backup and restore, over blobs in memory. The store begins with the key "old".</summary>
public abstract class RestoreTestBase : IAsyncLifetime
{
    private byte[] _backup = [];

    private protected ObjectsWorld World { get; private set; } = null!;

    private protected LocalMetadataStore Store { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        World = await ObjectsWorld.CreateAsync();
        await OpenAsync(new SimDisk());
        await CreateBucketAsync(ObjectsWorld.Bucket);
        await PutAsync("old", 1);
    }

    public Task DisposeAsync() => Store.DisposeAsync().AsTask();

    private protected void Tick() => World.Routing.Time.Advance(TimeSpan.FromSeconds(1));

    private protected async Task OpenAsync(SimDisk disk) =>
        World.UseMetadata(Store = await BackupTesting.OpenAsync(disk, shards: 2, World.Routing.Time));

    /// <summary>Stores a blob for the first key, and does not commit it.</summary>
    private protected async Task LeakAsync()
    {
        var old = (await VersionsAsync())[0];
        var read = await World.Routing.Router.GetPropertiesAsync(old.Blob.Id, default);
        ObjectBlobMetadata.TryDecode(read.UserMetadata, out var root).ShouldBeTrue();
        await World.Routing.PutAsync([9], new(1, 1, (root! with { ReferenceId = Guid.Empty }).Encode()));
    }

    private protected async Task<BucketRecord> BucketAsync() =>
        (await Store.FindBucketAsync(ObjectsWorld.Bucket, default))!;

    private protected async Task<List<ObjectVersion>> VersionsAsync() => await Store
        .WalkVersionsAsync(await BucketAsync(), VersionWalk.All, default).Select(item => item.Version!).ToListAsync();

    private protected async Task CreateBucketAsync(string name) =>
        (await World.Store.CreateBucketAsync(name, "owner", "here", default)).Error.ShouldBe(ObjectError.None);

    private protected async Task FillBucketAsync(string name)
    {
        await CreateBucketAsync(name);
        await World.Store.PutObjectAsync(
            ObjectsWorld.Path("key", name), ObjectsWorld.Request(World.Content([1])), default);
    }

    private protected async Task PutAsync(string key, params byte[] content)
    {
        await World.PutWellAsync(key, content);
        Tick();
    }

    private protected async Task BackUpAsync()
    {
        Tick();
        _backup = await BackupTesting.BackupAsync(Store);
        Tick();
    }

    private protected async Task<ReplayReport> RestoreAsync(SimDisk? disk = null)
    {
        await Store.DisposeAsync();
        ReplayReport report = null!;
        await RestoreAsync(
            disk ??= new SimDisk(),
            async (store, point) => report = await World.NewReplay(store, point).RunAsync(default));
        await OpenAsync(disk.Crash(1));
        return report;
    }

    private protected async Task RestoreAsync(
        SimDisk disk, Func<ShardedMetadataStore, RestorePoint, Task> amend) =>
        await MetadataRestore.ToFolderAsync(
            disk,
            BackupTesting.Folder,
            new MemoryStream(_backup),
            new MetadataRestoreOptions { LogSegmentBytes = 1 << 20, Amend = amend },
            World.Routing.Time,
            NullLoggerFactory.Instance,
            default);
}
