using Ambry.Metadata.Feed;
using Ambry.Sites.Group;
using Ambry.Sites.Pulling;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Checks;

/// <summary>Finds out whether sites have merged each other's changes. Stateless.</summary>
internal sealed class SiteSurvey(SiteServices services, Membership membership)
{
    public async ValueTask<SiteProgress> ReadOwnAsync(CancellationToken token)
    {
        Dictionary<int, string> merged = [];
        foreach (var peer in (await membership.RequireAsync(token)).Peers)
        {
            // The sequences of a feed repeat after a rollback.
            if (await PeerProgress.FindAsync(services, peer.Member, token) is { Comparison: null } progress
                && !(progress.PeerRestores < peer.Contact?.Header?.Restores))
            {
                merged[peer.Member.Number] = progress.Merged;
            }
        }

        return new SiteProgress($"{await services.Feed.GetHeadAsync(token)}", merged);
    }

    /// <summary>
    /// Waits until every site has all that any site had at the call. False also if one does not answer.
    /// </summary>
    public ValueTask<bool> WaitForAllAsync(TimeSpan limit, CancellationToken token) =>
        WaitAsync(_ => true, _ => true, limit, token);

    /// <summary>Waits until this site has all that its peers had at the call.</summary>
    public ValueTask<bool> WaitForOwnAsync(TimeSpan limit, CancellationToken token) =>
        WaitAsync(_ => true, peer => peer is null, limit, token);

    /// <summary>Waits until this site has all that one peer had at the call.</summary>
    public ValueTask<bool> WaitForOwnAsync(SiteClient other, TimeSpan limit, CancellationToken token) =>
        WaitAsync(peer => peer == other, peer => peer is null, limit, token);

    /// <summary>Waits until this site and one peer have all that either had at the call.</summary>
    public ValueTask<bool> WaitForPairAsync(SiteClient other, TimeSpan limit, CancellationToken token) =>
        WaitAsync(peer => peer == other, _ => true, limit, token);

    /// <param name="isAsked">Chooses the peers that take part.</param>
    /// <param name="mustHave">Chooses the sites that must catch up; null stands for this one.</param>
    private async ValueTask<bool> WaitAsync(
        Func<SiteClient, bool> isAsked, Func<SiteClient?, bool> mustHave, TimeSpan limit, CancellationToken token)
    {
        var view = await membership.RequireAsync(token);
        SiteClient?[] sites = [null, .. view.Peers.Where(isAsked)];
        try
        {
            var start = await Task.WhenAll(sites.Select(ReadAsync));
            return await services.WaitAsync(
                async () =>
                    (await Task.WhenAll(sites.Where(mustHave).Select(one => HasAllAsync(one, start)))).All(has => has),
                limit,
                token);
        }
        catch (IOException)
        {
            return false;
        }

        async Task<SiteProgress> ReadAsync(SiteClient? site) =>
            await (site is null ? ReadOwnAsync(token) : site.CallAsync(SiteCalls.Progress, new Nothing(), token));

        async Task<bool> HasAllAsync(SiteClient? site, SiteProgress[] start)
        {
            var merged = (await ReadAsync(site)).Merged;
            return sites.Zip(start).All(other => other.First == site
                || (merged.TryGetValue(other.First?.Member.Number ?? view.State.Site, out string? cursor)
                    && FeedCursor.TryParse(cursor)!.Covers(FeedCursor.TryParse(other.Second.Heads)!)));
        }
    }
}
