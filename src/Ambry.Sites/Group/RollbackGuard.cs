using Ambry.Metadata;
using Ambry.Sites.Pulling;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Group;

/// <summary>
/// Detects that this site runs on an older copy of its files, and then treats it as restored. A peer stores a new mark
/// of this site before it relies on this site's state, and returns the mark in every message. A peer's count rises only
/// in a call that has passed the check, so no writes during a cut can hide a rollback. Thread safe;
/// <c>_marking</c> lets one call at a time mark a rollback, and is taken before <c>_changing</c>.
/// </summary>
internal sealed class RollbackGuard(SiteServices services, Membership membership)
{
    private readonly SemaphoreSlim _marking = new(1);
    private readonly SemaphoreSlim _changing = new(1);

    /// <summary>Call it only after the group has been read.</summary>
    public SiteHeader HeaderFor(SiteMember peer)
    {
        var view = membership.Known!;
        return new SiteHeader(
            services.Time.GetUtcNow(),
            view.State.Restores,
            view.State.RestoredFrom is not null,
            view.Marks.Seen.GetValueOrDefault(peer.Number));
    }

    /// <summary>Returns a durable mark, which covers all that this site has read before the call.</summary>
    public async ValueTask<HistoryMark> IssueAsync(SiteMember peer, CancellationToken token)
    {
        int restores = (await membership.RequireAsync(token)).State.Restores;
        var stored = await ChangeAsync(
            marks => marks with { Issued = marks.Issued.SetItem(peer.Number, Next(marks)) }, token);
        return stored.Issued[peer.Number];

        HistoryMark Next(HistoryMarks marks) => new(restores, CountOf(marks, peer) + 1, services.Time.GetUtcNow());
    }

    /// <summary>Returns false if the header has revealed a rollback. The site refuses writes by then.</summary>
    public async ValueTask<bool> AcceptAsync(SiteMember peer, SiteHeader header, CancellationToken token)
    {
        if (IsLost(header.Seen, membership.Known!, peer) && await TryMarkAsync(peer, header, token))
        {
            return false;
        }

        if (header.Issued is { } mark)
        {
            await ChangeAsync(
                marks => marks.Seen.GetValueOrDefault(peer.Number)?.IsAfter(mark.Restores, mark.Count) == true
                    ? marks
                    : marks with { Seen = marks.Seen.SetItem(peer.Number, mark) },
                token);
            await membership.RequireAsync(token);
        }

        return true;
    }

    private static long CountOf(HistoryMarks marks, SiteMember peer) =>
        marks.Issued.GetValueOrDefault(peer.Number)?.Count ?? 0;

    private static bool IsLost(HistoryMark? seen, GroupView view, SiteMember peer) =>
        seen?.IsAfter(view.State.Restores, CountOf(view.Marks, peer)) == true;

    /// <summary>Reads the marks again, because another gateway may have issued the peer's.</summary>
    private async ValueTask<bool> TryMarkAsync(SiteMember peer, SiteHeader header, CancellationToken token)
    {
        await _marking.EnterAsync();
        try
        {
            var view = await membership.RequireAsync(token);
            if (!IsLost(header.Seen, view, peer))
            {
                return false;
            }

            await MarkAsync(view, peer, header, CancellationToken.None);
            return true;
        }
        finally
        {
            _marking.Release();
        }
    }

    /// <summary>The restore's number changes last, so the next message repeats an interrupted marking.</summary>
    private async ValueTask MarkAsync(GroupView view, SiteMember peer, SiteHeader header, CancellationToken token)
    {
        // A note of the purge would date the copy, but may have been made since the start.
        var purge = await PurgeState.VoidNoteAsync(services, token);

        // A copy without marks has at least the deletions of the purges that it has recorded.
        var (now, seen) = (services.Time.GetUtcNow(), header.Seen!);
        var copiedAt = view.Marks.Issued.GetValueOrDefault(peer.Number)?.At
            ?? purge?.PurgedBefore + SiteStanding.Margin
            ?? await StoreProvenance.FindBornAtAsync(services.Metadata.Settings, token)
            ?? DateTimeOffset.UnixEpoch;

        // The clock of a resumed virtual machine goes on from the time of its snapshot.
        bool isClockRight = seen.At <= now && (header.Time - now).Duration() < SiteOptions.SkewMax;
        var rollback = new Rollback(now, copiedAt, isClockRight ? seen.At : copiedAt);
        await ChangeAsync(marks => marks with { LastRollback = rollback }, token);
        await services.Feed.MarkAsync(token);
        await services.Metadata.Control.RefuseWritesAsync(
            view.State with { Restores = seen.Restores }, copiedAt, now, token);
        await membership.RequireAsync(token);
        Log.RolledBack(services.Logger, peer.Name, copiedAt);
    }

    /// <summary>The calls of seven peers would use up each other's attempts, so they take turns.</summary>
    private async ValueTask<HistoryMarks> ChangeAsync(Func<HistoryMarks, HistoryMarks> change, CancellationToken token)
    {
        await _changing.EnterAsync();
        try
        {
            var (name, type) = (HistoryMarks.SettingName, SiteJson.Default.HistoryMarks);
            return (await services.ChangeAsync(name, type, stored => change(stored ?? HistoryMarks.None), token))!;
        }
        finally
        {
            _changing.Release();
        }
    }
}
