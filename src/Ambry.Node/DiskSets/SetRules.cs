using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Protocol;

namespace Ambry.Node.DiskSets;

/// <summary>Decides whether a folder may serve in a disk set, at the start and later. Pure.</summary>
internal static class SetRules
{
    public const string Retired = "is retired; leave it out of the next start, or empty it to add it again";

    public const string RetiredAndEmpty =
        "is empty, and its former disk is retired; the next start adds it as a new disk, unless you leave it out";

    /// <summary>Less than the first segments and the headroom of the smallest set.</summary>
    public const long FirstBytesMin = 32_000_000;

    /// <summary>Why a labelled disk does not belong to the roster; null when it does.</summary>
    public static string? FindStranger(SetRoster roster, DiskLabel label) =>
        label.Roster.StoreId != roster.StoreId
            ? $"is a disk of the store {label.Roster.StoreId}, not of the store {roster.StoreId}"
        : roster.IsRetired(label.Node) ? Retired
        : roster.Find(label.Node) is not { } entry ? $"is the disk of node {label.Node} of another machine"
        : entry.Generation < label.Generation
            || ((entry.Generation != label.Generation || !roster.IsMirror) && MirrorRules.HasWritten(label))
            ? MirrorRules.HasOwnWrites
        : !roster.IsMirror && label.Roster.Survivor is not null
            ? "was a half of a mirror that has grown since; it lacks later writes, so empty it to use it again"
        : entry.Generation != label.Generation
            ? $"is the former disk of node {label.Node}, which was replaced; it lacks later writes, so empty it to use "
                + "it again"
        : null;

    /// <summary>The place of a retired disk is ignored until it holds an empty disk. Null for other places.</summary>
    public static string? FindRetirement(FolderFacts folder, SetRoster roster)
    {
        if (folder.Label is { } label)
        {
            return roster.IsRetired(label.Node) ? Retired : null;
        }

        RosterEntry[] former = [.. roster.Retired.Where(disk => disk.Place.Folder == folder.Folder)];
        return former is [] || roster.Disks.Any(disk => disk.Place.Folder == folder.Folder) ? null
            : folder.Kind == FolderKind.Empty && former.All(disk => FindUnmounted(disk, folder.Place) is null)
                ? RetiredAndEmpty
            : Retired;
    }

    /// <summary>Whether the disk has a fork's file, but not yet its label.</summary>
    public static bool IsHalfForked(FolderFacts disk) => disk.Files.GetValueOrDefault(StoreFork.FileName) is { } copy
        && SharedFiles.IsValid(StoreFork.FileName, copy.Text)
        && StoreFork.Parse(copy.Text) is var fork && fork.Origin != Guid.Empty
        && fork.StoreId != disk.Label!.Roster.StoreId;

    /// <summary>Returns the entry that a folder of a running set gets, or why the folder waits.</summary>
    /// <param name="absent">The nodes without a disk.</param>
    /// <param name="others">The other folders without a node.</param>
    public static (RosterEntry? Entry, string? Fault) Admit(
        FolderFacts facts,
        SetRoster roster,
        ClusterLayout layout,
        IReadOnlyList<RosterEntry> absent,
        IEnumerable<string> others)
    {
        if (facts is { Kind: FolderKind.Labelled, Label: { } label })
        {
            return FindStranger(roster, label) is { } strange ? (null, strange)
                : absent.FirstOrDefault(entry => entry.Node == label.Node) is { } own
                    ? (own with { Place = facts.Place }, null)
                : (null, $"is a copy of the disk of node {label.Node}");
        }

        if (facts.Kind is not (FolderKind.Empty or FolderKind.Unfinished or FolderKind.Remains)
            || ChooseNode(facts.Folder, absent, others) is not { } replaced)
        {
            return (null, FindRetirement(facts, roster) ?? facts.State);
        }

        // A replaced disk can never return, so none is replaced while the store needs one of the lost disks.
        DataNodeId[] lost = [.. absent.Select(entry => entry.Node)];
        string? loss = FindMetadataLoss(roster, lost) ?? FindContentLoss(layout, [replaced.Node], lost);
        string? fault = FindUnmounted(replaced, facts.Place) ?? FindTooSmall(facts, layout, replaced.Node)
            ?? (loss is null ? null : $"{facts.State}, and is not filled because {loss}");
        return fault is null
            ? (replaced with { Generation = replaced.Generation + 1, Place = facts.Place }, null)
            : (null, fault);
    }

    public static string? FindTooSmall(FolderFacts facts) => facts.TotalBytes < DiskSetLayout.DiskBytesMin
        ? $"has {facts.TotalBytes / 1_000_000} MB, but a disk of a set needs "
            + $"{DiskSetLayout.DiskBytesMin / 1_000_000} MB"
        : null;

    /// <summary>In a container, only the size shows that the host's disk behind a volume is not mounted.</summary>
    public static string? FindTooSmall(FolderFacts facts, ClusterLayout layout, DataNodeId replaced) =>
        FindTooSmall(facts) ?? (layout.HardwareLayout is { DiskSet: not null, Datacenters: [var datacenter] }
        && datacenter.DataNodes.Any(node => new DataNodeId(node.Hostname, node.Port) == replaced
            && facts.TotalBytes < node.Disks[0].CapacityInBytes / 2)
            ? $"has {facts.TotalBytes / 1_000_000} MB, less than half of the former disk of node {replaced}; nothing "
                + "is written until that disk or one of a similar size is mounted"
            : null);

    /// <summary>Chooses the node that an empty folder replaces. Returns null if other folders explain all.</summary>
    /// <param name="absent">The nodes without a disk.</param>
    /// <param name="others">The other folders without a node. Their disks may come back.</param>
    public static RosterEntry? ChooseNode(string folder, IReadOnlyList<RosterEntry> absent, IEnumerable<string> others)
    {
        string[] waiting = [.. others];
        return absent.FirstOrDefault(entry => entry.Place.Folder == folder)
            ?? (absent.Count > waiting.Length ? absent.First(entry => !waiting.Contains(entry.Place.Folder)) : null);
    }

    /// <summary>Why an empty folder is taken for the mount point of an unmounted disk; null when it is not.</summary>
    public static string? FindUnmounted(RosterEntry replaced, FolderPlace place) =>
        (place.IsOnRoot && !replaced.Place.IsOnRoot) || (replaced.Place.IsMounted && !place.IsMounted)
            ? "is empty, and no disk is mounted there, unlike before; nothing is written there until the disk of "
                + $"node {replaced.Node} or a new one is mounted"
            : null;

    /// <summary>The same for a machine without any of its disks, which only its peers remember.</summary>
    public static string? FindUnmounted(StoreSeed seed, DataNodeId node, FolderPlace place) =>
        place.IsOnRoot && seed.OffRoot.Contains(node.ToString())
            ? $"is empty and on the root file system, but node {node} had a disk of its own. Mount that disk or a new "
                + "one. To use the root file system, start under a new name and run 'ambryctl cluster replace'"
            : null;

    /// <summary>Why a new store would never become ready in an empty folder; null when it would.</summary>
    public static string? FindNoRoom(FolderFacts facts) => FindTooSmall(facts) ?? (facts.FreeBytes < FirstBytesMin
        ? $"is on a full disk: it has {facts.FreeBytes / 1_000_000} MB free, and a new store needs more than "
            + $"{FirstBytesMin / 1_000_000} MB on each. Nothing was changed"
        : null);

    /// <summary>Why these folders cannot become new disks; null when they can.</summary>
    public static string? FindOnRoot(IEnumerable<FolderPlace> added, IEnumerable<FolderPlace> all) =>
        added.FirstOrDefault(place => place.IsOnRoot) is { } onRoot
        && all.FirstOrDefault(place => !place.IsOnRoot) is { } other
            ? $"{onRoot.Folder} is on the root file system, but {other.Folder} is not, so its disk seems not to be "
                + "mounted. Mount it, or leave the folder out"
            : null;

    /// <summary>Why the metadata store cannot go on without these nodes; null when it can.</summary>
    public static string? FindMetadataLoss(SetRoster roster, IReadOnlyCollection<DataNodeId> lost) =>
        roster.IsMirror ? FindMirrorLoss(roster, lost)
        : (from members in (roster.Groups ?? []).Prepend(roster.Members)
           let count = members.Count(lost.Contains)
           where 2 * count >= members.Count && count > 0
           let part = roster.Groups is null ? "" : "a part of "
           select $"{count} of the {members.Count} disks with {part}the metadata store are lost").FirstOrDefault();

    /// <summary>Why the other nodes cannot refill the replaced ones; null when they can.</summary>
    /// <param name="lost">All nodes without their data, the replaced ones too.</param>
    public static string? FindContentLoss(
        ClusterLayout layout, IReadOnlyCollection<DataNodeId> replaced, IReadOnlyCollection<DataNodeId> lost) =>
        layout.PartitionLayout.Partitions.Any(partition =>
            partition.Replicas.Any(replica => replaced.Contains(NodeOf(replica)))
            && !CanRebuild(partition, node => !lost.Contains(node)))
            ? "the remaining disks cannot rebuild all objects"
            : null;

    /// <summary>Whether the complete replicas hold all data of the partition.</summary>
    public static bool CanRebuild(PartitionEntry partition, Func<DataNodeId, bool> isComplete)
    {
        // The target of a move may still be empty, and so may fragments while a full replica serves.
        bool servesFull = partition.Replicas.Any(
            replica => replica is { Fragment: null, ReplicaState: not ReplicaState.Inactive });
        ReplicaEntry[] left = [.. partition.Replicas.Where(replica => isComplete(NodeOf(replica))
            && replica.Replaces is null && (replica.Fragment is null || !servesFull))];
        return Array.Exists(left, replica => replica.Fragment is null)
            || left.DistinctBy(replica => replica.Fragment).Count() >= (partition.Coding?.Data ?? 1);
    }

    /// <summary>Names a node that no disk of the machine has had.</summary>
    public static DataNodeId NextNode(IEnumerable<DataNodeId> used) =>
        used.Any() && used.MaxBy(node => node.Port) is var last
            ? last with { Port = last.Port + 1 }
            : ModeSettings.SingleNode;

    private static string? FindMirrorLoss(SetRoster roster, IReadOnlyCollection<DataNodeId> lost) =>
        roster.Nodes.All(node => lost.Contains(node) || roster.IsStale(node))
            ? "no half of the mirror with the newest writes is here"
            : null;

    private static DataNodeId NodeOf(ReplicaEntry replica) => new(replica.Hostname, replica.Port);
}
