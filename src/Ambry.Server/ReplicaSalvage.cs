using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Store;

namespace Ambry.Server;

/// <summary>
/// Salvages the closed replicas of one disk: see <see cref="StoreSalvage"/>. A salvaged replica forgets its tokens, so
/// it compares all records with its peers again. The caller holds the disk lock.
/// </summary>
public sealed class ReplicaSalvage(IDisk disk, IIdSource ids, TimeProvider time)
{
    /// <summary>Holds the replaced files, until the operator deletes them.</summary>
    public const string AsideFolder = "salvaged";

    /// <summary>Receives the number of segments that are read, and of all.</summary>
    public Action<int, int>? Progress { get; init; }

    /// <summary>Returns the folder with the replaced files; null if the log was whole.</summary>
    /// <param name="catchesUp">Whether it must catch up with its peers before it reports a blob as absent.</param>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    /// <exception cref="StoreFormatException">The folder holds another replica, or one of a newer release.</exception>
    public async ValueTask<string?> RunAsync(Replica place, bool catchesUp, CancellationToken token)
    {
        string folder = StoreOpener.FolderOf(place);
        var flags = new ReplicaFlags(disk, folder);
        if (flags.HasDropped || flags.HasMovingAside || disk.ListDirectories(folder).Count == 0)
        {
            // The next opening begins this replica anew.
            return null;
        }

        await disk.DiscardAsync($"{folder}/{TokenFile.FileName}", token);
        await (catchesUp ? flags.SetAsync(ReplicaFlags.Bootstrap, token) : flags.ClearAsync(ReplicaFlags.Lost, token));
        IReadOnlyList<string> taken = disk.ListDirectories(AsideFolder);
        string name = Enumerable.Range(1, taken.Count + 1).Select(n => $"{place.Partition}-{n}").Except(taken).First();
        string aside = $"{AsideFolder}/{name}";
        var salvage = new StoreSalvage(disk, folder, aside, ids, time)
        {
            BeforeNewDescriptor = () => catchesUp ? flags.SetAsync(ReplicaFlags.NewDescriptor, token) : default,
        };
        return await salvage.RunAsync(place.Partition, place.Fragment, Progress, token) ? aside : null;
    }
}
