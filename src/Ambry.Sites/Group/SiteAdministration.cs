using System.Text;
using Ambry.Metadata;
using Ambry.Sites.Checks;
using Ambry.Sites.Pulling;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Group;

/// <summary>An operator's changes to a group. A refusal is a <see cref="SiteRefusedException"/>. Thread safe.</summary>
public sealed class SiteAdministration
{
    private const int AddressesMax = 16;

    private static readonly TimeSpan NoticeLimit = TimeSpan.FromSeconds(3);

    private readonly SiteServices _services;
    private readonly Membership _membership;

    internal SiteAdministration(SiteServices services, Membership membership) =>
        (_services, _membership) = (services, membership);

    /// <summary>Makes this site the primary. Its buckets and IAM then hold for all sites that it reaches.</summary>
    public async ValueTask PromoteAsync(CancellationToken token) => await PromoteAsync(isForced: false, token);

    /// <inheritdoc cref="PromoteAsync(CancellationToken)"/>
    /// <returns>The data that this site lacks; null for none.</returns>
    public async ValueTask<string?> PromoteAsync(bool isForced, CancellationToken token)
    {
        var view = await _membership.RequireAsync(token);
        if (view.Self.IsRemoved || (!view.IsPrimary && !await HasCopyAsync(token)))
        {
            throw new SiteRefusedException(view.Self.IsRemoved
                ? "this site was removed from its group"
                : "this site has not yet copied the primary's buckets and users, so all sites would lose the users");
        }

        if (!isForced && view.Peers.Count > 0 && view.State.RestoredFrom <= view.Marks.LastRollback?.CopiedAt)
        {
            throw new SiteRefusedException(
                "this site was rolled back, so all sites would return to its old users and bucket settings. "
                + "Promote another site, or accept that with --force");
        }

        string? lack = await new Shortfall(_services, _membership).OfFirstCopyAsync(view, token);
        RefuseUnless(isForced, lack);
        var (site, _, restores, _) = view.State;
        await _membership.ChangeAsync(
            group => (view with { Group = group }).IsDeciding
                ? group
                : group with { Epoch = group.Epoch + 1, Primary = site, PrimaryRestores = restores },
            token);
        return lack;
    }

    /// <summary>Ends a peer's membership for good. Its changes that no other site has merged are lost.</summary>
    /// <returns>The data that this site lacks; null for none.</returns>
    public async ValueTask<string?> RemoveAsync(string name, bool isForced, CancellationToken token)
    {
        var view = await _membership.RequireAsync(token);
        if (!view.IsDeciding || view.Self.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        {
            throw new SiteRefusedException(view.IsDeciding
                ? "the primary site cannot be removed; promote another site, and remove this one there"
                : "only the primary site removes sites; if that one is lost or restored, run 'site promote' first");
        }

        var (peer, shortfall) = (view.Require(name), new Shortfall(_services, _membership));
        var (lack, isAvailable) = await shortfall.OfFirstCopyAsync(view, token) is { } first
            ? (first, true)
            : await shortfall.OfPeerAsync(peer, token);
        RefuseUnless(isForced || !isAvailable, lack);
        await KnownSecrets.RecordAsync(_services, peer.Member, token);
        view = await _membership.ChangeAsync(group => group.With(peer.Member with { IsRemoved = true }), token);
        if (isAvailable)
        {
            // The site stops its writes now, and otherwise when its next call is refused.
            var notice = new ControlRequest(Since: null, OfAll: false, view.Group);
            await Lanes.EndOfAsync(peer.CallAsync(SiteCalls.Control, notice, NoticeLimit, token).AsTask());
        }

        return lack;
    }

    /// <inheritdoc cref="KnownSecrets.ListAsync"/>
    public async ValueTask<ILookup<string, string>> ListKnownSecretsAsync(CancellationToken token) =>
        await KnownSecrets.ListAsync(_services, (await _membership.RequireAsync(token)).Group, token);

    /// <summary>Gives a peer an address, at which it must prove its certificate first.</summary>
    public async ValueTask SetAddressAsync(string name, string address, CancellationToken token)
    {
        var member = (await _membership.RequireAsync(token)).Require(name).Member;
        var moved = new SiteClient(_services, member with { Addresses = [address] }, _membership.Guard);
        SiteGroup theirs;
        try
        {
            theirs = (await moved.CallAsync(SiteCalls.Control, new(Since: null, OfAll: false), token)).Group;
        }
        catch (IOException fault)
        {
            throw new SiteRefusedException($"the site {member.Name} cannot be reached at {address}: {fault.Message}");
        }

        // The published addresses stay, or the site would replace the list again.
        var published = theirs.Find(member.Number)!;
        await _membership.ChangeAsync(group => Move(group.Merge(theirs)), token);

        SiteGroup Move(SiteGroup group) => group.With(group.Find(member.Number)! with
        {
            Addresses = [.. published.Addresses.Prepend(address).Distinct().Take(AddressesMax)],
            Revision = group.Find(member.Number)!.Revision + 1,
        });
    }

    /// <summary>Stops retrying a peer's failed versions, so that all its deletions apply. Returns how many.</summary>
    /// <param name="key">Null for all of the bucket.</param>
    public async ValueTask<long> GiveUpAsync(string peer, string bucket, string? key, CancellationToken token)
    {
        long count = 0;
        await ChangeProgressAsync(peer, Skip, token);
        return count;

        PeerProgress Skip(PeerProgress progress)
        {
            var isChosen = progress.Failed.ToLookup(one => one.Name.Bucket.Name == bucket
                && (key is null || one.Name.Key.AsSpan().SequenceEqual(Encoding.UTF8.GetBytes(key))));
            var skipped = (progress.Skipped ?? []).Concat(isChosen[true]).OrderBy(one => !one.IsDeletion);
            var next = progress with
            {
                Failed = [.. isChosen[false]],
                Unlisted = key is null ? progress.Unlisted?.Remove(bucket) : progress.Unlisted,
                Skipped = [.. skipped.Take(FailureList.CountMax)],
            };
            count = progress.FailedCount - next.FailedCount;
            return count == 0 ? progress : next with { SkippedCount = progress.SkippedCount + count };
        }
    }

    /// <summary>Tries a peer's failed and skipped versions again at once. Returns how many.</summary>
    public async ValueTask<long> RetryAsync(string peer, CancellationToken token)
    {
        long count = 0;
        await ChangeProgressAsync(peer, Retry, token);
        return count;

        PeerProgress? Retry(PeerProgress progress)
        {
            // Only a comparison finds the versions and deletions that the lists do not name.
            FailedVersion[] named = [.. progress.Failed, .. (progress.Skipped ?? []).Where(one => !one.IsDeletion)];
            count = progress.FailedCount + progress.SkippedCount;
            return count > Math.Min(named.Length, FailureList.CountMax)
                ? null
                : progress with { Failed = named, Skipped = null, SkippedCount = 0, Retries = progress.Retries + 1 };
        }
    }

    /// <summary>Makes this site merge all versions and tombstones of every peer again.</summary>
    public async ValueTask CompareAsync(CancellationToken token)
    {
        foreach (var peer in (await _membership.RequireAsync(token)).Peers)
        {
            await PeerProgress.ResetAsync(_services, peer.Member, token);
        }
    }

    /// <summary>Returns the number of a site of the group, which may be this one.</summary>
    public async ValueTask<int> NumberOfAsync(string name, CancellationToken token)
    {
        var view = await _membership.RequireAsync(token);
        return view.Self.Name.Equals(name, StringComparison.OrdinalIgnoreCase)
            ? view.Self.Number
            : view.Require(name).Member.Number;
    }

    /// <summary>Tells the peers about this gateway's listener.</summary>
    internal async ValueTask PublishAddressAsync(GroupView view, CancellationToken token)
    {
        if (_services.Link.Address is { } address && view.Self is { IsRemoved: false } && !view.Self.Addresses.Contains(
            address))
        {
            await _membership.ChangeAsync(group => group.With(Extend(group.Find(view.State.Site)!)), token);
        }

        SiteMember Extend(SiteMember self) => self with
        {
            Addresses =
                [.. self.Addresses.Prepend(address).Distinct().Take(_services.Options.IsShared ? AddressesMax : 1)],
            Revision = self.Revision + 1,
        };
    }

    private static void RefuseUnless(bool isAccepted, string? lack)
    {
        if (!isAccepted && lack is not null)
        {
            throw new SiteRefusedException($"{lack}. Wait until 'site status' is clean, or accept that with --force");
        }
    }

    private async ValueTask ChangeProgressAsync(
        string peer, Func<PeerProgress, PeerProgress?> change, CancellationToken token)
    {
        string name = PeerProgress.SettingOf((await _membership.RequireAsync(token)).Require(peer).Member);
        await _services.ChangeAsync(name, SiteJson.Default.PeerProgress, old => old is null ? old : change(old), token);
    }

    private async ValueTask<bool> HasCopyAsync(CancellationToken token) =>
        await _services.Metadata.Settings.FindAsync(Control.ControlCopier.MarkSetting, token) is Setting;
}
