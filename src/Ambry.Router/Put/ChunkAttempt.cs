using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// One put of a chunk to the replicas of one partition. It owns the memory of the chunk's fragments, if any, until it
/// is disposed after <see cref="FanOut.Settled"/>.
/// </summary>
/// <param name="Responses">Counts the responses. <paramref name="Quorum"/> judges them.</param>
internal sealed record ChunkAttempt(
    FanOut FanOut, QuorumTracker Responses, IAnswerTracker Quorum, ChunkBuffer? Scratch) : IDisposable
{
    /// <param name="fragments">Null for a partition that serves whole blobs.</param>
    /// <param name="target">The fewest replicas that can be a quorum.</param>
    public static ChunkAttempt Start(
        RouterServices services,
        Partition partition,
        IReadOnlyList<Replica> replicas,
        int target,
        PutBlobRequest request,
        ChunkFragments? fragments)
    {
        var responses = new QuorumTracker(replicas.Count, target, ReplicaOperation.Put);
        IAnswerTracker quorum = FragmentTracker.Around(responses, partition, replicas, ReplicaOperation.Put);
        FanOut fanOut = FanOut.Start(
            services,
            replicas,
            quorum,
            (replica, token) => services.Peers.PutAsync(
                replica.Node, fragments?.Blob.ToRequest(request, replica.Fragment!.Value.Number) ?? request, token));
        return new ChunkAttempt(fanOut, responses, quorum, fragments?.Scratch);
    }

    public void Dispose() => Scratch?.Dispose();
}
