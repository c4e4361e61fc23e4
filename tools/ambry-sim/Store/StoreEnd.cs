using Ambry.Admin.Api;
using Ambry.Objects;
using Ambry.Protocol;

namespace Ambry.Simulator.Store;

/// <summary>The fourth invariant: after the faults, the store becomes well and idle, and leaks no blob.</summary>
internal sealed class StoreEnd(SimWorld world, StoreAdmin admin, StoreClients clients)
{
    /// <summary>A scan reads one replica of each partition, and a stray fragment may lie on any other.</summary>
    private const int ScansMax = 60;

    /// <summary>Longer than a failed job stays in the status, and than the scan spares a blob.</summary>
    private static readonly TimeSpan Night = TimeSpan.FromHours(25);

    private bool _hasFailedJob;

    public async Task CheckAsync()
    {
        await DeleteAllAsync();
        await world.WaitAsync(3);
        world.Leap(Night);
        await world.WaitAsync(5);
        await admin.SettleAsync();
        await ExpectNoBlobsAsync();
        await admin.AwaitWellAsync(_hasFailedJob ? ["job"] : []);
        await ExpectIdleAsync();
    }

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
        for (int tries = 0; tries < ScansMax; tries++)
        {
            // A scan releases a reference, the queue then deletes the list, and a further scan finds stray chunks.
            string spared = await ScanAsync();
            await (tries < 4 ? world.WaitAsync(2 + (10 * tries)) : world.WaitAsync(0, 1));
            left = [.. (await ReplicaIndex.ListAsync(world)).SelectMany(replica => replica.Live).Distinct()
                .Where(id => (id.Account, id.Container) == (ObjectStore.Account, ObjectStore.Container))
                .Where(id => !spared.Contains($"{id}: OtherMapping", StringComparison.Ordinal))];
            if (left is [])
            {
                return;
            }
        }

        var replicas = await ReplicaIndex.ListAsync(world);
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
        _hasFailedJob |= forced is { IsClean: false };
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

        // Work that was due may still wake it, but not again and again.
        for (int tries = 0, writes = -1; writes != CountWrites() || !IsIdle(); tries++)
        {
            StoreRun.Demand(tries < 30, "The store does not stay idle, or writes to its disks.");
            writes = CountWrites();
            await world.WaitAsync(12);
        }

        int CountWrites() => world.Drives.Sum(one => one.Drive.Disk.Writes);

        bool IsIdle() => world.Serving.All(process => process.Node!.Workers.Activity.IsIdle);
    }
}
