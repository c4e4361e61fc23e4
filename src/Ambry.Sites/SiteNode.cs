using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Sites.Checks;
using Ambry.Sites.Control;
using Ambry.Sites.Group;
using Ambry.Sites.Pulling;
using Ambry.Sites.Serving;
using Ambry.Sites.Wire;

namespace Ambry.Sites;

/// <summary>
/// All that one gateway process does for its site. It does nothing until the store is in a group. Thread safe; one
/// caller runs <see cref="RunOnceAsync"/> about every second, and disposes the node after its last run.
/// </summary>
public sealed class SiteNode : IAsyncDisposable
{
    private static readonly TimeSpan ReportPause = TimeSpan.FromSeconds(5);

    /// <summary>How long a finding that this site has caught up holds, and how long the site waits for it.</summary>
    private static readonly TimeSpan CaughtUpLife = TimeSpan.FromSeconds(5);

    private readonly SiteServices _services;
    private readonly Membership _membership;
    private readonly SiteReports _reports;
    private readonly WorkLease _lease;
    private readonly BucketDeletions _deletions;
    private readonly ClockWatch _clock;
    private readonly PeerGreetings _greetings;
    private readonly HashSet<SiteClient> _skewed = [];
    private readonly CancellationTokenSource _stop = new();
    private Task _working = Task.CompletedTask;
    private volatile SiteWorker? _worker;
    private volatile Finding? _caughtUp;
    private (long At, SiteReport Report)? _reported;

    public SiteNode(SiteServices services)
    {
        (_services, _membership, _reports) = (services, new Membership(services), new SiteReports(services));
        var control = new GroupControl(services, _membership);
        _deletions = control.Decisions.Deletions;
        Joins = new SiteJoins(services, _membership);
        Administration = new SiteAdministration(services, _membership);
        Holds = new PeerHolds(services, _membership);
        Service = new SiteService(services, _membership, Joins, control, Holds);
        Reads = new SiteReads(services, _membership);
        Verification = new SiteVerification(services, _membership);
        Repair = new SiteRepair(services, _membership);
        _lease = new WorkLease(
            services.Metadata.Settings, "site/lease", services.Ids.NextId(), services.Time, services.Options.IsShared);
        _greetings = new PeerGreetings(services, _stop.Token);
        _clock = new ClockWatch(services);
        services.Metadata.Control.Use(services.Refusal is null ? control : services.Local);
    }

    public SiteJoins Joins { get; }

    public SiteAdministration Administration { get; }

    public SiteService Service { get; }

    public SiteReads Reads { get; }

    public PeerHolds Holds { get; }

    public SiteVerification Verification { get; }

    public SiteRepair Repair { get; }

    /// <summary>Why clients should use another site; null if they can use this one.</summary>
    public string? Fault => _membership.Known switch
    {
        { Self.IsRemoved: true } => "this site was removed from its group",
        { IsFirstCopy: true } => "this new site still copies the data of its group",
        _ => null,
    };

    /// <summary>Reads the group now. Call it once before the process serves clients.</summary>
    public async ValueTask<bool> IsInGroupAsync(CancellationToken token) =>
        await _membership.FindAsync(token) is not null;

    /// <summary>Null outside a group. It asks no peer, so it also answers at once during a cut.</summary>
    public async ValueTask<SiteReport?> ReadReportAsync(CancellationToken token) =>
        await _membership.FindAsync(token) is { } view ? await _reports.ReadAsync(view, token) : null;

    /// <summary>
    /// Whether this store may remove versions or master keys by its own view: outside a group, and at a primary that
    /// has all that its peers had a moment ago, and whose clock is not far ahead of theirs.
    /// </summary>
    public async ValueTask<bool> MayExpireAsync(CancellationToken token)
    {
        // A jump of the wall clock also ends a finding.
        if (_caughtUp is not { } finding || _services.Time.GetElapsedTime(finding.At) >= CaughtUpLife
            || (_services.Time.GetUtcNow() - finding.WallAt).Duration() >= CaughtUpLife)
        {
            // The survey may reveal a rollback, so the group is read again.
            bool mayExpire = await _membership.FindAsync(token) is not { } view
                || (view is { IsDeciding: true, State.RestoredFrom: null }
                    && await new SiteSurvey(_services, _membership).WaitForOwnAsync(CaughtUpLife, token)
                    && (await _membership.RequireAsync(token)).IsDeciding
                    && !IsClockAhead(view));
            _caughtUp = finding = new Finding(mayExpire, _services.Time.GetTimestamp(), _services.Time.GetUtcNow());
        }

        return finding.IsTrue;
    }

    /// <summary>
    /// Whether lifecycle rules may abort this site's uploads. Until a peer has answered, the rules may be those of an
    /// older copy of the site's files.
    /// </summary>
    public async ValueTask<bool> MayAbortAsync(CancellationToken token) =>
        await _membership.FindAsync(token) is not { } view
        || (view.State.RestoredFrom is null && !IsClockAhead(view)
            && (view.Peers.Count == 0 || view.Peers.Any(peer => peer.Contact is not null)));

    /// <summary>Tries for the lease of the site's work, and reports the faults of that work.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        // A fork of a site would wait for its peers after a restore.
        if (_services is { Refusal: not null, Feed.IsOn: true }
            && await _services.Sites.FindStateAsync(token) is { RestoredFrom: not null } restored)
        {
            await _services.Sites.ResumeAsync(restored, token);
        }

        // A site's feed is on, so any other store needs no look-up.
        if (!_services.Feed.IsOn || await _membership.FindAsync(token) is not { } view)
        {
            return 0;
        }

        await Administration.PublishAddressAsync(view, token);
        string? greetingFault = _greetings.Renew(view.Peers);
        if (_working.IsCompleted)
        {
            string? lost = _working.Exception?.GetBaseException().Message;
            _working = _lease.RunAsync(WorkAsync, CancellationToken.None).AsTask();
            Fail(lost);
        }

        LogSkews(view);
        if (_reported is not { } last || _services.Time.GetElapsedTime(last.At) >= ReportPause)
        {
            _reported = last = (_services.Time.GetTimestamp(), await _reports.ReadAsync(view, token));
            _services.Metrics.Publish(last.Report);
        }

        Fail(_worker?.Fault ?? last.Report.Peers.Where(peer => peer.Fault is not null)
            .Select(peer => $"the site {peer.Name} cannot be followed: {peer.Fault}").FirstOrDefault());
        Fail(greetingFault);
        await _clock.RunOnceAsync(token);
        return 0;
    }

    /// <summary>Ends the work and releases its lease, so that another gateway goes on at once.</summary>
    public async ValueTask DisposeAsync()
    {
        _stop.Cancel();
        await Lanes.EndOfAsync(_working);
        await _greetings.Ended;
        _stop.Dispose();
    }

    private static void Fail(string? cause)
    {
        if (cause is not null)
        {
            WorkerStatus.Fail(cause);
        }
    }

    private static bool IsClockAhead(GroupView view) =>
        view.Peers.Any(peer => -peer.Contact?.Skew > SiteOptions.ExpirySkewMax);

    private void LogSkews(GroupView view)
    {
        foreach (var peer in view.Peers)
        {
            var skew = peer.Contact?.Skew ?? TimeSpan.Zero;
            if (skew.Duration() > SiteOptions.SkewMax && _skewed.Add(peer))
            {
                Log.ClocksDiffer(_services.Logger, peer.Name, (long)skew.TotalSeconds);
            }
            else if (skew.Duration() <= SiteOptions.SkewMax && _skewed.Remove(peer))
            {
                Log.ClocksAgree(_services.Logger, peer.Name);
            }
        }
    }

    private async ValueTask WorkAsync(CancellationToken leased)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(leased, _stop.Token);
        _worker = new SiteWorker(_services, _membership, Administration, _deletions);
        await _worker.RunAsync(either.Token);
        _worker = null;
    }

    private sealed record Finding(bool IsTrue, long At, DateTimeOffset WallAt);
}
