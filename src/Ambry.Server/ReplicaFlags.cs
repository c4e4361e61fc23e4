using Ambry.Disks;
using Ambry.Store;

namespace Ambry.Server;

/// <summary>
/// Empty marker files in a replica's folder. They persist flags that the store does not track: it must catch up, it
/// stopped cleanly, it must be deleted, or its placement predates any move in the current layout. Each is durable when
/// its call returns. See docs/formats.md, "Flags of a replica". The caller holds the disk lock.
/// </summary>
internal sealed class ReplicaFlags(IDisk disk, string folder)
{
    public const string Bootstrap = "bootstrap_in_progress";
    public const string CleanStop = "clean_stop";

    /// <summary>The replica is leaving, and its peers have had all its data.</summary>
    public const string Drained = "drained";

    /// <summary>Qualifies <see cref="Drained"/>: the replica had no blob.</summary>
    public const string DrainedEmpty = "drained_empty";

    public const string Dropped = "dropped";
    public const string Lost = "lost_records";

    /// <summary>The staged store was created after the check of its recoding had begun.</summary>
    public const string MissedCheck = "missed_check";

    public const string MovingAside = "moving_aside";

    /// <summary>A salvage gave the log a new incarnation, so a position of the former one describes it.</summary>
    public const string NewDescriptor = "new_descriptor";

    /// <summary>Qualifies <see cref="Bootstrap"/>, so an earlier release takes the replica for behind.</summary>
    public const string Provisional = "provisional";

    /// <summary>A recoding has filled the store.</summary>
    public const string Recoded = "recoded";

    public const string RolledBack = "rolled_back";
    public const string Settled = "settled";

    /// <summary>A recoding made the replica, and it has not served yet.</summary>
    public const string Staged = "staged";

    public bool HasBootstrap => disk.FileExists(PathOf(Bootstrap));

    public bool HasDrained => disk.FileExists(PathOf(Drained));

    public bool HasDrainedEmpty => disk.FileExists(PathOf(DrainedEmpty));

    public bool HasDropped => disk.FileExists(PathOf(Dropped));

    /// <summary>False for a folder that cannot be examined, such as a copy that another user has made.</summary>
    public bool IsKnownDropped => disk.FileExistsIfKnown(PathOf(Dropped)) == true;

    /// <summary>Also true if the folder is missing, as on an unmounted disk.</summary>
    public bool IsEmpty => disk.ListFiles(folder).Count + disk.ListDirectories(folder).Count == 0;

    public bool HasLost => disk.FileExists(PathOf(Lost));

    public bool HasMissedCheck => disk.FileExists(PathOf(MissedCheck));

    public bool HasMovingAside => disk.FileExists(PathOf(MovingAside));

    /// <summary>Also true if the flag cannot be examined, because it only adds a comparison.</summary>
    public bool HasNewDescriptor => disk.FileExistsIfKnown(PathOf(NewDescriptor)) != false;

    public bool HasProvisional => disk.FileExists(PathOf(Provisional));

    public bool HasRecoded => disk.FileExists(PathOf(Recoded));

    public bool HasRolledBack => disk.FileExists(PathOf(RolledBack));

    public bool HasSettled => disk.FileExists(PathOf(Settled));

    public bool HasStaged => disk.FileExists(PathOf(Staged));

    public bool HasStore => disk.FileExists(PathOf(BlobStore.DescriptorFileName));

    /// <summary>The flag of a replica that took part in the switch to a generation.</summary>
    public static string FrozenFor(long generation) => FormattableString.Invariant($"frozen_for_{generation}");

    public bool WasFrozenFor(long generation) => disk.FileExists(PathOf(FrozenFor(generation)));

    public ValueTask<bool> HasCleanStopAsync(CancellationToken token) =>
        disk.HasValidFileAsync(PathOf(CleanStop), token);

    public async ValueTask DiscardCleanStopAsync(CancellationToken token)
    {
        if (disk.FileExistsIfKnown(PathOf(CleanStop)) != false)
        {
            await disk.DiscardAsync(PathOf(CleanStop), token);
            await disk.SyncDirectoryAsync(folder, token);
        }
    }

    public async ValueTask SetAsync(string mark, CancellationToken token)
    {
        disk.CreateDirectory(folder);
        EndProvisional(mark);
        await disk.WriteAtomicAsync(PathOf(mark), ReadOnlyMemory<byte>.Empty, token);
    }

    public async ValueTask SetDrainedAsync(bool isEmpty, CancellationToken token)
    {
        if (!isEmpty && HasDrainedEmpty)
        {
            await ClearAsync(DrainedEmpty, token);
        }

        await SetAsync(Drained, token);
        if (isEmpty)
        {
            await SetAsync(DrainedEmpty, token);
        }
    }

    public async ValueTask ClearAsync(string mark, CancellationToken token)
    {
        EndProvisional(mark);
        disk.Delete(PathOf(mark));
        await disk.SyncDirectoryAsync(folder, token);
    }

    /// <summary>
    /// Deletes the folder recursively. After a crash the remainder is marked as dropped, so it is never mistaken for a
    /// store, and the next call finishes the deletion.
    /// </summary>
    public async ValueTask DeleteFolderAsync(CancellationToken token)
    {
        await SetAsync(Dropped, token);
        foreach (string name in disk.ListDirectories(folder))
        {
            await disk.DeleteTreeAsync($"{folder}/{name}", token);
        }

        foreach (string name in disk.ListFiles(folder).Where(name => name != Dropped))
        {
            disk.Delete(PathOf(name));
        }

        // The marker is deleted last, after all other deletions are durable.
        await disk.SyncDirectoryAsync(folder, token);
        disk.Delete(PathOf(Dropped));
        await disk.SyncDirectoryAsync(folder, token);
        disk.DeleteDirectory(folder);
        await disk.SyncDirectoryAsync(ParentOf(folder), token);
    }

    private void EndProvisional(string changed)
    {
        if (changed == Bootstrap && HasProvisional)
        {
            disk.Delete(PathOf(Provisional));
        }
    }

    private static string ParentOf(string path) => path[..Math.Max(0, path.LastIndexOf('/'))];

    private string PathOf(string name) => $"{folder}/{name}";
}
