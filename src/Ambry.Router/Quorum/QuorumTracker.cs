using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>Succeeds when the target number of replicas succeed, in any data centre. Pure.</summary>
internal sealed class QuorumTracker(int sent, int successTarget, ReplicaOperation operation) : IAnswerTracker
{
    private int _answered;

    public int Successes { get; private set; }

    /// <summary>The number of replicas whose state this request changed.</summary>
    public int Changes { get; private set; }

    public int NotFounds { get; private set; }

    /// <summary>
    /// Replicas where the blob is live, because they applied an earlier undelete or missed the delete.
    /// </summary>
    public int NotDeleteds { get; private set; }

    /// <summary>Whether the blob is live on the target number of replicas, for any reason.</summary>
    public bool MostAreLive => Successes + NotDeleteds >= successTarget;

    /// <summary>Responses that prove that this request left no live blob on the replica.</summary>
    public int CertainRefusals { get; private set; }

    public bool ReadOnlySeen { get; private set; }

    /// <summary>The replicas that took no new blob, in the order of their responses.</summary>
    public IReadOnlyList<DataNodeId> ReadOnlyNodes { get; private set; } = [];

    /// <summary>Whether a replica refused the request because the blob is deleted or expired.</summary>
    public bool GoneSeen { get; private set; }

    /// <summary>The combined error of all failures; <see cref="RouterError.None"/> while there are none.</summary>
    public RouterError Failure { get; private set; }

    public bool Reached => Successes >= successTarget;

    public bool IsDecided => Reached || Successes + (sent - _answered) < successTarget;

    public bool AllAnswered => _answered == sent;

    /// <summary>Whether the request certainly stored nothing on any replica.</summary>
    public bool AllRefused => CertainRefusals == sent;

    /// <summary>Whether every replica either succeeded or lacks the blob, so the outcome is fully known.</summary>
    public bool AllKnown => Successes + NotFounds == sent;

    /// <summary>Whether a response means that the replica is in the requested state.</summary>
    public static bool IsSuccess(ReplicaOperation operation, PeerError error) => (operation, error) switch
    {
        (_, PeerError.None) => true,
        (ReplicaOperation.Delete, PeerError.Deleted or PeerError.Expired) => true,
        (ReplicaOperation.UpdateTtl, PeerError.AlreadyUpdated) => true,
        _ => false,
    };

    public void Report(Replica replica, PeerError error)
    {
        if (error == PeerError.PartitionReadOnly)
        {
            ReadOnlyNodes = [.. ReadOnlyNodes, replica.Node];
        }

        Report(error);
    }

    public void Report(PeerError error)
    {
        Invariant.Check(_answered < sent);
        _answered++;
        if (IsSuccess(operation, error))
        {
            Successes++;
            Changes += error == PeerError.None ? 1 : 0;
            return;
        }

        NotFounds += error == PeerError.NotFound ? 1 : 0;
        NotDeleteds += error == PeerError.NotDeleted ? 1 : 0;
        CertainRefusals += error is PeerError.Busy or PeerError.PartitionReadOnly or PeerError.PartitionUnknown
            or PeerError.BadRequest or PeerError.TemporarilyDisabled ? 1 : 0;
        ReadOnlySeen |= error == PeerError.PartitionReadOnly;
        GoneSeen |= error is PeerError.Deleted or PeerError.Expired;
        Failure = RouterErrorMap.Combine(Failure, RouterErrorMap.Of(error));
    }
}
