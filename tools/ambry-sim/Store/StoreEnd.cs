using Ambry.Admin.Api;
using Ambry.Objects;
using Ambry.Protocol;

namespace Ambry.Simulator.Store;

/// <summary>The fourth invariant: after the faults, the store becomes well and idle, and leaks no blob.</summary>
internal sealed class StoreEnd(SimWorld world, StoreAdmin admin, StoreClients clients)
{
    /// <summary>Longer than a failed job stays in the status, and than the scan spares a blob.</summary>
    private static readonly TimeSpan Night = TimeSpan.FromHours(25);

    /// <summary>The time that the run has skipped.</summary>
    public TimeSpan Skipped { get; private set; }

    /// <summary>Demands that the copies of each replicated partition hold the same blobs.</summary>
    public async Task ExpectEqualCopiesAsync()
    {
        string? difference = null;
        for (int tries = 0; tries < 10 && (difference = FindDifference(await ListAsync())) is not null; tries++)
        {
            await world.WaitAsync(5);
        }

        StoreRun.Demand(difference is null, $"The replicas stay different: {difference}");
    }

    public async Task CheckAsync()
    {
        await DeleteAllAsync();
        await world.WaitAsync(3);
        Skipped += Night;
        world.Time.Leap(Night);
        await world.WaitAsync(5);
        await admin.SettleAsync();
        await ExpectNoBlobsAsync();
        await admin.AwaitWellAsync();
        await ExpectIdleAsync();
    }

    private static string? FindDifference(List<(PartitionId Partition, bool IsCopy, HashSet<BlobId> Live)> replicas) =>
        (from replica in replicas
         where replica.IsCopy
         from other in replicas
         where other.IsCopy && other.Partition == replica.Partition
         from blob in replica.Live.Except(other.Live)
         select $"not all copies have {blob}").FirstOrDefault();

    private async Task DeleteAllAsync()
    {
        foreach (string bucket in clients.Buckets)
        {
            foreach (IGrouping<string, Stored> key in await clients.S3.ListAsync(bucket))
            {
                await Task.WhenAll(key.Select(
                    version => clients.S3.RepeatAsync(() => clients.S3.DeleteAsync(key.Key, version.Id), "deleting")));
            }

            await clients.S3.AbortUploadsAsync(bucket);
        }

        // An erasure spares what a faster clock has dated after its start, and must then ask to be repeated.
        bool isDue = world.Shape.HasUndo;
        while (isDue)
        {
            JobReport erased = await admin.RunAsync(UndoApi.Erase, new EraseRequest(All: true));
            isDue = erased.Findings.Any(line => line.EndsWith("repeat the command", StringComparison.Ordinal));
        }
    }

    private async Task ExpectNoBlobsAsync()
    {
        BlobId[] left = [];
        for (int tries = 0; tries < 4; tries++)
        {
            // A scan releases a reference, the queue then deletes the list, and a further scan finds stray chunks.
            string spared = await ScanAsync();
            await world.WaitAsync(2 + (10 * tries));
            left = [.. (await ListAsync()).SelectMany(replica => replica.Live).Distinct()
                .Where(id => (id.Account, id.Container) == (ObjectStore.Account, ObjectStore.Container))
                .Where(id => !spared.Contains($"{id}: OtherMapping", StringComparison.Ordinal))];
            if (left is [])
            {
                return;
            }
        }

        var replicas = await ListAsync();
        var counts = left.Select(id => $"{id} on {replicas.Count(replica => replica.Live.Contains(id))} replicas");
        StoreRun.Demand(false, $"Every object is deleted, and these blobs are left: {string.Join(", ", counts)}");
    }

    /// <summary>Also gives up the blobs from before a restore. If that is refused, it returns their report.</summary>
    private async Task<string> ScanAsync()
    {
        var request = new ScanGarbageRequest(Delete: true, "1h", null);
        JobReport scan = await admin.RunAsync(MetadataApi.ScanGarbage, request);
        string former = string.Join(',', scan.Findings.Select(line => line.Split(' ', ':'))
            .Where(words => words[0] == "generation").Select(words => words[1]));
        if (former == "")
        {
            return "";
        }

        StoreRun.Demand(!scan.Line!.EndsWith("none is left", StringComparison.Ordinal), $"The scan says {scan.Line}.");
        JobReport? forced = await admin.TryRunAsync(MetadataApi.ScanGarbage, request with { GiveUp = former });
        world.Run.Count(forced is { IsClean: true } ? "former blobs given up" : "former blobs kept");
        return forced is { IsClean: true } ? "" : string.Join('\n', scan.Findings);
    }

    private async Task ExpectIdleAsync()
    {
        for (int tries = 0; world.Serving.Any(process => !process.Node!.Workers.Activity.IsIdle); tries++)
        {
            StoreRun.Demand(tries < 600, "The store does not become idle.");
            await world.WaitAsync(1);
        }

        int writes = CountWrites();
        await world.WaitAsync(12);
        StoreRun.Demand(CountWrites() == writes || !IsIdle(), "The store calls itself idle, and writes to its disks.");

        int CountWrites() => world.Drives.Sum(one => one.Drive.Disk.Writes);

        bool IsIdle() => world.Serving.All(process => process.Node!.Workers.Activity.IsIdle);
    }

    /// <summary>Reads the index of each replica, without the listing that the garbage scan relies on.</summary>
    private async Task<List<(PartitionId Partition, bool IsCopy, HashSet<BlobId> Live)>> ListAsync()
    {
        List<(PartitionId, bool, HashSet<BlobId>)> replicas = [];
        foreach (SimProcess process in world.Serving.ToList())
        {
            foreach (var storage in process.Node!.StorageNodes)
            {
                foreach (var replica in storage.View.ReplicasOf(storage.Id))
                {
                    HashSet<BlobId> live =
                        await process.RunAsync(() => ReplicaIndex.ReadLiveAsync(storage, replica.Partition));
                    replicas.Add((replica.Partition, replica.Fragment is null, live));
                }
            }
        }

        return replicas;
    }
}
