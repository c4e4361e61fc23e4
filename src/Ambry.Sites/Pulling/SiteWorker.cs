using Ambry.Sites.Control;
using Ambry.Sites.Group;
using Ambry.Sites.Serving;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Pulling;

/// <summary>
/// The work that one gateway does for its site: it follows every peer, ends a restore, and purges tombstones. A second
/// worker that outlives its lease only repeats work. Used once.
/// </summary>
internal sealed class SiteWorker(
    SiteServices services, Membership membership, SiteAdministration administration, BucketDeletions deletions)
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaintenanceInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<int, PeerWorker> _peers = [];
    private readonly TombstonePurge _purge = new(services);
    private int _restores;
    private long? _maintainedAt;
    private volatile string? _fault;

    /// <summary>Why the worker cannot use its own store; null if it can.</summary>
    public string? Fault => _fault;

    /// <summary>Runs until it is cancelled, and never throws.</summary>
    public async Task RunAsync(CancellationToken token)
    {
        var copier = new VersionCopier(services, token);
        while (!token.IsCancellationRequested)
        {
            try
            {
                var view = await membership.FenceAsync(await membership.RequireAsync(token), token);
                await RunOnceAsync(view, copier, token);
                _fault = null;
            }
            catch (Exception fault)
            {
                if (!token.IsCancellationRequested && Interlocked.Exchange(ref _fault, fault.Message) is null)
                {
                    Log.WorkPauses(services.Logger, fault.Message);
                }
            }

            await Lanes.EndOfAsync(services.DelayAsync(Tick, token));
        }

        await Task.WhenAll(_peers.Values.Select(peer => peer.DisposeAsync().AsTask()));
        await copier.Ended;
    }

    private async Task RunOnceAsync(GroupView view, VersionCopier copier, CancellationToken token)
    {
        // Another process may have found the store rolled back, which voids the progress of all sessions.
        (bool isRolledBack, _restores) = (_restores != view.State.Restores, view.State.Restores);
        var ended = _peers.Where(one => isRolledBack || view.Self.IsRemoved || !view.Peers.Contains(one.Value.Peer));
        foreach (var (number, worker) in ended.ToList())
        {
            _peers.Remove(number);
            await worker.DisposeAsync();
            _maintainedAt = null;
        }

        if (view.Self.IsRemoved)
        {
            return;
        }

        foreach (var peer in view.Peers)
        {
            if (!_peers.TryGetValue(peer.Member.Number, out var worker))
            {
                _peers[peer.Member.Number] = worker = new PeerWorker(services, membership, copier, peer);
            }

            // After a restart, the stored findings hold until the peer has sent a page.
            var (trouble, isKnown) = (worker.Trouble, worker.AppliedEpoch > 0);
            await services.ChangeAsync(
                PeerTrouble.SettingOf(peer.Member),
                SiteJson.Default.PeerTrouble,
                old => isKnown || old is null ? trouble : trouble with { Notes = old.Notes, Condition = old.Condition },
                token);
        }

        if (view.IsDeciding)
        {
            await deletions.ReviewAsync(token);
        }

        if (view.State.RestoredFrom is not null)
        {
            await ResumeAsync(view, token);
        }

        if (_maintainedAt is not { } last || services.Time.GetElapsedTime(last) >= MaintenanceInterval)
        {
            await ForgetRemovedAsync(view, token);
            await new BucketSteps(services).ReviewAsync(view.IsDeciding, token);
            await _purge.RunOnceAsync(view, token);
            _maintainedAt = services.Time.GetTimestamp();
        }
    }

    /// <summary>A comparison with every peer returns the site's own later writes, and raises its clocks.</summary>
    private async Task ResumeAsync(GroupView view, CancellationToken token)
    {
        if (view.IsPrimary && !view.IsDeciding)
        {
            if (view.Peers.Count == 0)
            {
                await administration.PromoteAsync(token);
            }

            return;
        }

        foreach (var peer in view.Peers)
        {
            // Writes under the old settings of a bucket could replace versions that the group keeps.
            if (_peers[peer.Member.Number].AppliedEpoch != view.Group.Epoch
                || await PeerProgress.FindAsync(services, peer.Member, token) is not { Comparison: null })
            {
                return;
            }
        }

        await services.Sites.ResumeAsync(view.State, token);
        Log.WritesResume(services.Logger);
    }

    private async Task ForgetRemovedAsync(GroupView view, CancellationToken token)
    {
        foreach (var removed in view.Group.Members.Where(one => one.IsRemoved))
        {
            await FirstCopy.ChangeAsync(services, removed.Number, _ => null, token);
            await services.Feed.Readers.RemoveAsync(PeerReaders.NameOf(removed), token);
            await services.ChangeAsync(
                PeerProgress.SettingOf(removed), SiteJson.Default.PeerProgress, _ => null, token);
            await services.ChangeAsync(PeerTrouble.SettingOf(removed), SiteJson.Default.PeerTrouble, _ => null, token);
        }
    }
}
