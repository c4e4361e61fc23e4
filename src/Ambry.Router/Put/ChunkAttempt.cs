using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// One put of a chunk to the replicas of one partition. It owns the memory of the chunk's fragments, if any, until it
/// is disposed after <see cref="FanOut.Settled"/>.
/// </summary>
/// <param name="Responses">Counts the responses. <paramref name="Quorum"/> judges them.</param>
internal sealed record ChunkAttempt(
    PartitionId Partition, FanOut FanOut, QuorumTracker Responses, IAnswerTracker Quorum, ChunkBuffer? Scratch)
    : IDisposable
{
    private const int SilentTicksMax = 4;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    /// <param name="fragments">Null for a partition that serves whole blobs.</param>
    /// <param name="target">The fewest replicas that can be a quorum.</param>
    public static ChunkAttempt Start(
        RouterServices services,
        Partition partition,
        IReadOnlyList<Replica> replicas,
        int target,
        PutBlobRequest request,
        ChunkFragments? fragments,
        RoomCheck? check)
    {
        var responses = new QuorumTracker(replicas.Count, target, ReplicaOperation.Put);
        IAnswerTracker quorum = DomainTracker.Around(responses, partition, replicas, ReplicaOperation.Put);
        FanOut fanOut = FanOut.Start(
            services,
            replicas,
            quorum,
            (replica, token) => services.Peers.PutAsync(
                replica.Node, fragments?.Blob.ToRequest(request, replica.Fragment!.Value.Number) ?? request, token),
            check);
        return new ChunkAttempt(partition.Id, fanOut, responses, quorum, fragments?.Scratch);
    }

    /// <summary>
    /// Abandons a coded put two seconds after k fragments are stored, or sooner if it needs a silent machine. A code
    /// may need every disk, and a hung one would hold the put for the network's whole time limit. Copies need two.
    /// </summary>
    /// <returns>Null for other partitions. The caller disposes it once the put is decided.</returns>
    public ITimer? WatchForSilence(MachineLiveness machines, Partition partition) =>
        partition.FragmentQuorum is { Domain: not FailureDomain.Node } quorum ? Watch(machines, quorum) : null;

    public void Dispose() => Scratch?.Dispose();

    private ITimer Watch(MachineLiveness machines, FragmentQuorum quorum)
    {
        int ticks = 0;
        return machines.Time.CreateTimer(OnTick, null, Tick, Tick);

        void OnTick(object? state)
        {
            if (Responses.Successes >= quorum.Code.Data
                && (++ticks == SilentTicksMax || !quorum.IsMetBy(replica => !machines.IsSilent(replica.Node))))
            {
                FanOut.Abandon(areHanging: true);
            }
        }
    }
}
