using Ambry.Disks;
using Ambry.Log;

namespace Ambry.Server;

/// <summary>
/// Decides before a store opens whether it starts behind its peers, and persists that before the store serves.
/// </summary>
internal static class ReplicaBeginning
{
    /// <summary>Whether the replica is behind. A partition's only replica is never behind.</summary>
    /// <param name="isMadeAnew">No store exists, so an empty one will be created.</param>
    /// <param name="isMarked">The replica was behind when it was last open.</param>
    /// <param name="mayHaveLost">An unclean stop in interval mode may have lost acknowledged writes, or the replica got
    /// no new blobs for a while.</param>
    public static bool IsBehind(
        ReplicaPeers peers, bool isMadeAnew, bool isMarked, bool mayHaveLost) => peers switch
        {
            ReplicaPeers.None => false,

            // No peer is reachable, so a replica marked as behind stays behind, and any other is trusted.
            ReplicaPeers.OutOfReach => isMarked,
            _ => isMarked || isMadeAnew || mayHaveLost,
        };

    /// <summary>
    /// Returns whether the replica starts behind. Call it with the disk lock held, before opening the store.
    /// </summary>
    /// <param name="isLeaving">The replica gets no new blobs, so it is behind if it stays after all.</param>
    public static async ValueTask<bool> PrepareAsync(
        IDisk disk, string folder, ReplicaPeers peers, DurabilityMode mode, bool isLeaving, CancellationToken token)
    {
        var flags = new ReplicaFlags(disk, folder);
        if (flags.HasDropped)
        {
            await flags.DeleteFolderAsync(token);
        }

        (bool hasStore, bool isMarked) = (flags.HasStore, flags.HasBootstrap);
        bool wasClosed = await flags.HasCleanStopAsync(token);
        bool mayHaveLost = hasStore && mode == DurabilityMode.Interval && !wasClosed;
        bool isBehind = IsBehind(peers, !hasStore, isMarked, mayHaveLost || isLeaving);
        if (isBehind && (!isMarked || (flags.HasProvisional && (!hasStore || mayHaveLost || isLeaving))))
        {
            await flags.SetAsync(ReplicaFlags.Bootstrap, token);
        }
        else if (isMarked && !isBehind)
        {
            await flags.ClearAsync(ReplicaFlags.Bootstrap, token);
        }

        // Cleared before the first append, after which a crash may lose data.
        await flags.DiscardCleanStopAsync(token);
        return isBehind;
    }
}

/// <summary>Whether a partition has other replicas.</summary>
internal enum ReplicaPeers
{
    None,

    /// <summary>The layout has other replicas, but this node has no replication.</summary>
    OutOfReach,

    Some,
}
