using Ambry.Metadata.Feed;
using Ambry.Sites.Group;
using Ambry.Sites.Pulling;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Checks;

/// <summary>Describes the data that this site lacks, before an operator relies on it. Stateless.</summary>
internal sealed class Shortfall(SiteServices services, Membership membership)
{
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(5);

    /// <summary>Returns null unless the first copy still runs.</summary>
    public async ValueTask<string?> OfFirstCopyAsync(GroupView view, CancellationToken token)
    {
        if (!view.IsFirstCopy)
        {
            return null;
        }

        long here = (await FirstCopy.CountAsync(services, _ => new(false), token)).Objects;
        string all = "an unknown number of";
        foreach (var peer in view.Peers)
        {
            string name = PeerTrouble.SettingOf(peer.Member);
            if (await services.FindAsync(name, SiteJson.Default.PeerTrouble, token)
                is { Condition.FirstCopy: { Objects: > 0 } amount })
            {
                all = FormattableString.Invariant($"at least {amount.Objects}");
            }
        }

        string bound = here < FirstCopy.StepVersions ? "" : "over ";
        return FormattableString.Invariant($"this site's first copy is not complete: it has {bound}{here} of {all} ")
            + "versions";
    }

    /// <summary>Waits briefly for a peer's changes. The text is null if this site has them all.</summary>
    /// <returns>Also whether the peer could still deliver them.</returns>
    public async ValueTask<(string? Text, bool IsAvailable)> OfPeerAsync(SiteClient peer, CancellationToken token)
    {
        SiteProgress? theirs = await TryAskAsync(peer, token);
        var survey = new SiteSurvey(services, membership);
        bool isAvailable = theirs is not null && peer.Contact?.Header is not { IsRestoring: true };
        bool hasAll = isAvailable && await survey.WaitForOwnAsync(peer, CatchUpLimit, token);
        var progress = await PeerProgress.FindAsync(services, peer.Member, token);
        long lacking = progress?.FailedCount + progress?.SkippedCount ?? 0;
        string? text = lacking > 0 ? $"this site has not merged {lacking} of the versions of {peer.Name}"
            : hasAll ? null
            : theirs is null ? $"{peer.Name} does not answer, so its last changes are unknown"
            : progress is not { Comparison: null } ? $"this site has not finished its comparison with {peer.Name}"
            : $"this site lacks up to {CountBetween(progress.Merged, theirs.Heads)} changes of {peer.Name}";
        return (text, isAvailable);
    }

    private static long CountBetween(string from, string to) =>
        FeedCursor.TryParse(from)!.Positions.Zip(FeedCursor.TryParse(to)!.Positions)
            .Sum(pair => Math.Max(0, (long)pair.Second.Sequence - (long)pair.First.Sequence));

    private static async ValueTask<SiteProgress?> TryAskAsync(SiteClient peer, CancellationToken token)
    {
        try
        {
            return await peer.CallAsync(SiteCalls.Progress, new Nothing(), token);
        }
        catch (IOException)
        {
            return null;
        }
    }
}
