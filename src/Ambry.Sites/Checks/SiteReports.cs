using System.Text;
using Ambry.Metadata.Feed;
using Ambry.Sites.Group;
using Ambry.Sites.Pulling;
using Ambry.Sites.Serving;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Checks;

/// <summary>Makes the report of a site. Thread safe; <c>_counting</c> guards the counts.</summary>
internal sealed class SiteReports(SiteServices services)
{
    private readonly PeerReaders _readers = new(services);
    private readonly SemaphoreSlim _counting = new(1);
    private readonly ExposureCount[] _counts =
        [.. Enumerable.Range(0, services.Feed.ShardCount).Select(shard => new ExposureCount(services.Feed, shard))];

    public async ValueTask<SiteReport> ReadAsync(GroupView view, CancellationToken token)
    {
        List<PeerReport> peers = [];
        List<FeedCursor> confirmed = [];
        List<FirstCopy?> copies = [];
        var primary = view.Group.Find(view.Group.Primary)!;
        bool needsPromotion = primary.IsRemoved || (view.IsPrimary && !view.IsDeciding);
        foreach (var peer in view.Peers)
        {
            var member = peer.Member;
            var cursor = await _readers.FindMergedAsync(member, token);
            var trouble = await services.FindAsync(PeerTrouble.SettingOf(member), SiteJson.Default.PeerTrouble, token);
            confirmed.AddRange(cursor is null ? [] : [cursor]);
            copies.Add(cursor is null ? await FirstCopy.FindAsync(services, member.Number, token) : null);
            peers.Add(await ReadAsync(peer, trouble, cursor is null, token));
            needsPromotion |= peer == view.Primary && trouble?.Condition?.NeedsPromotion == true;
        }

        var atRisk = peers.Count == 0 ? default : await CountAsync(confirmed, token);
        if (!copies.Contains(null) && copies.MinBy(one => one!.Began) is { } first)
        {
            // The feed lacks the versions from before the group, and those that came from a former peer.
            atRisk = new Exposure(
                Math.Max(atRisk.Changes, first.Amount.Objects),
                Math.Max(atRisk.SizeBytes, first.Amount.Bytes),
                atRisk.Oldest < first.Began ? atRisk.Oldest : first.Began,
                IsLowerBound: true);
        }

        // A peer confirms its place in the feed also past versions that it has skipped, or whose bucket differs.
        if (peers.Count > 0 && peers.TrueForAll(peer => peer.Uncopied > 0 || peer.Notes.Count > 0))
        {
            atRisk = atRisk with { IsLowerBound = true };
        }

        bool isRemoved = view.Self.IsRemoved;
        return new SiteReport(
            view.Self.Name,
            view.State.Site,
            primary.Name,
            view.Group.Epoch,
            needsPromotion,
            isRemoved ? null : view.State.RestoredFrom,
            atRisk,
            isRemoved ? peers.ConvertAll(peer => peer with { Fault = SiteCalls.RemovedRefusal }) : peers)
        {
            IsFirstCopy = view.IsFirstCopy,
            IsRemoved = isRemoved,
            RolledBackAt = view.Marks.LastRollback?.DetectedAt,
        };
    }

    private static FailureReport[] Describe(IEnumerable<FailedVersion>? versions) =>
        [.. (versions ?? []).Select(
            one => new FailureReport(one.Name.Bucket.Name, Encoding.UTF8.GetString(one.Name.Key), one.Cause))];

    private async ValueTask<PeerReport> ReadAsync(
        SiteClient peer, PeerTrouble? trouble, bool isComparing, CancellationToken token)
    {
        var (member, contact) = (peer.Member, peer.Contact);
        var progress = await PeerProgress.FindAsync(services, member, token);
        FeedBacklog backlog = await _readers.MeasureAsync(member, token);
        return new PeerReport(
            member.Name,
            member.Number,
            member.Addresses,
            trouble?.OfVersions ?? trouble?.OfControl,
            progress is null || progress.PeerRestores < contact?.Header?.Restores ? "" : progress.Comparison?.Bucket,
            isComparing,
            backlog.Records,
            backlog.Oldest,
            Describe(progress?.Failed),
            trouble?.Notes ?? [])
        {
            FaultCode = trouble?.DecodeFault(),
            IsUnreached = contact is null,
            IsRestoring = trouble?.Condition?.IsRestoring == true,
            IsAhead = trouble?.Condition?.IsAhead == true,
            Skew = contact?.Skew,
            FailedCount = progress?.FailedCount ?? 0,
            Skipped = Describe(progress?.Skipped),
            SkippedCount = progress?.SkippedCount ?? 0,
            Uncopied = trouble?.Condition?.Uncopied ?? 0,
        };
    }

    /// <summary>A change is safe once any peer has it.</summary>
    private async ValueTask<Exposure> CountAsync(List<FeedCursor> confirmed, CancellationToken token)
    {
        await _counting.EnterAsync();
        try
        {
            Exposure sum = default;
            for (int shard = 0; shard < _counts.Length; shard++)
            {
                var furthest =
                    confirmed.Select(one => (FeedPosition?)one.Positions[shard]).MaxBy(one => one!.Value.Sequence);
                sum += await _counts[shard].ReadAsync(furthest, token);
            }

            return sum;
        }
        finally
        {
            _counting.Release();
        }
    }
}
