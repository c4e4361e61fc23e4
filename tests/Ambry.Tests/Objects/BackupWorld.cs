using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Objects;
using Ambry.Objects.Backups;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Tests.Metadata.Snapshots;
using Shouldly;

namespace Ambry.Tests.Objects;

/// <summary>An <see cref="ObjectsWorld"/> whose metadata store is on a disk, so that it can be backed up.</summary>
internal sealed class BackupWorld : IAsyncDisposable
{
    public const int KeptMax = 3;

    public static readonly TimeSpan Interval = TimeSpan.FromHours(6);

    private readonly RandomIdSource _ids = new();
    private SimDisk _disk = new();
    private int _changes;

    private BackupWorld(ObjectsWorld objects) => Objects = objects;

    public ObjectsWorld Objects { get; }

    public LocalMetadataStore Store { get; private set; } = null!;

    public bool IsByShard { get; set; }

    public RecordingLogger Log { get; } = new();

    public BackupWorker Worker { get; private set; } = null!;

    public IReadOnlyList<BlobId> BackupBlobIds => [.. Objects.LiveBlobs.Where(BackupBlobs.Contains)];

    public static async Task<BackupWorld> CreateAsync()
    {
        var world = new BackupWorld(await ObjectsWorld.CreateAsync());
        await world.OpenAsync(new SimDisk());
        await world.CreateBucketAsync();

        // Enough for a backup of several chunks.
        await world.Store.Settings.PutAsync("filler", Router.RouterWorld.Bytes(10_000), null, default);
        await world.ChangeAsync();
        return world;
    }

    public async Task CreateBucketAsync() =>
        (await Objects.Store.CreateBucketAsync(ObjectsWorld.Bucket, "owner", "here", default)).Error
            .ShouldBe(ObjectError.None);

    /// <summary>Replaces the metadata store by the one on a disk; null restarts it.</summary>
    public async Task OpenAsync(SimDisk? disk = null)
    {
        await Objects.DisposeAsync();
        _disk = disk ?? _disk;
        Store = await BackupTesting.OpenAsync(_disk, time: new DateOnlyClock(Objects.Routing.Time));
        Objects.UseMetadata(Store);
        Worker = NewWorker();
    }

    /// <summary>The disk as a snapshot of a running machine has it.</summary>
    public SimDisk Snapshot() => _disk.Copy();

    public BackupWorker NewWorker(IMetadataBackup? source = null, BackupMetrics? metrics = null) => new(
        new BackupServices(
            Objects.Metadata, source ?? Store, Objects.Routing.Router, Objects.Listing, _ids, Objects.Routing.Time, Log)
        {
            Interval = Interval,
            KeptMax = KeptMax,
            IsShared = true,
            IsByShardAsync = (_, _) => new(IsByShard),
            Metrics = metrics,
        });

    public Task ChangeAsync() => Objects.PutWellAsync($"key-{++_changes}", [(byte)_changes]);

    /// <summary>Lets time pass, and runs the worker once.</summary>
    public async Task RunAsync(TimeSpan? after = null, BackupWorker? worker = null)
    {
        Objects.Routing.Time.Advance(after ?? Interval);
        await (worker ?? Worker).RunOnceAsync(default);
    }

    /// <summary>Changes the store and lets it be backed up, several times.</summary>
    public async Task BackUpAsync(int times)
    {
        for (int i = 0; i < times; i++)
        {
            await ChangeAsync();
            await RunAsync();
        }
    }

    /// <summary>The backups on the data nodes, newest first.</summary>
    public async Task<IReadOnlyList<StoredBackup>> FindAsync() =>
        (await new BackupSearch(Objects.Listing, Objects.Routing.Router).RunAsync(default)).Backups;

    /// <summary>Fails unless every live blob of the backups' container belongs to a complete backup.</summary>
    public async Task ShouldHaveNoStrayChunkAsync()
    {
        List<BlobId> expected = [];
        foreach (var backup in await FindAsync())
        {
            var parts = await Objects.Routing.Router.GetPartsAsync(backup.BlobId, default, default);
            expected.AddRange([backup.BlobId, .. parts.Parts.Select(part => part.Id)]);
        }

        BackupBlobIds.ShouldBe(expected, ignoreOrder: true);
    }

    public async Task RestoreAsync(StoredBackup backup)
    {
        var bytes = new MemoryStream();
        await using (var source = await new BackupBlobs(Objects.Routing.Router).OpenAsync(backup.BlobId, default))
        {
            await source.CopyToAsync(bytes);
        }

        var disk = new SimDisk();
        await BackupTesting.RestoreAsync(disk, bytes.ToArray());
        await OpenAsync(disk);
    }

    public ValueTask DisposeAsync() => Objects.DisposeAsync();

    /// <summary>The test's date with real timers, so that skipping days does not fire every period.</summary>
    private sealed class DateOnlyClock(TimeProvider dates) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => dates.GetUtcNow();
    }
}
