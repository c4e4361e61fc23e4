using System.Collections.Concurrent;
using Ambry.Metadata;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Control;

/// <summary>
/// The primary's two-phase deletion of a bucket. Every site first holds the bucket, which stops its writes and destroys
/// nothing. The deletion at the primary then decides, and the peers follow it. Thread safe; one caller at a time runs
/// <see cref="ReviewAsync"/>.
/// </summary>
internal sealed class BucketDeletions(SiteServices services, Membership membership)
{
    /// <summary>Half of the time after which another gateway releases a hold.</summary>
    private static readonly TimeSpan DecisionLimit = TimeSpan.FromSeconds(20);

    private readonly BucketSteps _steps = new(services);
    private readonly ConcurrentDictionary<BucketKey, Guid> _running = [];
    private Dictionary<Guid, long> _seenAt = [];

    public async ValueTask<MetadataError> DeleteAsync(GroupView view, BucketRecord bucket, CancellationToken token)
    {
        // This check spares the clients of a bucket in use the hold.
        var (key, attempt, isEmpty) = (BucketKey.Of(bucket), services.Ids.NextId(), (bool?)false);
        await services.WaitAsync(IsDecidedAsync, Decisions.SettleLimit, token);
        if (isEmpty != true)
        {
            return isEmpty is null ? MetadataError.NoLeader : MetadataError.BucketNotEmpty;
        }

        if (BucketSteps.HoldOf(await _steps.ReadAsync(key, token)) is not null || !_running.TryAdd(key, attempt))
        {
            return MetadataError.Busy;
        }

        try
        {
            // A client that disconnects must not leave the bucket held.
            return await RunAsync(view, bucket, new(key, BucketStep.Hold, attempt), CancellationToken.None);
        }
        finally
        {
            _running.TryRemove(key, out _);
        }

        async ValueTask<bool> IsDecidedAsync()
        {
            isEmpty = await _steps.IsEmptyAsync(bucket, token)
                ? await Decisions.AskAllAsync(view.Peers, SiteCalls.Bucket, new(key, BucketStep.IsEmpty), token)
                : false;
            return isEmpty != false;
        }
    }

    /// <summary>Releases the primary's holds of interrupted deletions. The peers then release theirs.</summary>
    public async ValueTask ReviewAsync(CancellationToken token)
    {
        Dictionary<Guid, long> seenAt = [];
        foreach (var bucket in services.Metadata.Control.HeldBuckets)
        {
            var (key, attempt) = (BucketKey.Of(bucket), BucketSteps.HoldOf(bucket)!.Value);
            long since = seenAt[attempt] = _seenAt.GetValueOrDefault(attempt, services.Time.GetTimestamp());
            if (!_running.ContainsKey(key)
                && (!services.Options.IsShared || services.Time.GetElapsedTime(since) >= 2 * DecisionLimit))
            {
                await _steps.ReleaseAsync(key, attempt, token);
            }
        }

        _seenAt = seenAt;
    }

    private static ValueTask<bool?> AskAsync(
        IEnumerable<SiteClient> peers, BucketRequest request, CancellationToken token) =>
        Decisions.AskAllAsync(peers, SiteCalls.Bucket, request, token);

    private async ValueTask<MetadataError> RunAsync(
        GroupView view, BucketRecord bucket, BucketRequest hold, CancellationToken token)
    {
        bool? isEmpty = await HoldEverywhereAsync(view, bucket, hold, token);
        if (isEmpty != true || !await _steps.TryDeleteAsync(bucket, token))
        {
            var keep = hold with { Step = BucketStep.Keep };
            await _steps.ReleaseAsync(hold.Bucket, hold.Attempt, token);
            await AskAsync(view.Peers, keep, token);
            return isEmpty is null ? MetadataError.Unavailable : MetadataError.BucketNotEmpty;
        }

        // The record follows the deletion: that of a bucket which still has objects would hide them from the peers.
        var mark = new BucketDeletion(
            services.Time.GetUtcNow(), [view.State.Site, .. view.Peers.Select(peer => peer.Member.Number)]);
        await services.ChangeAsync(hold.Bucket.DeletionSetting, SiteJson.Default.BucketDeletion, _ => mark, token);

        // A peer deletes its bucket when it copies the record, so that no promotion finds it gone without one.
        await Decisions.SpreadAsync(services, view, token);
        return MetadataError.None;
    }

    /// <summary>Returns whether the bucket is empty at all sites; null if that is unknown.</summary>
    private async ValueTask<bool?> HoldEverywhereAsync(
        GroupView view, BucketRecord bucket, BucketRequest hold, CancellationToken token)
    {
        long started = services.Time.GetTimestamp();
        var canHold = view.Peers.ToLookup(peer => peer.Contact?.Header is not null);
        bool? isEmpty = await _steps.HoldAsync(bucket, hold.Attempt, token)
            ? await AskAsync(canHold[true], hold, token)
            : false;
        if (isEmpty != true)
        {
            return isEmpty;
        }

        // An earlier release can stop its writes only by deleting the bucket, so it comes last.
        await _steps.CloseAsync(hold.Bucket, token);
        isEmpty = await AskAsync(canHold[false], hold with { Step = BucketStep.Delete }, token);
        bool isValid = await membership.RequireAsync(token) is { IsDeciding: true } present
            && present.Peers.SequenceEqual(view.Peers)
            && BucketSteps.HoldOf(await _steps.ReadAsync(hold.Bucket, token)) == hold.Attempt
            && services.Time.GetElapsedTime(started) < DecisionLimit;
        return isValid ? isEmpty : null;
    }
}
