using Ambry.Admin.Observation;
using Ambry.Node.DiskSets;

namespace Ambry.Admin.Status;

/// <summary>
/// Answers the probes that pace a rollout. Strangers may send them, so callers share proofs. Each caller gets one that
/// began after its call. Thread safe.
/// </summary>
internal sealed class RolloutProbes(ProcessView view)
{
    private readonly SharedPoll<Protection> _proofs = new(
        () => view.Monitor.Observer.ProveAsync(probesDisks: true, CancellationToken.None), TimeSpan.Zero, view.Time);

    private volatile bool _hasCaughtUp;

    public async Task<bool> SurvivesMachineAsync() => (await _proofs.JoinAsync()).Tolerance.Machines > 0;

    /// <summary>Stays true from then on: a later lag must not take every machine out of a load balancer.</summary>
    public async Task<bool> HasCaughtUpAsync()
    {
        if (!_hasCaughtUp && await _proofs.JoinAsync() is var protection
            && view.Node.Folders.All(folder => folder.Fault != FolderReport.Opening)
            && view.Node.StorageNodes.All(node => protection.HasCaughtUp(node.Id)))
        {
            _hasCaughtUp = true;
        }

        return _hasCaughtUp;
    }
}
