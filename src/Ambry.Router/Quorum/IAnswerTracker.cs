using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Counts the answers of one request that was sent to several replicas at once. No I/O; the owner's lock guards it.
/// </summary>
internal interface IAnswerTracker
{
    bool Reached { get; }

    /// <summary>Whether the quorum is reached or can no longer be reached.</summary>
    bool IsDecided { get; }

    bool AllAnswered { get; }

    void Report(Replica replica, PeerError error);
}
