using System.Collections.Concurrent;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Node.Fences;
using Ambry.Protocol;
using Ambry.Server;

namespace Ambry.Node.DiskSets;

/// <summary>
/// Stops the start of a set in which a disk has lost a replica that the other disks cannot rebuild. Each disk passes it
/// before its fence advances, so a refused start keeps the record of the loss. Thread safe.
/// </summary>
/// <inheritdoc cref="SurveyRound" path="/param"/>
internal sealed class SetContentCheck(IReadOnlyCollection<DataNodeId> local, IReadOnlyCollection<DataNodeId> opening)
{
    private readonly SurveyRound _folders = new(local, opening);
    private readonly SurveyRound _stores = new(local, opening);
    private readonly ConcurrentDictionary<DataNodeId, string> _refusals = new();

    /// <summary>Why a disk was refused; null if none was. A slow disk may be refused after the start.</summary>
    public string? Fault => opening.Select(node => _refusals.GetValueOrDefault(node)).OfType<string>().FirstOrDefault();

    /// <summary>Runs before the stores open, because opening creates what is missing.</summary>
    /// <param name="options">The options of the disk's node.</param>
    /// <exception cref="StartupException">Too many folders of a partition are missing.</exception>
    public async Task BeginAsync(
        ServerOptions options, ContentCheck own, ClusterView view, IDisk folder, CancellationToken token)
    {
        DataNodeId node = options.Node!.Value;
        if (_refusals.TryGetValue(node, out string? refusal))
        {
            throw new StartupException(refusal);
        }

        ReplicaSurvey survey = await ReplicaSurvey.OfFoldersAsync(folder, view.ReplicasOf(node), own.Positions);
        AcceptOrThrow(options, own, view, await _folders.FindBeyondRepairAsync(node, survey, view.Layout, token));
    }

    /// <exception cref="StartupException">Too many stores of a partition are damaged or older copies.</exception>
    public async Task EndAsync(ServerOptions options, ContentCheck own, StorageNode storage, CancellationToken token)
    {
        ClusterView view = storage.View;
        ReplicaSurvey survey = ReplicaSurvey.OfStores(storage, own.Positions);
        AcceptOrThrow(options, own, view, await _stores.FindBeyondRepairAsync(storage.Id, survey, view.Layout, token));
    }

    /// <summary>Call it when the opening of a node fails, so that no other node waits for it.</summary>
    public void Leave(DataNodeId node)
    {
        _folders.Leave(node);
        _stores.Leave(node);
    }

    private void AcceptOrThrow(ServerOptions options, ContentCheck own, ClusterView view, PartitionId[] lost)
    {
        if (lost is not [var first, .. var more])
        {
            return;
        }

        DataNodeId node = options.Node!.Value;
        string folder = ReplicaSurvey.FolderOf(view.ReplicasOf(node).First(replica => replica.Partition == first));
        try
        {
            own.AcceptOrThrow(
                $"{Path.Combine(options.DataFolder, folder)} is missing, incomplete or an older copy, and the other "
                + "disks cannot rebuild its objects"
                + (more.Length > 0 ? $", nor those of {more.Length} more of this disk's folders" : ""),
                "Put the newest files back on all disks.");
        }
        catch (StartupException refusal)
        {
            _refusals[node] = refusal.Message;
            throw;
        }

        // A damaged store records no new position, so the next start would ask again.
        Array.ForEach(lost, own.Positions.Forget);
    }
}
