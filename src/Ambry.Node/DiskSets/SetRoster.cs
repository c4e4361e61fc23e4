using System.Text.Json.Serialization;
using Ambry.Protocol;

namespace Ambry.Node.DiskSets;

/// <summary>The disks of one machine. Each of them has a copy in its <see cref="DiskLabel"/>. Immutable.</summary>
/// <param name="Sequence">Counts the changes. The copy with the highest number is in force.</param>
/// <param name="Shards">The shard count of the metadata store; 0 until a grown single store has opened.</param>
/// <param name="Members">The last known metadata replicas of the whole store.</param>
internal sealed record SetRoster(
    Guid StoreId, long Sequence, int Shards, IReadOnlyList<DataNodeId> Members, IReadOnlyList<RosterEntry> Disks)
{
    /// <summary>Local nodes that have yet to become metadata replicas.</summary>
    public IReadOnlyList<DataNodeId> Joining { get; init; } = [];

    /// <summary>The node whose disk keeps the access log, the jobs and the history.</summary>
    public DataNodeId? Home { get; init; }

    [JsonIgnore]
    public IEnumerable<DataNodeId> Nodes => Disks.Select(disk => disk.Node);

    /// <summary>Returns the newest copy, with the newest disk of every node that any copy knows.</summary>
    public static SetRoster Merge(IReadOnlyList<SetRoster> copies)
    {
        SetRoster[] newestFirst = [.. copies.OrderByDescending(copy => copy.Sequence)];
        return newestFirst[0] with
        {
            Disks =
            [
                .. newestFirst.SelectMany(copy => copy.Disks)
                    .GroupBy(disk => disk.Node, (_, known) => known.MaxBy(disk => disk.Generation)!),
            ],
        };
    }

    public RosterEntry? Find(DataNodeId node) => Disks.FirstOrDefault(disk => disk.Node == node);

    /// <summary>Replaces the entry of a node, or appends it.</summary>
    public SetRoster With(RosterEntry entry) => this with
    {
        Disks = Find(entry.Node) is null
            ? [.. Disks, entry]
            : [.. Disks.Select(disk => disk.Node == entry.Node ? entry : disk)],
    };
}

/// <param name="Generation">Counts the disks that have had this node's name. Only the last one may serve.</param>
/// <param name="Place">Where the disk was last seen.</param>
internal sealed record RosterEntry(DataNodeId Node, int Generation, FolderPlace Place)
{
    /// <summary>Whether the node has yet to be added to the cluster map.</summary>
    public bool IsAdded { get; init; }
}

/// <param name="IsMounted">Whether a file system is mounted right at the folder.</param>
/// <param name="IsOnRoot">Whether the folder lies on the root file system.</param>
internal sealed record FolderPlace(string Folder, bool IsMounted, bool IsOnRoot);
