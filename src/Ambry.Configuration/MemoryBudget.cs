using Ambry.Disks;
using Ambry.Network;
using Microsoft.Extensions.Logging;

namespace Ambry.Configuration;

/// <summary>
/// Derives the default sizes of buffers and caches from the limit of the heap; see ADR 0048 and 0084. The runtime
/// sets that limit to three quarters of a container's. Immutable.
/// </summary>
/// <param name="HeapBytes">The heap's limit, or the machine's memory if it has none.</param>
internal sealed record MemoryBudget(long HeapBytes, int Cores = 1)
{
    /// <summary>The heap in a container of 256 MiB. The budgets shrink no further below it.</summary>
    public const long HeapBytesMin = 192 * Mebibyte;

    /// <summary>Far more than a CDN opens to one origin; each costs some tens of kilobytes.</summary>
    public const int S3ConnectionsMax = 10_000;

    private const long Mebibyte = 1024 * 1024;

    /// <summary>
    /// No budget gets this part. It covers the youngest generation of 32 MiB, the server at rest, garbage between
    /// collections, and the runtime's own memory beyond the container's last quarter.
    /// </summary>
    private const long FixedBytes = 128 * Mebibyte;

    /// <summary>What all budgets take together at their full sizes, under load.</summary>
    private const long FullBytes = 512 * Mebibyte;

    /// <summary>The most queues over which Kestrel spreads connections. Each has its own pool.</summary>
    private const int SocketQueuesMax = 16;

    /// <summary>With 1 ms for each read, this many threads serve more requests than four cores do.</summary>
    private const int DeepReadThreads = 64;

    public static MemoryBudget OfProcess { get; } =
        new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, Environment.ProcessorCount);

    /// <summary>The fraction of its full size that each budget gets: from an eighth to one.</summary>
    public double Share => Math.Min(1, (double)(Math.Max(HeapBytes, HeapBytesMin) - FixedBytes) / FullBytes);

    /// <summary>The data disks of the process, as far as they are known.</summary>
    public int Disks { get; init; }

    /// <summary>
    /// The factor of the limits on work in flight: one for every four cores or for every three disks, from 1 to 16.
    /// Each needs 2 GiB, so that the budgets leave three quarters of the memory to the page cache.
    /// </summary>
    public int Growth => (int)Math.Clamp(Math.Min(Math.Max(Cores / 4, Disks / 3), HeapBytes / (4 * FullBytes)), 1, 16);

    /// <summary>Content in flight between nodes. It has room for two of the largest frames.</summary>
    public long PeerContentBytes => Math.Max(16 * Mebibyte, Scale(64 * Mebibyte)) * Growth;

    /// <summary>The connections to each peer for large requests. One thread at a time reads a connection.</summary>
    public int BulkConnections => Math.Min(2 * Growth, TcpPeerClientOptions.BulkConnectionsMax);

    /// <summary>What a large store may add to its metadata cache, whose limit also sizes its indexes.</summary>
    public long MetadataGrowthBytes => Math.Max(0, HeapBytes - FixedBytes - (FullBytes * Growth)) / 16;

    /// <summary>The Bloom filters of all blob indexes.</summary>
    public long IndexFilterBytes => SpareBytes / 4;

    /// <summary>The compiled statements of all policies.</summary>
    public long PolicyBytes => Math.Min(256 * Mebibyte, SpareBytes / 8);

    /// <summary>The texts of service accounts' policies, and again the opened sessions.</summary>
    public long CredentialBytes => PolicyBytes / 2;

    /// <summary>Documents and socket buffers of the requests of all callers but the root.</summary>
    public long RequestBytes => SpareBytes / 2;

    /// <summary>The keys up to which users may create their own. Each takes up to 2 KiB of every gateway.</summary>
    public int KeysMax => (int)Math.Min(500_000, SpareBytes / 4 / 2048);

    private long SpareBytes => Math.Max(HeapBytes, HeapBytesMin) - FixedBytes;

    public int ConnectionsMax => Scale(S3ConnectionsMax);

    /// <summary>What one of a listener's pools may keep, in large blocks and again in small ones.</summary>
    public long SocketPoolBytes => HeapBytes / 32 / Math.Min(Environment.ProcessorCount, SocketQueuesMax);

    public long Scale(long fullBytes) => (long)(fullBytes * Share);

    public int Scale(int full) => (int)(full * Share);

    /// <summary>The default of a key that sizes a budget.</summary>
    public long DefaultOf(SettingsKey<long> key) => Scale(key.Absent) / Mebibyte * Mebibyte;

    /// <summary>The default of `router.memory` in a cluster or disk set.</summary>
    public long RouterBytes => DefaultOf(ServerSettings.RouterMemory) * Growth;

    /// <param name="disks">Of the process. Their further read threads share a sixteenth of the heap.</param>
    public FileDiskOptions DiskOptions(bool writesDirectly, int disks = 1) => new()
    {
        WritesDirectly = writesDirectly,
        CachesWhileRoom = true,
        DirectBufferBytes = Scale(new FileDiskOptions().DirectBufferBytes),
        DeepReadThreads = (int)Math.Min(
            Scale(DeepReadThreads) * Math.Min(Growth, 4),
            new FileDiskOptions().ReadThreads + (HeapBytes / 16 / FileDiskOptions.ReadThreadBytes / disks)),
    };

    /// <summary>Logs budgets that have shrunk, and warns if the memory is too small.</summary>
    public void Report(ServerOptions options, ILogger logger)
    {
        long router = options.Has(NodeRole.Gateway) ? options.RouterMemoryBytes : 0;
        long cache = options.Has(NodeRole.Metadata) ? options.MetadataStore.CacheBytes : 0;
        if (HeapBytes < HeapBytesMin)
        {
            Log.MemoryTooSmall(logger, HeapBytes / Mebibyte);
        }
        else if (router + cache > HeapBytes - FixedBytes)
        {
            string settings =
                $"{options.NameOf(ServerSettings.RouterMemory)} and {options.NameOf(MetadataSettings.CacheKey)}";
            Log.MemoryOvercommitted(logger, settings, (router + cache) / Mebibyte, HeapBytes / Mebibyte);
        }
        else if (Share < 1)
        {
            Log.MemoryScaled(logger, HeapBytes / Mebibyte, router / Mebibyte, cache / Mebibyte, ConnectionsMax);
        }
    }
}
