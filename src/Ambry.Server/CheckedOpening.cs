using Ambry.Disks;
using Ambry.Replication;
using Ambry.Store;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// Compares a replica with its recorded position while it opens. The only copy of a partition does not open with less.
/// A replica with peers opens, and catches up first. The caller holds the disk lock.
/// </summary>
internal sealed class CheckedOpening(ReplicaPositions? positions, IDisk disk, HostedReplica replica, ILogger logger)
{
    /// <summary>False if opening would allocate a first segment.</summary>
    public bool HasLog => disk.ListFiles($"{replica.Folder}/{BlobStore.LogFolderName}").Count > 0;

    /// <summary>Call it before opening the store, which would create an empty one.</summary>
    /// <exception cref="InvalidDataException">The only copy is gone.</exception>
    public void RequireStore()
    {
        if (!replica.HasPeers && positions?.Find(replica.Partition) is { IsOnlyCopy: true }
            && !new ReplicaFlags(disk, replica.Folder).HasStore)
        {
            throw new InvalidDataException($"its folder or its {BlobStore.DescriptorFileName} is missing");
        }
    }

    /// <summary>
    /// Flags a replica that had records and begins empty, because the next position will be that of the new store. Call
    /// it before opening the store.
    /// </summary>
    public async ValueTask MarkLossAsync(CancellationToken token)
    {
        var flags = new ReplicaFlags(disk, replica.Folder);
        if (positions is not { RefusesLoss: true } || !flags.HasBootstrap)
        {
            if (flags.HasLost)
            {
                await flags.ClearAsync(ReplicaFlags.Lost, token);
            }
        }
        else if (!flags.HasLost && !HasLog && positions.Find(replica.Partition) is { Lsn: > 0 })
        {
            await flags.SetAsync(ReplicaFlags.Lost, token);
        }
    }

    /// <summary>Opens the store. If its loss is accepted, a damaged one keeps its intact records.</summary>
    public async ValueTask<(BlobStore Store, bool IsSalvaged)> OpenAsync(
        BlobStoreOptions options, StorageNodeSetup setup, CancellationToken token)
    {
        bool salvages = positions is { Salvages: true };
        try
        {
            BlobStore store = await BlobStore.OpenAsync(options, disk, replica.Folder, setup.Time, logger, token);
            if (!salvages || store.Status.State != StoreState.Quarantined)
            {
                return (store, false);
            }

            await store.DisposeAsync();
        }
        catch (StoreFormatException fault) when (salvages && fault.IsDamage)
        {
            Log.ReplicaNotOpened(logger, replica.Partition, replica.Host.MountPath, fault);
        }

        Log.ReplicaSalvaged(logger, replica.Partition, replica.Host.MountPath, ReplicaSalvage.AsideFolder);
        await new ReplicaSalvage(disk, setup.Ids, setup.Time).RunAsync(replica.Place, replica.HasPeers, token);
        return (await BlobStore.OpenAsync(options, disk, replica.Folder, setup.Time, logger, token), true);
    }

    /// <summary>Reads the flags that decide how the opened store serves. Closes it on an exception.</summary>
    public async ValueTask<(bool HasRolledBack, bool HasLost, bool HasProvisional)> ReadFlagsAsync(BlobStore store)
    {
        try
        {
            var flags = new ReplicaFlags(disk, replica.Folder);
            return (flags.HasRolledBack, flags.HasLost, flags.HasProvisional);
        }
        catch
        {
            await store.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns whether the store lost records that peers must supply. Closes it on an exception.</summary>
    /// <exception cref="InvalidDataException">The only copy lost records.</exception>
    public async ValueTask<bool> IsRolledBackAsync(BlobStore store, CancellationToken token)
    {
        try
        {
            var flags = new ReplicaFlags(disk, replica.Folder);
            if (positions?.FindLoss(store, flags.HasNewDescriptor) is not { } loss)
            {
                return false;
            }

            if (!replica.HasPeers)
            {
                throw new InvalidDataException(loss);
            }

            // The tokens may cover the lost records. Syncing the flag also makes their deletion durable.
            Log.ReplicaRolledBack(logger, replica.Partition, replica.Host.MountPath, loss);
            await disk.DiscardAsync($"{replica.Folder}/{TokenFile.FileName}", token);
            await flags.SetAsync(ReplicaFlags.Bootstrap, token);
            if (positions.RefusesLoss)
            {
                await flags.SetAsync(ReplicaFlags.Lost, token);
            }

            return true;
        }
        catch
        {
            await store.DisposeAsync();
            throw;
        }
    }
}
