using Ambry.Admin.Api;
using Ambry.Sites;
using Ambry.Sites.Checks;

namespace Ambry.Admin.Status;

/// <summary>The findings of a site, with the threshold of tools/monitoring/alerts.yml. Stateless.</summary>
internal static class SiteRules
{
    private static readonly TimeSpan AtRiskAgeMax = TimeSpan.FromMinutes(15);

    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public static async ValueTask<StatusFinding[]> AskAsync(ProcessView view, CancellationToken token) =>
        view.Node.Sites is { } sites && await sites.ReadReportAsync(token) is { } report
            ? [.. Check(report, view.Time.GetUtcNow())]
            : [];

    public static IEnumerable<StatusFinding> Check(SiteReport report, DateTimeOffset now)
    {
        if (report.IsRemoved)
        {
            yield return Failing(
                "siteRemoved",
                "This site was removed from its group. It refuses writes, and its data is no longer updated",
                "Send its clients to another site. Copy the changes at risk there, and then stop this one.",
                "a-removed-site");
            yield break;
        }

        if (report.IsFirstCopy)
        {
            yield return Attention(
                "siteFirstCopy",
                "This new site has not yet copied all data of its group",
                "Wait. Until then, do not promote it or remove another site.",
                "the-first-copy");
        }

        if (report.RestoredFrom is { } backup)
        {
            yield return Failing(
                "siteRestoring",
                $"This site was restored or rolled back to its state of {backup:u}, and refuses writes",
                "It accepts writes once it has compared itself with every peer. Remove a peer that is lost.",
                "a-restored-site");
        }

        if (report.NeedsPromotion)
        {
            yield return Attention(
                "sitePromotion",
                $"The primary site {report.Primary} was restored, rolled back or removed, so buckets and users "
                + "cannot be changed",
                $"Run `ambryctl site promote --yes` at a site other than {report.Primary}, which lacks later changes.",
                "a-restored-primary");
        }

        if (now - report.AtRisk.Oldest > AtRiskAgeMax)
        {
            yield return Attention(
                "siteAtRisk",
                $"No other site has confirmed this site's changes since {report.AtRisk.Oldest:u}",
                "Run `ambryctl site status` at the peers, and check the link's bandwidth.",
                "a-peer-is-not-followed");
        }

        foreach (StatusFinding finding in report.Peers.SelectMany(peer => Check(peer).Concat(CheckCopy(peer, now))))
        {
            yield return finding;
        }
    }

    private static IEnumerable<StatusFinding> Check(PeerReport peer)
    {
        if (peer.FaultCode == PeerReport.SiteFull)
        {
            yield return Attention(
                "sitePeer",
                $"The site {peer.Name} cannot be followed: {peer.Fault}",
                "Add disks here, or delete objects at any site.",
                "a-full-site");
        }
        else if (peer.Fault is { } fault)
        {
            bool isTooOld = peer.FaultCode == PeerReport.BackupTooOld;
            yield return Attention(
                "sitePeer",
                $"The site {peer.Name} cannot be followed: {fault}",
                isTooOld
                    ? "The backup is too old. Run `ambryctl site remove` for its site, and join an empty store."
                    : "Check that site and the link. If it has moved, run "
                        + $"`ambryctl site address {peer.Name} HOST:PORT`. Remove a site that is lost.",
                isTooOld ? "a-restored-site" : "a-peer-is-not-followed");
        }
        else if (peer.IsUnreached)
        {
            yield return Attention(
                "sitePeer",
                $"The site {peer.Name} has not answered this gateway since its start",
                "Check that site and the link.",
                "a-peer-is-not-followed");
        }

        if (peer.IsRestoring)
        {
            yield return Attention(
                "sitePeerRestoring",
                $"The site {peer.Name} was restored or rolled back, and has not caught up",
                "Run `ambryctl site status` there.",
                "a-restored-site");
        }

        if (peer.Skew is { } skew && skew.Duration() > SiteOptions.SkewMax)
        {
            yield return Attention(
                "siteClock",
                $"The clock of the site {peer.Name} is {(long)skew.Duration().TotalSeconds} s "
                + $"{(skew > TimeSpan.Zero ? "ahead of" : "behind")} this gateway's",
                "Correct the wrong clock. Until then, the earlier of two concurrent writes may win.",
                "a-wrong-clock");
        }
    }

    private static IEnumerable<StatusFinding> CheckCopy(PeerReport peer, DateTimeOffset now)
    {
        if (peer.IsComparing || peer.ComparesAt is not null)
        {
            yield return Attention(
                "siteComparing",
                $"The comparison with {peer.Name} is not complete, so "
                + $"{(peer.IsComparing ? "that" : "this")} site may lack any version",
                "Wait, and do not rely on that copy yet.",
                "the-first-copy");
        }

        if (peer.Uncopied > 0 || (!peer.IsComparing && now - peer.LacksSince > SiteOptions.LagMax))
        {
            yield return Attention(
                "sitePeerBehind",
                peer.Uncopied > 0
                    ? $"The site {peer.Name} has not copied {peer.Uncopied} of this site's versions and settings"
                    : $"The site {peer.Name} has not confirmed this site's changes since {peer.LacksSince:u}",
                "Run `ambryctl site status` there.",
                "a-peer-is-not-followed");
        }

        if (peer is { IsAhead: true, ComparesAt: null, Fault: null, FailedCount: 0 })
        {
            yield return Attention(
                "siteBehind",
                $"This site lacks changes that {peer.Name} has had for over a minute",
                "Check the link's bandwidth. `ambryctl site status` there shows the amount.",
                "a-peer-is-not-followed");
        }

        if (peer.SkippedCount > 0)
        {
            yield return Attention(
                "siteSkipped",
                $"This site lacks {peer.SkippedCount} of the versions of {peer.Name}, which were given up",
                $"Remove the cause or delete them there, and then run `ambryctl site retry {peer.Name}`.",
                "failed-versions");
        }

        if (peer.FailedCount > 0)
        {
            yield return Attention(
                "siteFailed",
                $"This site cannot merge {peer.FailedCount} of the versions of {peer.Name}",
                $"Remove the cause in `ambryctl site status`, or run `ambryctl site give-up {peer.Name} BUCKET`.",
                "failed-versions");
        }

        if (peer.Notes.Count > 0)
        {
            yield return Attention(
                "siteBuckets",
                $"Buckets or settings differ between this site and {peer.Name}",
                "Follow the notes of `ambryctl site status`.",
                "buckets-that-differ");
        }
    }

    private static StatusFinding Attention(string kind, string problem, string remedy, string anchor) =>
        Findings.Attention(kind, problem, remedy, "site-recovery.md#" + anchor);

    private static StatusFinding Failing(string kind, string problem, string remedy, string anchor) =>
        Findings.Failing(kind, problem, remedy, "site-recovery.md#" + anchor);
}
