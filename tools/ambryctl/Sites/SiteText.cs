using Ambry.Admin.Api;
using Ambry.Protocol;

namespace Ambry.Control.Sites;

/// <summary>The text output of `ambryctl site`. Pure.</summary>
internal static class SiteText
{
    private const int FailedMax = 20;

    public static string Advise(SiteInvitation added)
    {
        int more = added.UnversionedCount - added.Unversioned.Count;
        return "Start an empty store with --site-listen, and run there: ambryctl site join INVITATION\n"
            + "The invitation is secret: it gives one store all data and keys. It is valid for a day.\n"
            + "This store is a site for good, and can no longer import."
            + (added.UnversionedCount == 0
                ? ""
                : "\nIn these buckets versioning is not enabled, so the later of two concurrent writes wins: "
                    + $"{(PlainText)string.Join(", ", added.Unversioned)}{(more > 0 ? $" and {more} more" : "")}");
    }

    public static string Describe(SiteBucket bucket) =>
        $"{(PlainText)bucket.Name}: writing site {(PlainText)(bucket.WritingSite ?? SiteApi.AnySite)}, "
        + $"peer reads {(bucket.PeerReads ? "on" : "off")}";

    public static string Describe(SiteStatus status) => string.Join('\n', LinesOf(status).Select(line => $"{line}"));

    private static IEnumerable<PlainText> LinesOf(SiteStatus status)
    {
        if (status.Site is { } site)
        {
            string role = site.IsRemoved == true ? "removed"
                : site.Name == site.Primary ? "primary"
                : $"secondary, the primary is {site.Primary}";
            yield return $"site {site.Name}: {role}, epoch {site.Epoch}";
            yield return "at risk: " + (status.Peers.Count == 0 ? "all data; there is no peer" : Describe(site.AtRisk));
            if (site.RolledBackAt is { } detected)
            {
                yield return $"last rollback: detected {detected:u}";
            }
        }
        else
        {
            yield return "this store belongs to no group of sites; see 'ambryctl site add'";
        }

        foreach (string line in status.Peers.SelectMany(LinesOf).Concat((status.Removed ?? []).SelectMany(LinesOf)))
        {
            yield return line;
        }

        foreach (OpenSiteInvitation open in status.Invitations ?? [])
        {
            yield return $"invitation for {open.Name}: open until {open.ExpiresAt:u}; 'site withdraw' ends it";
        }

        if (status.BlockedKeys.Count > 0)
        {
            yield return $"blocked keys: {string.Join(", ", status.BlockedKeys)}";
        }

        foreach (StatusFinding finding in status.Problems)
        {
            yield return "";
            yield return finding.Problem;
            yield return $"  {finding.Remedy}";
        }
    }

    private static IEnumerable<string> LinesOf(RemovedSite site)
    {
        yield return $"the removed site {site.Name} still knows:";
        if (site.SessionKey)
        {
            yield return "  the key of sessions; run 'ambryctl session revoke --all'";
        }

        if (site.AccessKeyCount > 0)
        {
            yield return $"  the secrets of {Formats.Count(site.AccessKeyCount, "access key")}: "
                + string.Join(", ", site.AccessKeys.Take(FailedMax))
                + $"{(site.AccessKeyCount > FailedMax ? ", …" : "")}; replace or delete them";
        }

        foreach (string key in site.MasterKeys)
        {
            yield return $"  the master key {key}; "
                + (key == "aws/s3" ? "rotate the ring key at every site" : $"run 'ambryctl kms rotate {key}'");
        }
    }

    private static string Describe(ChangesAtRisk risk) => risk switch
    {
        { Changes: 0, IsLowerBound: false } => "nothing",
        { Changes: 0 } => "unknown until a peer has compared itself with this site",
        _ => $"{(risk.IsLowerBound ? "at least " : "")}{Formats.Count(risk.Changes, "change")}, "
            + $"{Formats.Bytes(risk.SizeBytes)}, the oldest {risk.AgeSeconds} s old",
    };

    private static IEnumerable<string> LinesOf(string state, IReadOnlyList<FailedSiteVersion> listed, long count)
    {
        foreach (FailedSiteVersion one in listed.Take(FailedMax))
        {
            yield return $"  {state}: {one.Bucket}/{one.Key}: {one.Cause}";
        }

        if (count - Math.Min(listed.Count, FailedMax) is > 0 and var more)
        {
            yield return $"  and {more} more, which --json lists{(count > listed.Count ? " in part" : "")}";
        }
    }

    private static IEnumerable<string> LinesOf(PeerSite peer)
    {
        string state = peer.Fault is not null ? "not followed"
            : peer.ComparesAt is { } bucket ? $"comparing {bucket}".TrimEnd()
            : "followed";
        yield return $"peer {peer.Name} ({string.Join(", ", peer.Addresses)}): {state}; " + (peer.IsComparing
            ? "it still compares itself with this site"
            : $"it lacks {Formats.Count(peer.Backlog, "record")}, lag {peer.LagSeconds} s")
            + (peer.ClockSkewSeconds is { } skew and not 0 ? $"; clock {skew:+0;-0} s" : "");
        foreach (string line in LinesOf("failed", peer.Failed, peer.FailedCount ?? peer.Failed.Count)
            .Concat(LinesOf("skipped", peer.Skipped ?? [], peer.SkippedCount ?? 0)))
        {
            yield return line;
        }

        foreach (string note in peer.Notes)
        {
            yield return $"  note: {note}";
        }
    }
}
