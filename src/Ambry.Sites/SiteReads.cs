using System.Globalization;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Objects;
using Ambry.Sites.Group;
using Ambry.Sites.Pulling;
using Ambry.Sites.Wire;

namespace Ambry.Sites;

/// <summary>What a client's request asks of the group. Outside a group it costs no look-up. Thread safe.</summary>
public sealed class SiteReads : IPeerSites
{
    /// <summary>Beyond so many at once, a miss is answered without the peers.</summary>
    private const int AskingMax = 256;

    /// <summary>Further requests wait until one of these copies, or the site's own pull, has ended.</summary>
    private const int CopyingMax = 32;

    /// <summary>Larger content is left to the site's own pull, which would copy it a second time.</summary>
    private const long CopiedBytesMax = 64 << 20;

    /// <summary>A peer that answered a read in time must not pass for absent when the change follows.</summary>
    private const int ChangeTimeouts = 3;

    private readonly SiteServices _services;
    private readonly Membership _membership;
    private int _asking;
    private int _copying;

    internal SiteReads(SiteServices services, Membership membership) =>
        (_services, _membership) = (services, membership);

    public bool HasOutdatedRights => _membership.Known is { IsPrimary: true, IsDeciding: false } view
        && view.State.RestoredFrom <= view.Marks.LastRollback?.CopiedAt;

    public (Guid Group, int Number)? Place => _membership.Known is { } view ? (view.Group.Id, view.State.Site) : null;

    public IReadOnlyList<string> Absent =>
        [.. (_membership.Known?.Peers ?? []).Where(peer => peer.IsDown).Select(peer => peer.Member.Name)];

    public bool Asks(BucketRecord bucket) => _membership.Known is { Peers.Count: > 0 } view
        && (view.IsFirstCopy || !bucket.HasSetting(BucketSettingNames.LocalReads));

    public string? FindWritingSite(BucketRecord bucket) =>
        _membership.Known is { } view && bucket.Settings.TryGetValue(BucketSettingNames.WritingSite, out var value)
        && int.TryParse(value.Span, CultureInfo.InvariantCulture, out int number) && number != view.State.Site
            ? view.Group.Find(number)?.Name ?? number.ToString(CultureInfo.InvariantCulture)
            : null;

    public async ValueTask<PeerVersion?> FindAsync(
        BucketRecord bucket, ObjectKey key, VersionRef? selector, CancellationToken token)
    {
        if (!Asks(bucket))
        {
            return null;
        }

        Offer? offer;
        bool isAnswered;
        try
        {
            TimeSpan? limit = Interlocked.Increment(ref _asking) <= AskingMax ? _services.Options.ReadTimeout : null;
            (offer, isAnswered) = await AskAllAsync(bucket, key, selector, limit, token);
        }
        finally
        {
            Interlocked.Decrement(ref _asking);
        }

        if (offer is not { Version: { IsDeleteMarker: false } version }
            || (await _services.Sites.FindTombstoneAsync(bucket, key, VersionRef.Of(version), token))?.Covers(version)
            == true)
        {
            _services.Metrics.Asked(isAnswered ? "missed" : "unanswered");
            return null;
        }

        // The client's next write must follow this version, and this site's clock alone would put it before.
        if (Stamps.NewestOf(version.Number, default) > Stamps.At(_services.Time.GetUtcNow())
            && !await BringAsync(bucket, offer, ChangeTimeouts * _services.Options.ReadTimeout, token)
            && version.Number > Stamps.At(_services.Time.GetUtcNow()))
        {
            throw new IOException($"A version of {offer.Peer.Name} is dated in the future, and has not arrived yet.");
        }

        _services.Metrics.Asked("found");
        var name = new VersionKey(offer.Entry.Bucket, offer.Entry.Key, VersionRef.Of(version).Number);
        return new PeerVersion(version, (offset, length) => new RemoteContent(
            _services, offer.Peer, new(name, version.ReferenceId, offset, length), TimeSpan.Zero));
    }

    public async ValueTask<ObjectVersion?> FetchAsync(
        BucketRecord bucket, ObjectKey key, VersionRef? selector, TimeSpan limit, CancellationToken token)
    {
        // No peer changes what the writing site has.
        if (!Asks(bucket)
            || (bucket.HasSetting(BucketSettingNames.WritingSite) && FindWritingSite(bucket) is null
                && await _services.Sites.FindVersionAsync(bucket, key, selector, token) is not null))
        {
            return null;
        }

        var (offer, _) =
            await AskAllAsync(bucket, key, selector, ChangeTimeouts * _services.Options.ReadTimeout, token);

        // A null delete marker removes a version, so it waits for its turn in the pull.
        if (offer is null or { Version: { IsNull: true, IsDeleteMarker: true } }
            || (await _services.Sites.FindVersionAsync(bucket, key, selector, token) is { } own
                && VersionOrder.IsNewer(own.Number, offer.Version.Number)))
        {
            return null;
        }

        return await BringAsync(bucket, offer, limit, token) ? null : offer.Version;
    }

    public async ValueTask<bool> TryRemoveAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, CancellationToken token) =>
        ObjectLock.Of(version) is { Retention: null, LegalHold: not true }
        && await _services.Content.MergeAsync(bucket, key, Tombstone.Of(version, bypassesGovernance: false), token)
        == MetadataError.None;

    public ValueTask<bool> WaitForCopyAsync(BucketRecord bucket, TimeSpan limit, CancellationToken token) =>
        _services.WaitAsync(() => HasCopyAsync(bucket, token), limit, token);

    /// <summary>The first copy takes the buckets in the order of their names.</summary>
    private async ValueTask<bool> HasCopyAsync(BucketRecord bucket, CancellationToken token)
    {
        foreach (var peer in _membership.Known is { IsFirstCopy: true } view ? view.Peers : [])
        {
            if (await PeerProgress.FindAsync(_services, peer.Member, token) is not { } progress
                || (progress.Comparison is { OfRemovals: false } at
                    && string.CompareOrdinal(at.Bucket, bucket.Name) <= 0))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns the newest version that a peer has, and whether all have answered.</summary>
    /// <param name="limit">Null asks nobody.</param>
    private async ValueTask<(Offer? Newest, bool IsAnswered)> AskAllAsync(
        BucketRecord bucket, ObjectKey key, VersionRef? selector, TimeSpan? limit, CancellationToken token)
    {
        var peers = _membership.Known!.Peers;
        var request =
            new FindRequest([new(BucketKey.Of(bucket), key.Bytes.ToArray(), selector?.Number)], selector is null);
        bool isForChange = limit > _services.Options.ReadTimeout;
        var pages = await Task.WhenAll(
            peers.Where(peer => limit is not null && (IsUp(peer) || peer.IsWorthTrying())).Select(AskAsync));
        int answered = pages.Count(one => one.Page is not null);
        if (answered == 0 && !await HasCopyAsync(bucket, token)
            && await _services.Sites.FindVersionAsync(bucket, key, selector, token) is null)
        {
            throw new IOException("This site has not copied the bucket yet, and no other site answers.");
        }

        // A restored site may still have versions that are deleted.
        var offers =
            from one in pages
            where one.Page is { Standing.RestoredFrom: null }
            from entry in one.Page!.Entries
            select new Offer(one.Peer, entry, SiteCodec.DecodeVersion(entry.State));
        return (
            offers.MaxBy(one => (unchecked((long)one.Version.Number), VersionStamps.Of(one.Version).Newest)),
            answered == peers.Count);

        // A read that has timed out on a slow link must not make a change skip the peer.
        bool IsUp(SiteClient peer) => !peer.IsDown || (isForChange && peer.WasHeardWithin(2 * limit!.Value));

        async Task<(SiteClient Peer, SitePage? Page)> AskAsync(SiteClient peer)
        {
            long began = _services.Time.GetTimestamp();
            try
            {
                var patience = IsUp(peer) ? limit!.Value : _services.Options.ReadTimeout;
                return (peer, await peer.CallAsync(SiteCalls.Find, request, patience, token));
            }
            catch (IOException)
            {
                // A peer that has answered other calls in the second half of the wait is slow, and not cut off.
                return isForChange && peer.WasHeardWithin(_services.Time.GetElapsedTime(began) - (limit!.Value / 2))
                    ? throw new IOException($"The site {peer.Name} answers too slowly; raise site.readTimeout.")
                    : (peer, null);
            }
        }
    }

    /// <summary>Merges a version ahead of the site's own pull. Returns whether nothing of it is missing.</summary>
    private async ValueTask<bool> BringAsync(BucketRecord bucket, Offer offer, TimeSpan limit, CancellationToken token)
    {
        using var timer = new CancellationTokenSource(limit, _services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, token);
        bool isTried = false;
        await _services.WaitAsync(IsOverAsync, limit, token);
        return await FindNeedAsync() == MergeNeed.Nothing;

        ValueTask<MergeNeed> FindNeedAsync() =>
            _services.Content.FindNeedAsync(bucket, new ObjectKey(offer.Entry.Key), offer.Version, token);

        async ValueTask<bool> IsOverAsync()
        {
            var need = await FindNeedAsync();
            if (need == MergeNeed.Nothing || (need == MergeNeed.Content && offer.Version.SizeBytes > CopiedBytesMax))
            {
                return need == MergeNeed.Nothing;
            }

            if (Interlocked.Increment(ref _copying) <= CopyingMax)
            {
                // The pull meets the same fault, and reports it.
                isTried = true;
                await Lanes.EndOfAsync(new VersionCopier(_services, either.Token)
                    .MergeAsync(new CopyJob(offer.Peer, (_, _) => { }), [offer.Entry], either.Token));
            }

            Interlocked.Decrement(ref _copying);
            return isTried;
        }
    }

    private sealed record Offer(SiteClient Peer, SiteEntry Entry, ObjectVersion Version);
}
