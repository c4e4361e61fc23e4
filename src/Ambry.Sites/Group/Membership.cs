using System.Collections.Concurrent;
using Ambry.Metadata.Sites;
using Ambry.Sites.Pulling;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Group;

/// <summary>Reads and changes this site's copy of the group, and keeps a client for each peer. Thread safe.</summary>
internal sealed class Membership(SiteServices services)
{
    private readonly ConcurrentDictionary<int, SiteClient> _clients = [];
    private volatile GroupView? _known;
    private RollbackGuard? _guard;

    /// <summary>As of the last read, which a worker repeats every second. Null outside a group.</summary>
    public GroupView? Known => _known;

    public RollbackGuard Guard => LazyInitializer.EnsureInitialized(ref _guard, () => new(services, this));

    /// <summary>Null outside a group.</summary>
    public async ValueTask<GroupView?> FindAsync(CancellationToken token)
    {
        if (services.Refusal is not null
            || await services.FindAsync(SharedNames.Group, SiteJson.Default.SiteGroup, token) is not { } group
            || await services.Sites.FindStateAsync(token) is not { } state)
        {
            return null;
        }

        var peers = group.Present().Where(one => one.Number != state.Site).Select(ClientOf);
        var marks = await services.FindAsync(HistoryMarks.SettingName, SiteJson.Default.HistoryMarks, token);
        var view = new GroupView(group, state, [.. peers], marks ?? HistoryMarks.None);
        bool isFirstCopy = _known?.IsFirstCopy != false && await FirstCopy.IsRunningAsync(services, view, token);
        return _known = view with { IsFirstCopy = isFirstCopy };
    }

    public async ValueTask<GroupView> RequireAsync(CancellationToken token) =>
        await FindAsync(token)
        ?? throw new SiteRefusedException(services.Refusal ?? "this store belongs to no group of sites");

    public async ValueTask<GroupView> ChangeAsync(Func<SiteGroup, SiteGroup> change, CancellationToken token)
    {
        await services.ChangeAsync(
            SharedNames.Group, SiteJson.Default.SiteGroup, group => group is null ? null : change(group), token);
        return await FenceAsync(await RequireAsync(token), token);
    }

    /// <summary>Makes a removed site refuse writes, which no other site would receive.</summary>
    public async ValueTask<GroupView> FenceAsync(GroupView view, CancellationToken token)
    {
        if (view is not { Self.IsRemoved: true, State.RestoredFrom: null })
        {
            return view;
        }

        var now = services.Time.GetUtcNow();
        await services.Metadata.Control.RefuseWritesAsync(view.State, now, now, token);
        Log.Removed(services.Logger);
        return await RequireAsync(token);
    }

    public async ValueTask<SiteStanding> ReadStandingAsync(CancellationToken token)
    {
        var state = await services.Sites.FindStateAsync(token);
        var restored = state?.RestoredFrom;
        var purge = await services.FindAsync(PurgeState.SettingName, SiteJson.Default.PurgeState, token);

        // The newest record of an idle store dates a rollback too early. No note is made during a restore.
        bool isNoteNewer = purge?.NotedAt > restored && purge.NotedAt <= services.Time.GetUtcNow();
        return new SiteStanding(isNoteNewer ? purge!.NotedAt : restored, purge?.PurgedBefore, state?.Restores ?? 0);
    }

    /// <summary>Keeps a site with an old backup from bringing deleted versions back.</summary>
    public async ValueTask CheckStandingAsync(SiteStanding theirs, CancellationToken token)
    {
        var own = await ReadStandingAsync(token);
        if (own.IsTooOldFor(theirs) || theirs.IsTooOldFor(own))
        {
            throw new SiteRefusedException(
                $"{(own.IsTooOldFor(theirs) ? "this site" : "it")} was restored from a backup that lacks deletions "
                + $"whose {PeerTrouble.Purged}; remove that site, and join an empty store in its place");
        }

        // A site that joins after a purge lacks those tombstones too.
        if (theirs.PurgedBefore is { } purged && !(own.PurgedBefore >= purged))
        {
            await PurgeState.RaiseAsync(services, purged, token);
        }
    }

    private SiteClient ClientOf(SiteMember member)
    {
        var client = _clients.GetOrAdd(member.Number, _ => new SiteClient(services, member, Guard));
        client.Member = member;
        return client;
    }
}

/// <summary>The group as one site sees it at one moment. Immutable.</summary>
internal sealed record GroupView(SiteGroup Group, SiteState State, IReadOnlyList<SiteClient> Peers, HistoryMarks Marks)
{
    public SiteMember Self => Group.Find(State.Site)!;

    /// <summary>Whether this new site still lacks versions that the group had when it joined.</summary>
    public bool IsFirstCopy { get; init; }

    public bool IsPrimary => Group.Primary == State.Site;

    /// <summary>A restored primary has lost decisions, so it makes no more until an operator promotes it.</summary>
    public bool IsDeciding => IsPrimary && Group.PrimaryRestores == State.Restores && !Self.IsRemoved;

    /// <summary>Null at the primary, and if the primary was removed.</summary>
    public SiteClient? Primary => Peers.FirstOrDefault(peer => peer.Member.Number == Group.Primary);

    public SiteClient Require(string name) =>
        Peers.FirstOrDefault(peer => peer.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        ?? throw new SiteRefusedException($"this site has no peer {name}");
}
