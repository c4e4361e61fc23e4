using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Node.Fences;
using Ambry.Protocol;
using Ambry.Server;

namespace Ambry.Node.DiskSets;

/// <summary>The replicas of one disk that a start finds incomplete. Immutable.</summary>
/// <param name="Incomplete">The replicas that cannot refill another one. They include the new ones.</param>
/// <param name="Lost">Those among them that have less than the fence records, in order.</param>
internal sealed record ReplicaSurvey(IReadOnlySet<PartitionId> Incomplete, IReadOnlyList<PartitionId> Lost)
{
    /// <summary>Finds the missing and empty folders. Creates nothing.</summary>
    /// <param name="folder">The folder of the disk in the set.</param>
    public static async Task<ReplicaSurvey> OfFoldersAsync(
        IDisk folder, IEnumerable<Replica> replicas, ReplicaPositions recorded)
    {
        HashSet<PartitionId> missing = [], unreadable = [];
        await folder.CallAsync(disk =>
        {
            foreach (Replica replica in replicas)
            {
                try
                {
                    if (disk.ListFiles(FolderOf(replica)).Count == 0)
                    {
                        missing.Add(replica.Partition);
                    }
                }
                catch (IOException)
                {
                    // Its opening reports the fault, and the disk's other replicas serve.
                    unreadable.Add(replica.Partition);
                }
            }
        });
        return new(
            missing.Concat(unreadable).ToHashSet(),
            [.. WithRecords(recorded).Select(entry => entry.Key).Where(missing.Contains)]);
    }

    /// <summary>Finds the stores that opened damaged or as older copies, and those that still catch up.</summary>
    public static ReplicaSurvey OfStores(StorageNode storage, ReplicaPositions recorded)
    {
        Dictionary<PartitionId, ReplicaStatus> replicas = storage.Replicas.ToDictionary(replica => replica.Partition);
        PartitionId[] lost =
        [
            .. WithRecords(recorded)
                .Where(entry => replicas.TryGetValue(entry.Key, out ReplicaStatus? replica)
                    && ContentCheck.HasLess(replica, entry.Value))
                .Select(entry => entry.Key),
        ];
        IEnumerable<PartitionId> incomplete = replicas.Values
            .Where(replica => !replica.IsServing || replica.State == ReplicaState.Bootstrap)
            .Select(replica => replica.Partition);
        return new(incomplete.Concat(lost).ToHashSet(), lost);
    }

    /// <summary>The folder of a replica, relative to the folder of its disk.</summary>
    public static string FolderOf(Replica replica) =>
        $"{replica.MountPath.TrimStart('/')}/{FenceCopies.PartitionsFolder}/{replica.FolderName}";

    private static IEnumerable<KeyValuePair<PartitionId, RecordedPosition>> WithRecords(ReplicaPositions recorded) =>
        recorded.All.Where(entry => entry.Value.Lsn > 0);
}
