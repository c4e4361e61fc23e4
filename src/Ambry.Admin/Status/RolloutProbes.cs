using Ambry.Node.DiskSets;

namespace Ambry.Admin.Status;

/// <summary>
/// Answers the probes that pace a rollout. Strangers may send them, so callers share surveys, which start at least a
/// second apart. Each caller gets one that began after its call. Thread safe; guarded by <c>_gate</c>.
/// </summary>
internal sealed class RolloutProbes(ProcessView view)
{
    private static readonly TimeSpan Spacing = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Task _turn = Task.CompletedTask;
    private Task<Protection>? _waiting;
    private volatile bool _hasCaughtUp;

    public async Task<bool> SurvivesMachineAsync() => (await NextAsync()).Tolerance.Machines > 0;

    /// <summary>Stays true from then on: a later lag must not take every machine out of a load balancer.</summary>
    public async Task<bool> HasCaughtUpAsync()
    {
        if (!_hasCaughtUp && await NextAsync() is var protection
            && view.Node.Folders.All(folder => folder.Fault != FolderReport.Opening)
            && view.Node.StorageNodes.All(node => protection.HasCaughtUp(node.Id)))
        {
            _hasCaughtUp = true;
        }

        return _hasCaughtUp;
    }

    private Task<Protection> NextAsync()
    {
        lock (_gate)
        {
            return _waiting ??= SurveyAsync(_turn);
        }
    }

    private async Task<Protection> SurveyAsync(Task turn)
    {
        await turn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        lock (_gate)
        {
            (_turn, _waiting) = (Task.WhenAll(_waiting!, Task.Delay(Spacing, view.Time)), null);
        }

        return await view.Monitor.Survey.ProveAsync(probesDisks: true, CancellationToken.None);
    }
}
