using Ambry.Protocol;
using Ambry.Store.Compaction;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// A node's maintenance workers: one of each kind per disk, so that a hung disk blocks no other. The lists follow the
/// node's disks. Thread safe; the caller drives the workers.
/// </summary>
public sealed class NodeMaintenance
{
    private readonly MaintenanceOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Action<BlobId>? _repair;
    private volatile IReadOnlyList<DiskMaintenance> _disks = [];

    /// <param name="repair">Requests a blob's repair from a peer; null without peers.</param>
    internal NodeMaintenance(
        MaintenanceOptions options, TimeProvider time, ILogger logger, Action<BlobId>? repair)
    {
        (_options, _time, _logger, _repair) = (options, time, logger, repair);
    }

    public IReadOnlyList<CompactionWorker> Compaction => [.. _disks.Select(d => d.Compaction)];

    /// <summary>The disk space of all segments, with the unused part of the tails.</summary>
    public long SegmentBytes => _disks.SelectMany(one => one.Disk.Replicas)
        .Sum(replica => replica.Store?.Segments.Sum(one => one.IsTail ? one.SizeBytes : one.UsedBytes) ?? 0);

    /// <summary>Empty if the scrubber is disabled.</summary>
    public IReadOnlyList<ScrubWorker> Scrub => [.. _disks.Select(d => d.Scrub).OfType<ScrubWorker>()];

    /// <summary>Empty unless hard delete is enabled.</summary>
    public IReadOnlyList<HardDeleteWorker> HardDelete =>
        [.. _disks.Select(d => d.HardDelete).OfType<HardDeleteWorker>()];

    /// <summary>
    /// Compacts all stores now, disks in parallel. Returns null if every disk already has a round running.
    /// </summary>
    public async ValueTask<CompactionRound?> TryCompactAsync(CancellationToken token)
    {
        CompactionRound?[] rounds = await Task.WhenAll(
            Compaction.Select(worker => worker.TryRunNowAsync(token).AsTask()));
        return rounds.Length > 0 && rounds.All(round => round is null)
            ? null
            : new CompactionRound([.. rounds.OfType<CompactionRound>().SelectMany(round => round.Stores)]);
    }

    /// <summary>
    /// Compacts one partition now. Returns null if its disk already has a round running, and an empty result if the
    /// partition is not on this node.
    /// </summary>
    public async ValueTask<CompactionRound?> TryCompactAsync(PartitionId partition, CancellationToken token) =>
        _disks.FirstOrDefault(d => d.Disk.Replicas.Any(r => r.Partition == partition)) is { } disk
            ? await disk.Compaction.TryRunNowAsync(partition, token)
            : new CompactionRound([]);

    /// <summary>Compacts all stores with their tail segments, after any round that is running.</summary>
    public async Task<CompactionRound> CompactWithTailsAsync(CancellationToken token) => new(
        [.. (await Task.WhenAll(Compaction.Select(one => one.RunWithTailsAsync(token)))).SelectMany(r => r.Stores)]);

    /// <summary>Ends the retention of deleted S3 content, so that it can be overwritten and compacted.</summary>
    /// <param name="selects">Null for all of it.</param>
    /// <exception cref="IOException">A replica is out of service, or takes no record.</exception>
    public Task EndRetentionAsync(BlobSelector? selects, CancellationToken token)
    {
        return _options.ObjectAccount is { } account
            ? Task.WhenAll(_disks.Select(one => EndAsync(one.Disk, account)))
            : Task.CompletedTask;

        async Task EndAsync(HostedDisk disk, ushort account)
        {
            foreach (HostedReplica replica in disk.Replicas)
            {
                PeerError error = replica is { IsRunning: true, Store: { } store }
                    ? await store.EndRetentionAsync(account, selects, token)
                    : PeerError.ReplicaUnavailable;
                if (error != PeerError.None)
                {
                    throw new IOException($"partition {replica.Partition} still retains content: {error}");
                }
            }
        }
    }

    /// <summary>Returns the disks that snapshots hold, with true, and those that would not show one.</summary>
    public async Task<List<(string MountPath, bool IsSeen)>> FindSnapshotsAsync()
    {
        List<(string, bool)> found = [];
        foreach (HostedDisk disk in _disks.Select(one => one.Disk))
        {
            if (await disk.Snapshots!.HasAnyAsync() is not false and var isSeen)
            {
                found.Add((disk.MountPath, isSeen == true));
            }
        }

        return found;
    }

    /// <summary>Overwrites all deleted content that is past its retention, without a rate limit.</summary>
    /// <exception cref="IOException">A replica is out of service, or has no room for a new tail segment.</exception>
    public Task OverwriteDeletedAsync(CancellationToken token) =>
        Task.WhenAll(_disks.Select(disk => HardDeleteWorker.EraseNowAsync(disk.Disk, token)));

    /// <summary>The workers of a disk, which stay the same while the node has the disk.</summary>
    internal DiskMaintenance Of(HostedDisk disk) => _disks.First(d => d.Disk == disk);

    /// <summary>Updates the set of disks.</summary>
    internal void SetDisks(IEnumerable<HostedDisk> disks)
    {
        IReadOnlyList<DiskMaintenance> before = _disks;
        _disks = [.. disks.Select(disk => before.FirstOrDefault(d => d.Disk == disk) ?? Make(disk))];
    }

    /// <summary>Persists the positions of the running passes. Their loops must have stopped.</summary>
    internal Task SaveAsync() => Task.WhenAll(
        Scrub.Select(worker => worker.SaveAsync().AsTask())
            .Concat(HardDelete.Select(worker => worker.SaveAsync().AsTask())));

    private DiskMaintenance Make(HostedDisk disk) => new(
        disk,
        new CompactionWorker(disk, _options, _time, _logger),
        _options.ScrubBytesPerSecond > 0 ? new ScrubWorker(disk, _options, _time, _logger, _repair) : null,
        _options.HardDelete ? new HardDeleteWorker(disk, _options, _time, _logger) : null);
}

/// <summary>The background work of one disk.</summary>
internal sealed record DiskMaintenance(
    HostedDisk Disk, CompactionWorker Compaction, ScrubWorker? Scrub, HardDeleteWorker? HardDelete);
