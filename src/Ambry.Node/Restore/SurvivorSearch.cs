using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Raft.Recovery;
using Ambry.Metadata.Storage;
using Ambry.Node.DiskSets;
using Ambry.Node.MetadataStore;
using Ambry.Protocol;

namespace Ambry.Node.Restore;

/// <summary>Finds the metadata replicas that a restore can read. Dispose closes their folders. Used once.</summary>
/// <param name="print">Prints a line for the operator.</param>
internal sealed class SurvivorSearch(OfflineBlobs blobs, Func<string, Task> print) : IAsyncDisposable
{
    private readonly List<IFolderDisk> _disks = [];

    public SurvivingReplicas Replicas { get; } = new(
        blobs.Local.Process.Options.MetadataStore.ToOptions(),
        blobs.Local.Process.Ids,
        blobs.Local.Process.Time,
        print);

    /// <summary>Adds a folder that the operator named.</summary>
    /// <exception cref="IOException">It is in use or damaged, or holds no replica.</exception>
    public async Task AddFolderAsync(string path, CancellationToken token)
    {
        if (await AddAsync(path, node: null, token) is { } fault)
        {
            throw new IOException($"the replica {path} cannot be read. {fault} Nothing was restored.");
        }
    }

    /// <summary>Adds the replicas on the set's disks and on the machines that run.</summary>
    /// <exception cref="StartupException">The metadata store can serve without a restore.</exception>
    public async Task AddSetAsync(RunningSet set, CancellationToken token)
    {
        IReadOnlyList<DataNodeId> members = set.Roster.Members;
        foreach (FolderPlan disk in set.Plan.Folders.Where(disk => disk.Step == FolderStep.Keep)
            .OrderBy(disk => set.Roster.IsStale(disk.Node!.Value)))
        {
            // A mirror's stale half may have a higher term than the survivor.
            if (set.Roster.Survivor is { } survivor && Replicas.HasAnswered(survivor.Node))
            {
                break;
            }

            string path = Path.Combine(disk.Facts.Folder, ProcessMetadata.Folder);
            if (members is [var only] && only == disk.Node
                && await RestoreMark.FindAsync(Open(disk.Facts.Folder), ProcessMetadata.Folder, token) is not null)
            {
                throw Refuse($"{path} is restored already: start the server");
            }

            foreach (string name in disk.Facts.Entries.Intersect([ProcessMetadata.Folder, StaleReplica.Folder]))
            {
                // A complete new copy is newer than the replica that a mirror's half has kept, whatever their terms.
                path = Path.Combine(disk.Facts.Folder, name);
                if ((!Replicas.HasAnswered(disk.Node!.Value) || disk.Facts.Fence is not { IsRejoining: false })
                    && await AddAsync(path, disk.Node, token) is { } fault)
                {
                    await print($"warning: the replica {path} is passed over. {fault}");
                }
            }
        }

        if (blobs.Local.Network is { } network)
        {
            await Replicas.AddAsync(network.Client, blobs.Nodes.Where(node => set.Roster.Find(node) is null), token);
        }

        if (Replicas.HasMajority(members))
        {
            throw Refuse(Replicas.Leader is { } leader
                ? $"the metadata store has a leader on {leader}: start the server"
                : "a majority of the metadata replicas is intact: start the server");
        }

        await Replicas.FreezeAsync(token);
        foreach (DataNodeId node in members.Union(Replicas.Members).Where(node => !Replicas.HasAnswered(node)))
        {
            string name = set.Plan.Folders.FirstOrDefault(disk => disk.Node == node)?.Facts.Folder ?? node.ToString();
            await print($"warning: the metadata replica on {name} is lost or did not answer.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Replicas.DisposeAsync();
        _disks.ForEach(disk => disk.Dispose());
    }

    private static StartupException Refuse(string cause) => new(
        $"{cause}. To return to a backup instead, first move the folder '{ProcessMetadata.Folder}' aside on every "
        + "disk, while its server is stopped. Nothing was restored.");

    /// <summary>Returns why the folder cannot be read; null if it was added.</summary>
    private async Task<string?> AddAsync(string path, DataNodeId? node, CancellationToken token)
    {
        try
        {
            await Replicas.AddAsync(Open(Path.GetDirectoryName(path) ?? path), Path.GetFileName(path), node, token);
            return null;
        }
        catch (IOException fault) when (fault is not (DiskFullException or LogFullException)
            && !DiskException.IsProcessLimit(fault))
        {
            return fault.Message;
        }
    }

    private IFolderDisk Open(string folder)
    {
        _disks.Add(blobs.Local.Process.Machine.Open(folder));
        return _disks[^1];
    }
}
