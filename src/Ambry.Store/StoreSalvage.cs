using Ambry.Disks;
using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Records;
using Ambry.Store.Summary;

namespace Ambry.Store;

/// <summary>
/// Makes a closed store of the intact records in its folder. It deletes the files that are derived from the log, so the
/// next opening reads the whole log. It can be interrupted and repeated. Used once.
/// </summary>
/// <param name="aside">The folder for the files that are replaced.</param>
public sealed class StoreSalvage(IDisk disk, string folder, string aside, IIdSource ids, TimeProvider time)
{
    /// <summary>Runs before a missing or damaged descriptor is replaced by one with a new incarnation.</summary>
    public Func<ValueTask> BeforeNewDescriptor { get; init; } = () => default;

    /// <inheritdoc cref="LogSalvage.RunAsync"/>
    /// <exception cref="StoreFormatException">The folder holds another replica, or one of a newer release.</exception>
    public async ValueTask<bool> RunAsync(
        PartitionId partition, FragmentId? fragment, Action<int, int>? progress, CancellationToken token)
    {
        string log = $"{folder}/{BlobStore.LogFolderName}";
        if (await TryReadDescriptorAsync(token) is not { } found)
        {
            await BeforeNewDescriptor();
            var made = new StoreDescriptor(partition, ids.NextId(), UnixMillis.From(time.GetUtcNow()));
            await (made with { Fragment = fragment }).WriteAsync(disk, folder, token);
        }
        else if (found.Partition != partition)
        {
            throw new StoreFormatException(
                $"The folder '{folder}' holds partition {found.Partition}, not {partition}.");
        }

        // These go first, because they describe records by their places.
        foreach (string name in disk.ListFiles(folder).Where(name => name == SummaryFile.FileName
            || name.EndsWith(".position", StringComparison.Ordinal)))
        {
            await disk.DiscardAsync($"{folder}/{name}", token);
        }

        await disk.SyncDirectoryAsync(folder, token);
        if (disk.ListDirectories(folder).Contains(BlobStore.IndexFolderName))
        {
            await disk.DeleteTreeAsync($"{folder}/{BlobStore.IndexFolderName}", token);
        }

        return await new LogSalvage(disk, log, aside).RunAsync(progress, token);
    }

    private async ValueTask<StoreDescriptor?> TryReadDescriptorAsync(CancellationToken token)
    {
        try
        {
            return await StoreDescriptor.ReadAsync(disk, folder, token);
        }
        catch (StoreFormatException fault) when (fault.IsDamage)
        {
            // The cluster map has all of it but the incarnation, and a new one only makes the peers start over.
            return null;
        }
    }
}
