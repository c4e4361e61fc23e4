using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Store;

namespace Ambry.Server;

/// <summary>
/// Lets the damaged replicas of one disk begin anew once their peers can refill them. It moves their files to a
/// <see cref="DamagedFolder"/>, and deletes files only if <see cref="PeerSurvey.Replaces"/> shows that they hold no
/// last copy. Not thread safe.
/// </summary>
internal sealed class ReplicaRebuilder(
    HostedDisk host, ReplicationEngine replication, StoreOpener opener, StorageNodeSetup setup, ServerMetrics metrics)
{
    /// <summary>It also precedes the first attempt, so that peers which were rolled back have noticed.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    // The last logged obstacle of each replica.
    private readonly Dictionary<PartitionId, string> _obstacles = [];
    private long? _pausedAt;

    private string Mount => setup.MountPrefix + host.MountPath;

    /// <summary>Returns the number of rebuilds that began or ended.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        _pausedAt = host.Replicas.Any(IsDue) ? _pausedAt ?? setup.Time.GetTimestamp() : null;
        if (_pausedAt is not { } since || setup.Time.GetElapsedTime(since) < Pause)
        {
            return 0;
        }

        int done = 0;
        _pausedAt = null;
        foreach (HostedReplica replica in host.Replicas.Where(IsDue))
        {
            if (await replication.SurveyAsync(replica.Partition, token) is { } peers
                && await TryAdvanceAsync(replica, peers, token))
            {
                _obstacles.Remove(replica.Partition);
                done++;
            }
        }

        return done;
    }

    private static long LogBytesOf(IDisk disk, string folder)
    {
        string log = $"{folder}/{BlobStore.LogFolderName}";
        return disk.ListFiles(log).Sum(name =>
        {
            using IDiskFile file = disk.Open($"{log}/{name}", create: false);
            return file.LengthBytes;
        });
    }

    private static async ValueTask<ReplicaTokens?> ReadTokensAsync(IDisk disk, string folder, CancellationToken token)
    {
        try
        {
            string path = $"{folder}/{TokenFile.FileName}";
            return await disk.HasValidFileAsync(path, token)
                ? ReplicaTokens.TryRead(await disk.TryReadAllAsync(path, ReplicaTokens.MaxEncodedLength, token))
                : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private bool IsDue(HostedReplica replica) =>
        (replica.NeedsRebuild || (replica.HasDamagedFolder && (IsComplete(replica) || LacksRoom(replica))))
        && replica is { HasPeers: true, IsCurrent: true, IsStopped: false, IsRemoved: false, IsOutOfService: false }
        && replica.Place.State is not (ReplicaState.Offline or ReplicaState.Error or ReplicaState.Dropped)
        && host is { IsClosed: false, Disk: not null, Health.State: DiskState.Healthy or DiskState.Full };

    private bool IsComplete(HostedReplica replica) =>
        replica is { IsRunning: true, IsBehind: false, IsProvisional: false } && !HasGaps(replica)
        && replication.Follows(replica) && replication.IsInSync(replica.Partition);

    private bool LacksRoom(HostedReplica replica) => host.Health.State == DiskState.Full && !HasGaps(replica);

    private bool HasGaps(HostedReplica replica) => replication.GapsOf(replica.Partition).Count > 0;

    private async ValueTask<bool> TryAdvanceAsync(HostedReplica replica, PeerSurvey peers, CancellationToken token)
    {
        await host.EnterAsync();
        try
        {
            return IsDue(replica) && (replica.NeedsRebuild
                ? await TryBeginAsync(host.Disk!, replica, peers, token)
                : await TryEndAsync(host.Disk!, replica, peers, token));
        }
        catch (IOException fault)
        {
            return Refuse(replica, fault.Message);
        }
        finally
        {
            host.Exit();
        }
    }

    private async ValueTask<bool> TryBeginAsync(
        IDisk disk, HostedReplica replica, PeerSurvey peers, CancellationToken token)
    {
        if (!peers.CanRebuild)
        {
            return Refuse(replica, "too few of its peers answer and are in sync");
        }

        var aside = new DamagedFolder(disk, replica.Place);
        bool isKept =
            !aside.Exists && disk.FreeBytes >= opener.RoomFor(replica.Place, LogBytesOf(disk, replica.Folder));
        if (!isKept && !peers.Replaces(await ReadTokensAsync(disk, replica.Folder, token)))
        {
            return Refuse(replica, $"its files may hold a last copy, and there is no room for them in {aside.Path}");
        }

        replica.IsRebuiltTooOften = !await aside.TryCountRebuildAsync(setup.Time.GetUtcNow(), token);
        if (replica.IsRebuiltTooOften)
        {
            return Refuse(replica, $"it was rebuilt {DamagedFolder.RebuildsMax} times in a week; replace the disk");
        }

        // The opening acts on the flag, also after a crash.
        await new ReplicaFlags(disk, replica.Folder)
            .SetAsync(isKept ? ReplicaFlags.MovingAside : ReplicaFlags.Dropped, token);
        string fate = isKept ? $"kept in {aside.Path}" : "deleted";
        Log.RebuildBegan(setup.Logger, replica.Partition, Mount, fate);
        metrics.Rebuilt(host.MountPath);
        replica.IsOfNewPartition = false;
        replica.OnRebuilding();
        await host.CloseStoreAsync(replica, setup.Logger);
        await opener.OpenStoreAsync(host, replica, token);
        return true;
    }

    private async ValueTask<bool> TryEndAsync(
        IDisk disk, HostedReplica replica, PeerSurvey peers, CancellationToken token)
    {
        string path = new DamagedFolder(disk, replica.Place).Path;
        var flags = new ReplicaFlags(disk, path);
        if (!flags.HasDropped && !flags.IsEmpty && !peers.Replaces(await ReadTokensAsync(disk, path, token)))
        {
            if (_obstacles.TryAdd(replica.Partition, path))
            {
                Log.DamagedFolderKept(setup.Logger, Mount, path);
            }

            return false;
        }

        await flags.DeleteFolderAsync(token);
        replica.HasDamagedFolder = false;
        Log.DamagedFolderDeleted(setup.Logger, Mount, path);
        return true;
    }

    private bool Refuse(HostedReplica replica, string obstacle)
    {
        if (_obstacles.GetValueOrDefault(replica.Partition) != obstacle)
        {
            _obstacles[replica.Partition] = obstacle;
            Log.RebuildWaits(setup.Logger, replica.Partition, Mount, obstacle);
        }

        return false;
    }
}
