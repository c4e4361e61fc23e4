using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Deletes blobs, including all parts of a composite. The part list is read before the metadata blob is deleted and
/// stays readable afterwards, so repeating an interrupted delete completes it. A shared part does not own the blobs it
/// lists, so they are kept. Thread safe.
/// </summary>
/// <param name="repeat">Called for blobs that were deleted on fewer replicas than the quorum.</param>
internal sealed class DeleteOperation(RouterServices services, BlobFetcher fetcher, Action<BlobId, ushort> repeat)
{
    /// <summary>How long a delete waits for a replica outside its quorum that a failed undelete may have reached.
    /// </summary>
    private static readonly TimeSpan StragglerWait = TimeSpan.FromSeconds(1);

    /// <summary>After a wait in vain, deletes skip it for this long, so that a hung disk slows no long job.</summary>
    private static readonly TimeSpan StragglerPause = TimeSpan.FromSeconds(30);

    private long _waitedInVainAt = long.MinValue;

    public ValueTask<RouterError> RunAsync(BlobId id, DeleteScope scope, CancellationToken token) => new(
        id.Kind == BlobKind.Composite && scope != DeleteScope.MetadataBlobOnly
            ? DeleteCompositeAsync(id, scope, isNested: false, token)
            : DeleteOneAndRepeatAsync(id, scope));

    /// <summary>The replica that can delete a blob in a batch, which has no quorum; null for none.</summary>
    public Replica? FindBatchReplica(BlobId id) =>
        services.Peers is IBatchDeleteClient && id.Kind == BlobKind.Simple
        && services.Map.Current.FindPartition(id.Partition)?.OnlyCopy is { } only
        && ReplicaEligibility.Allows(only.State, ReplicaOperation.Delete)
            ? only
            : null;

    /// <inheritdoc cref="IBlobRouter.DeleteTogetherAsync"/>
    public async ValueTask<bool[]> DeleteTogetherAsync(IReadOnlyList<BlobId> ids, DeleteScope scope)
    {
        bool[] deleted = new bool[ids.Count];
        var groups = Enumerable.Range(0, ids.Count)
            .GroupBy(at => FindBatchReplica(ids[at]))
            .Where(group => group.Key is not null);
        await Task.WhenAll(groups.Select(group => DeleteAtAsync(group.Key!, [.. group])));
        return deleted;

        async Task DeleteAtAsync(Replica only, int[] places)
        {
            DateTimeOffset deletedAt = scope == DeleteScope.Unused
                ? DeleteBlobRequest.LongAgo
                : services.Time.GetUtcNow().TruncateToMilliseconds();
            bool[] results = await ((IBatchDeleteClient)services.Peers).DeleteTogetherAsync(
                only.Node, Array.ConvertAll(places, at => ids[at]), deletedAt);
            for (int i = 0; i < places.Length; i++)
            {
                deleted[places[i]] = results[i];
            }
        }
    }

    /// <summary>
    /// Deletes one stored blob on a quorum. Without a quorum it still succeeds if every replica responded: those with
    /// the blob have deleted it, and the others can no longer get it live, because any source also has the tombstone
    /// and does not serve deleted content. One missing response, or one from a replica that is not in sync, leaves the
    /// outcome unknown.
    /// </summary>
    /// <param name="repeatedLife">The life version of an acknowledged delete that this one repeats.</param>
    public async Task<DeleteOneResult> DeleteOneAsync(BlobId id, DeleteScope scope, ushort? repeatedLife = null)
    {
        // A list is always retained, because repeating an interrupted delete needs it.
        DateTimeOffset deletedAt = scope != DeleteScope.Unused || id.IsList
            ? services.Time.GetUtcNow().TruncateToMilliseconds()
            : DeleteBlobRequest.LongAgo;
        var round = new LifeChange(services, new(id, IsUndelete: false, deletedAt, repeatedLife ?? 0));
        while (!round.IsOneTooMany)
        {
            DeleteOneResult result = await RunRoundAsync(round, scope);
            if (result.Error != RouterError.None || round.FindNextRound() is not { } next
                || (repeatedLife is not null && round.WasDeferred))
            {
                return result with { LifeVersion = round.LifeVersion };
            }

            round = next;
        }

        return new DeleteOneResult(RouterError.Unavailable, AllAnswered: false);
    }

    private Task<DeleteOneResult> RunRoundAsync(LifeChange change, DeleteScope scope) =>
        RecodingHold.RunAsync(services, change.Id, _ => TryRoundAsync(change, scope), static result => result.Error);

    private async Task<DeleteOneResult> TryRoundAsync(LifeChange change, DeleteScope scope)
    {
        BlobId id = change.Id;
        Partition? whole = services.Map.Current.FindPartition(id.Partition);
        Partition? partition = whole?.Serving;
        IReadOnlyList<Replica> replicas = partition is null
            ? []
            : ReplicaSelector.ForChange(partition, ReplicaOperation.Delete);
        if (partition is null || replicas.Count == 0)
        {
            bool isGone = services.Map.Current.WasRemoved(id.Partition);
            return new DeleteOneResult(isGone ? RouterError.NotFound : RouterError.Unavailable, AllAnswered: isGone);
        }

        int target = Math.Min(services.Options.DeleteSuccessTarget, replicas.Count);
        var tracker = new DeleteTracker(partition, replicas, target);

        var spread = new ChangeSpread(services, whole!, ReplicaOperation.Delete, change.SendAsync);
        FanOut fanOut = spread.Start(replicas, tracker);
        await fanOut.Decided;
        bool hasQuorum = tracker.Reached;
        if (!hasQuorum)
        {
            await fanOut.Settled;
            if (!tracker.AllKnown)
            {
                return new DeleteOneResult(tracker.Failure, AllAnswered: false);
            }

            if (tracker.Successes == 0)
            {
                // A replica that is out of service was not asked, and may have the blob.
                bool allAsked = replicas.Count == partition.Replicas.Count;
                return new DeleteOneResult(allAsked ? RouterError.NotFound : RouterError.Unavailable, allAsked);
            }
        }

        if (change is { WasDeleted: true, WasDeferred: false } && scope != DeleteScope.Unused)
        {
            await WaitForStragglersAsync(fanOut);
        }

        // An unused blob that comes back is only garbage.
        return scope == DeleteScope.Unused || await spread.ConfirmAsync()
            ? new DeleteOneResult(RouterError.None, AllAnswered: true, BelowQuorum: !hasQuorum)
            : new DeleteOneResult(RouterError.Unavailable, AllAnswered: false);
    }

    private async Task WaitForStragglersAsync(FanOut fanOut)
    {
        long last = Volatile.Read(ref _waitedInVainAt);
        bool isPaused = last != long.MinValue && services.Time.GetElapsedTime(last) < StragglerPause;
        if (isPaused || fanOut.Settled.IsCompleted)
        {
            return;
        }

        var ended = new TaskCompletionSource();
        await using ITimer limit =
            services.Time.CreateTimer(_ => ended.TrySetResult(), null, StragglerWait, Timeout.InfiniteTimeSpan);
        _ = EndWhenSettledAsync();
        await ended.Task;
        if (!fanOut.Settled.IsCompleted)
        {
            Volatile.Write(ref _waitedInVainAt, services.Time.GetTimestamp());
        }

        async Task EndWhenSettledAsync()
        {
            await fanOut.Settled;
            ended.TrySetResult();
        }
    }

    /// <summary>
    /// Repeats a delete that missed the quorum a little later, when replication has spread blob and tombstone. A
    /// tombstone on so few replicas could be lost with them, and a copy of the blob may have been in flight to another
    /// replica when that one responded.
    /// </summary>
    private async Task<RouterError> DeleteOneAndRepeatAsync(BlobId id, DeleteScope scope)
    {
        DeleteOneResult result = await DeleteOneAsync(id, scope);
        if (result.BelowQuorum)
        {
            repeat(id, result.LifeVersion);
        }

        return result.Error;
    }

    private async Task<RouterError> DeleteCompositeAsync(
        BlobId id, DeleteScope scope, bool isNested, CancellationToken token)
    {
        PartListResult list = await fetcher.FetchPartsAsync(
            id, includeDeleted: true, isNested, token);
        if (list.Error is not RouterError.None and not RouterError.NotFound)
        {
            return list.Error;
        }

        RouterError metadataBlob = await DeleteOneAndRepeatAsync(id, scope);
        if (list.Error == RouterError.NotFound
            || metadataBlob is not RouterError.None and not RouterError.NotFound)
        {
            return metadataBlob;
        }

        return await DeletePartsAsync(list.Parts, scope, token);
    }

    private async Task<RouterError> DeletePartsAsync(BlobPart[] parts, DeleteScope scope, CancellationToken token)
    {
        RouterError error = RouterError.None;
        foreach (BlobPart[] batch in parts.Chunk(services.Options.DeletesInFlight))
        {
            token.ThrowIfCancellationRequested();
            RouterError[] results = await Task.WhenAll(batch.Select(part => DeletePartAsync(part.Id, scope, token)));
            foreach (RouterError result in results)
            {
                // A missing part counts as deleted.
                if (result != RouterError.NotFound)
                {
                    error = RouterErrorMap.Combine(error, result);
                }
            }
        }

        return error;
    }

    private async Task<RouterError> DeletePartAsync(BlobId id, DeleteScope scope, CancellationToken token) =>
        id.Kind == BlobKind.Composite
            ? await DeleteCompositeAsync(id, scope, isNested: true, token)
            : await DeleteOneAndRepeatAsync(id, scope);
}

/// <param name="AllAnswered">No replica is left whose answer could still change anything.</param>
/// <param name="BelowQuorum">Deleted wherever it was, on fewer replicas than the quorum.</param>
/// <param name="LifeVersion">The one that its last round has named.</param>
internal readonly record struct DeleteOneResult(
    RouterError Error, bool AllAnswered, bool BelowQuorum = false, ushort LifeVersion = 0);
