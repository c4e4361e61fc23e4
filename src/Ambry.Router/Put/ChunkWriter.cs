using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Writes one blob of at most a chunk to a quorum, sending it to all local replicas of a random partition at once.
/// A coded partition's replicas get one fragment each. After a missed quorum it retries once with another partition and
/// id (a slipped put). Thread safe.
/// </summary>
internal sealed class ChunkWriter(
    RouterServices services, PartitionChoosers chooser, ReplicaSelector selector, BackgroundDeleter deleter)
{
    /// <summary>
    /// How many sealed partitions one chunk may hit before it fails. All puts then avoid those partitions.
    /// </summary>
    private const int MaxSealedTries = 16;

    private readonly FullReplicas _full = new(services);

    /// <summary>
    /// Stores the filled part of <paramref name="buffer"/> and takes ownership of it. The buffer is released when the
    /// last replica has responded or was abandoned after the quorum. Not cancellable, because an ignored response would
    /// leave a blob in an unknown state; the peer client bounds the time.
    /// </summary>
    public async Task<ChunkResult> WriteAsync(
        PutBlobOptions options, BlobKind kind, ReadOnlyMemory<byte> userMetadata, ChunkBuffer buffer)
    {
        PartitionId[] tried = [];
        RouterError error = RouterError.InsufficientCapacity;
        ChunkAttempt? last = null;
        using IDisposable? permit =
            kind == BlobKind.Chunk ? await services.WritePermits.TakeAsync(buffer.Length) : null;
        try
        {
            ClusterView view = services.Map.Current;
            var (tier, spare) = view.Layout.Tiers is null ? default : TiersOf(options, kind, buffer.Length);
            for (int slips = 0; slips <= services.Options.SlippedPutAttempts && error != RouterError.BadRequest;)
            {
                // After a missed quorum a replicated partition is the better chance, because it needs fewer nodes.
                bool prefersCoded = slips == 0 && buffer.Length >= services.Options.CodeFromBytes;
                using PartitionChoice choice =
                    chooser.OfThread.Pick(view, tried, buffer.Length <= SyncGroup.BlobBytesMax, prefersCoded, tier);
                if (choice.Partition is null && spare != default)
                {
                    (tier, spare) = (spare, default);
                    continue;
                }

                if (choice.Partition is not { } partition)
                {
                    if (tried.Length == 0)
                    {
                        error = choice.Error;
                    }

                    break;
                }

                BlobId id = NewId(view, options, kind, partition.Id);
                (last, error) = await SendAsync(partition, id, options, userMetadata, buffer, slips > 0);
                using (slips == 0 && view.IsDiskSet ? last?.WatchForSilence(services.Machines, partition) : null)
                {
                    await (last?.FanOut.Decided ?? Task.CompletedTask);
                }

                if (last is { Quorum.Reached: true } && !(view.IsDiskSet && await IsFullAsync(last, choice.WasSealed)))
                {
                    OnStored(id, choice, buffer.Length);
                    return new ChunkResult(RouterError.None, id, buffer.Length);
                }

                await (last?.FanOut.Settled ?? Task.CompletedTask);
                last?.Dispose();
                tried = [.. tried, partition.Id];
                error = last?.Responses.Failure ?? error;
                Invariant.Check(error != RouterError.None);
                bool isSealed = last is not null && CleanUp(id, last.Responses, error, choice.WasSealed, buffer.Length);

                // Fast partitions open and close all the time. If one fails, the blob begins anew on slow disks.
                slips += partition.Tier != default || (isSealed && tried.Length <= MaxSealedTries) ? 0 : 1;
                if (!isSealed && (partition.Tier != default || spare != default))
                {
                    (tier, spare) = (spare, default);
                }
            }

            return new ChunkResult(error, default, 0);
        }
        finally
        {
            Release(last, buffer);
        }
    }

    private void Release(ChunkAttempt? last, ChunkBuffer buffer)
    {
        if (last is null || last.FanOut.Settled.IsCompleted)
        {
            last?.Dispose();
            buffer.Dispose();
        }
        else
        {
            _ = DisposeWhenSettledAsync(last, buffer);
        }
    }

    /// <summary>
    /// No piece of a large blob may stay on the fast disks after the others have cooled. So its short end is placed
    /// like them, and its list goes to the slow disks. The spare tier takes a list only if those fail.
    /// </summary>
    private (PartitionTier First, PartitionTier Spare) TiersOf(PutBlobOptions options, BlobKind kind, int bytes) =>
        options.Placement switch
        {
            BlobPlacement.Slow => default,
            _ when kind is BlobKind.Composite or BlobKind.Loan => (default, PartitionTier.Resident),
            BlobPlacement.Fast => (PartitionTier.Resident, default),
            _ when bytes < services.Options.CodeFromBytes && kind == BlobKind.Simple && !options.IsLaterPart =>
                (PartitionTier.Resident, default),
            BlobPlacement.Auto => (PartitionTier.Staging, default),
            _ => default,
        };

    /// <summary>
    /// A full replica never catches up, so in a disk set its refusal outweighs the quorum. A refusal needs no sync and
    /// nearly always comes first; only a put to a partition that refused lately waits for all responses.
    /// </summary>
    private static async ValueTask<bool> IsFullAsync(ChunkAttempt attempt, bool wasSealed)
    {
        FanOut fanOut = attempt.FanOut;
        if (wasSealed)
        {
            await fanOut.Settled;
        }

        return attempt.Responses.ReadOnlySeen;
    }

    /// <summary>
    /// A hung replica must not pin the memory of a chunk that the quorum has. It is abandoned after a timeout or under
    /// memory pressure, and gets the chunk by replication.
    /// </summary>
    private async Task DisposeWhenSettledAsync(ChunkAttempt attempt, ChunkBuffer buffer)
    {
        FanOut fanOut = attempt.FanOut;
        Action abandon = () => fanOut.Abandon(areHanging: false);
        buffer.Offer(abandon);
        attempt.Scratch?.Offer(abandon);
        using ITimer timer = services.Time.CreateTimer(
            static state => ((FanOut)state!).Abandon(areHanging: true),
            fanOut,
            services.Options.PutStragglerWait,
            Timeout.InfiniteTimeSpan);
        await fanOut.Settled;
        if (attempt.Responses.ReadOnlySeen && services.Map.Current.IsDiskSet)
        {
            chooser.MarkSealed(attempt.Partition);
        }

        attempt.Dispose();
        buffer.Dispose();
    }

    /// <summary>Returns the attempt, or why nothing was sent.</summary>
    private async ValueTask<(ChunkAttempt? Attempt, RouterError Error)> SendAsync(
        Partition partition,
        BlobId id,
        PutBlobOptions options,
        ReadOnlyMemory<byte> userMetadata,
        ChunkBuffer buffer,
        bool hasSlipped)
    {
        ErasureCode? code = partition.ServesFragments ? partition.Coding : null;
        int target = code?.Data + 1 ?? partition.Redundancy.WriteQuorum(services.Options.PutSuccessTarget);
        IReadOnlyList<Replica> replicas = selector.ForPut(partition, target, hasSlipped);
        if (replicas.Count < target)
        {
            return (null, RouterError.Unavailable);
        }

        var fragments = code is null ? null : await ChunkFragments.EncodeAsync(services, code.Value, buffer);
        if (code is not null && fragments is null)
        {
            return (null, RouterError.Busy);
        }

        DateTimeOffset now = services.Time.GetUtcNow().TruncateToMilliseconds();
        var properties = new BlobProperties(buffer.Length, now, options.ExpiresAt);
        var request = new PutBlobRequest(id, properties, userMetadata, buffer.Memory[..buffer.Length])
        {
            // Every attempt has a new id.
            IsOnlyCopy = partition.Redundancy.IsOnlyCopy,
        };
        RoomCheck? check = _full.TryBeginCheck(partition.Id, replicas, target, buffer.Length);
        return (ChunkAttempt.Start(services, partition, replicas, target, request, fragments, check), RouterError.None);
    }

    /// <summary>
    /// Queues a background delete after a missed quorum, because a replica may still have the blob. Runs after all
    /// replicas have responded, or the delete could overtake the put. Returns true if the partition was sealed.
    /// </summary>
    private bool CleanUp(BlobId id, QuorumTracker tracker, RouterError error, bool wasSealed, int bytes)
    {
        // A full store would otherwise log several lines for each refused upload, and a fast disk at each seal.
        bool isRoutine = tracker.CertainRefusals > 0 && services.Map.Current.FindPartition(id.Partition)?.Tier > 0;
        if (!isRoutine && (!wasSealed || !tracker.ReadOnlySeen))
        {
            Log.PutSlipped(services.Logger, id, error);
        }

        services.Metrics.PutSlipped(error);
        if (tracker.ReadOnlySeen && !wasSealed)
        {
            chooser.MarkSealed(id.Partition);
        }

        if (tracker.ReadOnlySeen)
        {
            _full.OnRefused(id.Partition, tracker.ReadOnlyNodes, bytes);
        }

        if (!tracker.AllRefused)
        {
            deleter.Enqueue(id);
        }

        return tracker.ReadOnlySeen;
    }

    private void OnStored(BlobId id, in PartitionChoice choice, int bytes)
    {
        _full.OnStored(id.Partition, bytes);
        services.NotFounds.OnPut(id);
        if (choice.WasSealed)
        {
            chooser.MarkOpen(id.Partition);
        }
    }

    private BlobId NewId(ClusterView view, PutBlobOptions options, BlobKind kind, PartitionId partition) =>
        new(view.LocalDataCenter, options.Account, options.Container, partition, kind, services.Ids.NextId());
}

internal readonly record struct ChunkResult(RouterError Error, BlobId Id, int SizeBytes);
