using Ambry.Disks;

namespace Ambry.Server;

/// <summary>The outcome of <see cref="StorageNode.ReplaceDiskAsync"/>.</summary>
public enum DiskReplacement
{
    Replaced,

    /// <summary>The layout gives this node no replica at the path.</summary>
    UnknownPath,

    /// <summary>The disk serves, so nothing was replaced.</summary>
    NotFailed,

    /// <summary>A file system was mounted at the path, and none is now.</summary>
    NotMounted,

    /// <summary>Calls to the old disk are still pending.</summary>
    Hung,
}

/// <summary>Admits a new disk in the place of a failed one, at an operator's request. Stateless.</summary>
internal sealed class DiskReplacer(StorageNodeSetup setup, StoreOpener opener)
{
    /// <exception cref="IOException">The new disk or the data folder is unusable.</exception>
    public async ValueTask<DiskReplacement> ReplaceAsync(HostedDisk disk, CancellationToken token)
    {
        // The disk's worker may hold the lock while it waits for such a call.
        if (disk.Unobserved is { HungCalls: > 0 })
        {
            return DiskReplacement.Hung;
        }

        await disk.EnterAsync();
        try
        {
            return disk.IsClosed ? DiskReplacement.UnknownPath
                : disk.Health.State != DiskState.Failed ? DiskReplacement.NotFailed
                : IsUnmounted(disk.MountPath) ? DiskReplacement.NotMounted
                : await ReplaceLockedAsync(disk, token);
        }
        finally
        {
            disk.Exit();
        }
    }

    private bool IsUnmounted(string mountPath)
    {
        IDisk found = opener.OpenDisk(mountPath);
        using (found as IDisposable)
        {
            return !found.IsMounted && setup.Mounts?.Knows(mountPath) == true;
        }
    }

    private async ValueTask<DiskReplacement> ReplaceLockedAsync(HostedDisk disk, CancellationToken token)
    {
        foreach (HostedReplica replica in disk.Replicas)
        {
            await disk.CloseStoreAsync(replica, setup.Logger);
        }

        await (setup.Mounts?.ForgetAsync(disk.MountPath, token) ?? ValueTask.CompletedTask);
        foreach (HostedReplica replica in disk.Replicas.Where(replica => !replica.HasPeers))
        {
            setup.Positions?.Forget(replica.Partition);
        }

        IDisk? old = disk.Unobserved;
        await opener.OpenDiskAsync(disk, CancellationToken.None);
        if (disk.Unobserved == old)
        {
            throw new IOException($"the disk at {disk.MountPath} {disk.Health.Reason}");
        }

        (old as IDisposable)?.Dispose();
        Log.DiskReplaced(setup.Logger, disk.MountPath);
        return DiskReplacement.Replaced;
    }
}
