using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Runs TTL updates and undeletes. A composite's parts change first and its metadata blob last, so a changed metadata
/// blob implies changed parts. Repeating an interrupted change completes it. Thread safe.
/// </summary>
internal sealed class ChangeOperation(RouterServices services, BlobFetcher fetcher)
{
    public async ValueTask<RouterError> UpdateTtlAsync(
        BlobId id, DateTimeOffset? expiresAt, CancellationToken token)
    {
        DateTimeOffset now = services.Time.GetUtcNow().TruncateToMilliseconds();
        DateTimeOffset? until = expiresAt?.TruncateToMilliseconds();
        var change = new Change(false, one => RecodingHold.RunAsync(
            services, one, _ => UpdateOneAsync(new UpdateTtlRequest(one, until, now)), static error => error));
        return await RunAsync(id, isNested: false, change, token);
    }

    public async ValueTask<RouterError> UndeleteAsync(BlobId id, CancellationToken token)
    {
        DateTimeOffset now = services.Time.GetUtcNow().TruncateToMilliseconds();
        var change = new Change(true, one => UndeleteOneAsync(new(services, new(one, IsUndelete: true, now)), token));
        RouterError error = await RunAsync(id, isNested: false, change, token);
        services.NotFounds.OnUndeleted(id);
        return error;
    }

    private async Task<RouterError> RunAsync(BlobId id, bool isNested, Change change, CancellationToken token)
    {
        if (id.Kind == BlobKind.Composite)
        {
            PartListResult list = await fetcher.FetchPartsAsync(id, change.IncludeDeleted, isNested, token);
            RouterError error = list.Error == RouterError.None
                ? await RunPartsAsync(list.Parts, change, token)
                : list.Error;
            if (error != RouterError.None)
            {
                return error;
            }
        }

        return await change.ApplyAsync(id);
    }

    private async Task<RouterError> RunPartsAsync(BlobPart[] parts, Change change, CancellationToken token)
    {
        foreach (BlobPart[] batch in parts.Chunk(services.Options.DeletesInFlight))
        {
            token.ThrowIfCancellationRequested();
            RouterError error = RouterError.None;
            foreach (RouterError result in await Task.WhenAll(
                batch.Select(part => RunAsync(part.Id, isNested: true, change, token))))
            {
                // A part that is not deleted counts as success: an earlier attempt reached it.
                if (result != RouterError.NotDeleted)
                {
                    error = RouterErrorMap.Combine(error, result);
                }
            }

            if (error != RouterError.None)
            {
                return error;
            }
        }

        return RouterError.None;
    }

    /// <summary>
    /// Succeeds on a quorum, or if all replicas responded and those with the blob updated it. The others get the blob
    /// and the update by replication. Fragments need their write quorum, or too few would outlive the old expiry.
    /// </summary>
    private async Task<RouterError> UpdateOneAsync(UpdateTtlRequest request)
    {
        Partition? whole = services.Map.Current.FindPartition(request.Id.Partition);
        Partition? partition = whole?.Serving;
        IReadOnlyList<Replica> replicas = partition is null
            ? []
            : ReplicaSelector.ForChange(partition, ReplicaOperation.UpdateTtl);
        if (partition is null || replicas.Count == 0 || LacksFragments(partition, replicas))
        {
            return ErrorWithoutReplicas(request.Id);
        }

        int target = Math.Min(services.Options.DeleteSuccessTarget, replicas.Count);
        var tracker = new QuorumTracker(replicas.Count, target, ReplicaOperation.UpdateTtl);
        IAnswerTracker quorum = DomainTracker.Around(tracker, partition, replicas, ReplicaOperation.UpdateTtl);
        var spread = new ChangeSpread(
            services,
            whole!,
            ReplicaOperation.UpdateTtl,
            (replica, token) => services.PendingChanges.TrackAsync(
                request.Id, replica, services.Peers.UpdateTtlAsync(replica.Node, request, token)));
        FanOut fanOut = spread.Start(replicas, quorum);
        await fanOut.Decided;
        if (quorum.Reached)
        {
            return await ConfirmAsync(spread, RouterError.None);
        }

        await fanOut.Settled;
        return tracker.GoneSeen ? RouterError.NotFound
            : tracker.Successes == 0 || !tracker.AllKnown ? tracker.Failure
            : partition.ServesFragments ? RouterError.Unavailable
            : await ConfirmAsync(spread, RouterError.None);
    }

    private async Task<RouterError> UndeleteOneAsync(LifeChange round, CancellationToken token)
    {
        RouterError result = await HoldUndeleteRoundAsync(round, token);

        // If too few replicas retain the blob, they still revive it. Replication spreads it, and a retry succeeds.
        if (result is not (RouterError.None or RouterError.NotDeleted) && round.WasDeferred)
        {
            result = await HoldUndeleteRoundAsync(round = round.FindNextRound(hadQuorum: false)!, token);
        }

        while (result is RouterError.None or RouterError.NotDeleted && round.FindNextRound() is { } next)
        {
            // A deferral means that a replica has a tombstone, which the next round overrides.
            (result, round) = (round.WasDeferred ? RouterError.None : result, next);
            if (round.IsOneTooMany
                || await HoldUndeleteRoundAsync(round, token) is not (RouterError.None or RouterError.NotDeleted))
            {
                return RouterError.Unavailable;
            }
        }

        return result;
    }

    /// <summary>After a failed attempt, "not deleted" may be that attempt's own effect.</summary>
    private Task<RouterError> HoldUndeleteRoundAsync(LifeChange change, CancellationToken token) =>
        RecodingHold.RunAsync(
            services,
            change.Id,
            async isRepeated => await RunUndeleteRoundAsync(change, token) switch
            {
                RouterError.NotDeleted when isRepeated => RouterError.Unavailable,
                var error => error,
            },
            static error => error);

    /// <summary>
    /// Needs a majority in every data centre; otherwise a replica that has only the delete could spread it again. A
    /// "not deleted" response does not count: that replica may have missed the delete and then has no record that
    /// overrides it. The undelete does not start if the majorities are unreachable, because a partial one leaves the
    /// blob's state undefined.
    /// </summary>
    private async Task<RouterError> RunUndeleteRoundAsync(LifeChange change, CancellationToken token)
    {
        if (services.Map.Current.FindPartition(change.Id.Partition) is not { Serving: var partition } whole)
        {
            return ErrorWithoutReplicas(change.Id);
        }

        Replica[] asked = ReplicaSelector.ForChange(partition, ReplicaOperation.Undelete)
            .Where(r => services.FailureDetector.LookAtOwnFailures(r) != ReplicaHealth.Down).ToArray();
        var tracker = new MajorityTracker(partition, asked, ReplicaOperation.Undelete);
        if (tracker.IsOutOfReach || LacksFragments(partition, asked))
        {
            return RouterError.Unavailable;
        }

        if (partition.ServesFragments && await ReadDeletedAsync(change.Id, token) is var read and not RouterError.None)
        {
            return read;
        }

        IAnswerTracker quorum = DomainTracker.Around(tracker, partition, asked, ReplicaOperation.Undelete);
        var spread = new ChangeSpread(services, whole, ReplicaOperation.Undelete, change.SendAsync);
        FanOut fanOut = spread.Start(asked, quorum);
        await fanOut.Decided;
        if (quorum.Reached)
        {
            // The fragments of a conversion must not get a change that the serving replicas have only deferred.
            return change.WasDeferred ? RouterError.None : await ConfirmAsync(spread, RouterError.None);
        }

        await fanOut.Settled;
        if (tracker.Changes == 0)
        {
            return tracker.MostAreLive ? await ConfirmAsync(spread, RouterError.NotDeleted) : tracker.Failure;
        }

        // Some replicas undeleted the blob and others lack it. The blob exists, so a retry may succeed.
        return tracker.NoReplicaIsDeleted ? await ConfirmAsync(spread, RouterError.None)
            : tracker.Failure is RouterError.NotFound or RouterError.NotDeleted ? RouterError.Unavailable
            : tracker.Failure;
    }

    /// <summary>
    /// Nothing repairs the fragments of a deleted blob, and one undeleted fragment revives the blob everywhere. An
    /// undelete therefore starts only if the fragments still restore the whole blob.
    /// </summary>
    private async ValueTask<RouterError> ReadDeletedAsync(BlobId id, CancellationToken token)
    {
        int bytes = services.Options.ChunkSizeBytes;
        if (!await services.Budget.ReserveAsync(bytes, isUnderWay: false, token))
        {
            return RouterError.Busy;
        }

        try
        {
            var request = new GetBlobRequest(id, IncludeDeleted: true, IncludeExpired: true);
            FetchResult result = await fetcher.FetchAsync(request, exactLength: null, bytes, token);
            result.Response?.Dispose();
            return result.Error;
        }
        finally
        {
            services.Budget.Release(bytes);
        }
    }

    private static async ValueTask<RouterError> ConfirmAsync(ChangeSpread spread, RouterError result) =>
        await spread.ConfirmAsync() ? result : RouterError.Unavailable;

    private static bool LacksFragments(Partition partition, IReadOnlyList<Replica> asked) =>
        partition.ServesFragments && !partition.FragmentQuorum!.IsMetBy(asked.Contains);

    /// <param name="IncludeDeleted">Whether the parts of a deleted composite are changed.</param>
    private sealed record Change(bool IncludeDeleted, Func<BlobId, Task<RouterError>> ApplyAsync);

    private RouterError ErrorWithoutReplicas(BlobId id) =>
        services.Map.Current.WasRemoved(id.Partition) ? RouterError.NotFound : RouterError.Unavailable;
}
