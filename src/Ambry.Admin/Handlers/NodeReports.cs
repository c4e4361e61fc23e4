using System.Text.Json;
using Ambry.ClusterMap.Status;
using Ambry.Protocol;
using Ambry.Replication;
using DiskStatus = Ambry.ClusterMap.Status.DiskStatus;
using ReplicaStatus = Ambry.ClusterMap.Status.ReplicaStatus;

namespace Ambry.Admin.Handlers;

/// <summary>Describes the state of a node and its replicas.</summary>
internal static class NodeReports
{
    /// <param name="chosen">Null for the process's only node, or for all disks of its set.</param>
    public static NodeStatus Of(INodeComponents open, Server.StorageNode? chosen = null)
    {
        long version = open.Maps.Live.Current.Layout.Version;
        NodeStatus status = chosen is not null ? Of(chosen)
            : open.Folders.Count > 0 ? OfSet(open, version)
            : open.StorageNodes is [var only] ? Of(only)
            : new NodeStatus("no data node", version, [], []);
        string? folder = chosen is null ? null : open.Folders.FirstOrDefault(one => one.Node == chosen.Id)?.Folder;
        return status with { Fault = open.Fault, Warnings = open.Warnings, Folder = folder };
    }

    /// <summary>Reads the map's version first, so the replicas are never older than it.</summary>
    public static NodeStatus Of(Server.StorageNode storage)
    {
        ILookup<uint, ReplicaLag> lags = (storage.Replication?.Lags ?? []).ToLookup(lag => lag.Partition.Value);
        return new NodeStatus(
            storage.Id.ToString(),
            storage.View.Layout.Version,
            [.. storage.Disks.Select(ToStatus)],
            [.. storage.Replicas.OrderBy(r => r.Partition.Value).Select(r => ToStatus(r, lags[r.Partition.Value]))])
        {
            StagedGaps = storage.StagedGaps is [_, ..] gaps ? [.. gaps.Select(ToStatus)] : null,
        };
    }

    /// <summary>Whether a disk has stopped serving since its node's status was read.</summary>
    public static bool HasFailedSince(Server.StorageNode storage, NodeStatus status) => storage.Disks
        .Zip(status.Disks)
        .Any(disk => disk.First.State is Server.DiskState.Failed or Server.DiskState.ReadOnly
            && ToStatus(disk.First).State != disk.Second.State);

    /// <summary>All nodes have the same mount path, so their folders take its place.</summary>
    private static NodeStatus OfSet(INodeComponents open, long version)
    {
        (string Folder, NodeStatus? Status)[] disks =
        [
            .. from folder in open.Folders
               let storage = open.StorageNodes.FirstOrDefault(node => node.Id == folder.Node)
               select (folder.Folder, storage is null ? null : Of(storage)),
        ];
        return new NodeStatus(
            "disk set",
            version,
            [.. disks.Select(disk => disk.Status?.Disks is [var own, ..]
                ? own with { MountPath = disk.Folder }
                : new DiskStatus(disk.Folder, disk.Status is null ? "failed" : "healthy", 0, 0))],
            [.. disks.SelectMany(
                disk => disk.Status?.Replicas ?? [],
                (disk, replica) => replica with { MountPath = disk.Folder })]);
    }

    private static DiskStatus ToStatus(Server.DiskStatus disk) => new(
        disk.MountPath,
        JsonNamingPolicy.CamelCase.ConvertName(disk.State.ToString()),
        disk.TotalBytes,
        disk.FreeBytes)
    {
        IsHeldBySnapshots = disk.IsHeldBySnapshots,
        HasOnlyReserve = disk.HasOnlyReserve,
    };

    private static ReplicaStatus ToStatus(Server.ReplicaStatus replica, IEnumerable<ReplicaLag> lags) => new(
        replica.Partition.Value,
        replica.MountPath,
        replica.State,
        replica.IsSealed,
        replica.IsInSync,
        replica.IsDrained,
        replica.UsedBytes,
        replica.CapacityBytes,
        replica.LastLsn)
    {
        Fault = replica.Reason,
        Check = replica.Check,
        Peers = [.. lags.Select(lag => new PeerLagStatus(
            lag.Peer.ToString(), lag.LagBytes, lag.LagSeconds, lag.LastContact)
        {
            Problem = ProblemOf(lag.LastError),
        })],
        Gaps = [.. replica.Gaps.Select(ToStatus)],
    };

    private static GapStatus ToStatus(ReplicaGap gap) =>
        new(gap.Id.ToString(), gap.SizeBytes, gap.Source.ToString(), ReasonOf(gap.Error), gap.FoundAt);

    private static string? ProblemOf(PeerError error) => error switch
    {
        PeerError.None => null,
        PeerError.DiskUnavailable => "its disk cannot be read, or there is no room here",
        PeerError.Corrupt => "a blob fails its checksum there",
        PeerError.NotLevel => "too few fragments of a blob are left",
        PeerError.Unreachable => "it does not answer",
        _ => $"it answers {error}",
    };

    private static string ReasonOf(PeerError error) => error switch
    {
        PeerError.Corrupt => "its bytes fail their checksum there",
        PeerError.DiskUnavailable => "the disk there cannot read it",
        PeerError.AlreadyExists => "it has other bytes here",
        _ => "its record breaks a limit",
    };
}
