using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Engine;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Bench.MetadataStore;

/// <summary>An unreplicated metadata store.</summary>
internal sealed class SingleMember : IMetadataHost
{
    public const string Folder = "mapping";

    private readonly FileDisk _disk;

    private SingleMember(FileDisk disk, LocalMetadataStore store)
    {
        _disk = disk;
        Local = store;
    }

    public LocalMetadataStore Local { get; }

    public IMetadataStore Store => Local;

    public static async ValueTask<IMetadataHost> OpenHostAsync(
        string folder, int shards, TimeProvider time, CancellationToken token) =>
        await OpenAsync(folder, shards, time, token);

    public static async ValueTask<SingleMember> OpenAsync(
        string folder,
        int shards,
        TimeProvider time,
        CancellationToken token,
        Func<ShardEngineOptions, ShardEngineOptions>? adjust = null)
    {
        var disk = new FileDisk(folder);
        try
        {
            var options = new MetadataOptions { ShardCount = shards };
            var (engine, logger) = (ShardEngineOptions.For(shards, options), NullLogger.Instance);
            var store = await LocalMetadataStore.OpenAsync(disk, Folder, options, time, logger, OpenShardAsync, token);
            return new SingleMember(disk, store);

            async ValueTask<IShardState> OpenShardAsync(string shard, ReplayLog log) =>
                await ShardEngine.OpenAsync(disk, shard, adjust?.Invoke(engine) ?? engine, log, time, logger, token);
        }
        catch
        {
            disk.Dispose();
            throw;
        }
    }

    /// <summary>Bytes that the shards themselves take, without the log.</summary>
    public static long ShardBytes(string folder) =>
        Directory.EnumerateFiles(Path.Combine(folder, Folder), "shard.db", SearchOption.AllDirectories)
            .Sum(path => new FileInfo(path).Length);

    public async ValueTask DisposeAsync()
    {
        await Local.DisposeAsync();
        _disk.Dispose();
    }
}
