using Ambry.Metadata;
using Ambry.Sites.Control;
using Ambry.Sites.Pulling;
using Ambry.Sites.Serving;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Group;

/// <summary>
/// The copy of all data to a new site. That site stores this record until it has all versions, and the site that
/// admitted it stores one until the new site has confirmed them. Immutable.
/// </summary>
/// <param name="Source">The number of the site that admitted the new one.</param>
/// <param name="Amount">The source's objects, as far as it has counted them.</param>
internal sealed record FirstCopy(int Source, DateTimeOffset Began, Usage Amount = default, bool IsCounted = false)
{
    /// <summary>A count stores its sum, or ends, after so many versions: about a second.</summary>
    public const int StepVersions = 100_000;

    public static string SettingOf(int site) => FormattableString.Invariant($"site/first-copy/{site}");

    public static ValueTask<FirstCopy?> FindAsync(SiteServices services, int site, CancellationToken token) =>
        services.FindAsync(SettingOf(site), SiteJson.Default.FirstCopy, token);

    public static async ValueTask ChangeAsync(
        SiteServices services, int site, Func<FirstCopy?, FirstCopy?> change, CancellationToken token) =>
        await services.ChangeAsync(SettingOf(site), SiteJson.Default.FirstCopy, change, token);

    /// <summary>Whether this site still lacks a part of its first copy. Removes the record once it does not.</summary>
    public static async ValueTask<bool> IsRunningAsync(SiteServices services, GroupView view, CancellationToken token)
    {
        if (await FindAsync(services, view.State.Site, token) is not { } copy)
        {
            return false;
        }

        bool hasSource = view.Group.Find(copy.Source) is { IsRemoved: false };
        foreach (var peer in view.Peers.Where(one => !hasSource || one.Member.Number == copy.Source))
        {
            // Failed versions have their own report, and hold back only the scan of the tombstones.
            if (await PeerProgress.FindAsync(services, peer.Member, token) is null or { Comparison.OfRemovals: false }
                || await services.Metadata.Settings.FindAsync(ControlCopier.MarkSetting, token) is null)
            {
                return true;
            }
        }

        await ChangeAsync(services, view.State.Site, _ => null, token);
        return false;
    }

    /// <summary>Counts this site's objects. The usage counters may be off, and cannot be turned off again.</summary>
    /// <param name="goesOn">Receives the sum after each step.</param>
    public static async Task<Usage> CountAsync(
        SiteServices services, Func<Usage, ValueTask<bool>> goesOn, CancellationToken token)
    {
        Usage sum = default;
        foreach (var bucket in await services.Metadata.ListBucketsAsync(token))
        {
            await foreach (var item in services.Metadata.WalkVersionsAsync(bucket, VersionWalk.All, token))
            {
                sum += new Usage(item.Version!.SizeBytes, 1);
                if (sum.Objects % StepVersions == 0 && !await goesOn(sum))
                {
                    return sum;
                }
            }
        }

        return sum;
    }

    /// <summary>At the source, counts the amount for a new peer. Returns once that peer has confirmed it.</summary>
    public static async Task WatchAsync(SiteServices services, SiteMember peer, CancellationToken token)
    {
        if (await FindAsync(services, peer.Number, token) is not { } copy)
        {
            return;
        }

        if (!copy.IsCounted)
        {
            var amount = await CountAsync(services, sum => StoreAsync(copy with { Amount = sum }), token);
            await StoreAsync(copy with { Amount = amount, IsCounted = true });
        }

        var readers = new PeerReaders(services);
        await services.WaitAsync(
            async () => await readers.FindMergedAsync(peer, token) is not null, TimeSpan.MaxValue, token);
        await StoreAsync(null);

        async ValueTask<bool> StoreAsync(FirstCopy? next)
        {
            await ChangeAsync(services, peer.Number, stored => stored is null ? null : next, token);
            return true;
        }
    }
}
