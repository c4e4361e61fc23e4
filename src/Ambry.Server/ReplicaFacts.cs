using Ambry.ClusterMap;
using Ambry.Store;

namespace Ambry.Server;

/// <summary>The inputs that determine a replica's state.</summary>
/// <param name="Request">The state requested in the layout.</param>
/// <param name="Store">Null while there is no store.</param>
/// <param name="IsBehind">Its store may lack what others hold, and has not caught up yet.</param>
/// <param name="IsFirst">It ranks first among the leader candidates.</param>
/// <param name="IsStopped">The operator stopped it on this node.</param>
/// <param name="IsDefect">It violated an invariant.</param>
/// <param name="IsRemoved">The layout has no such replica any more.</param>
internal readonly record struct ReplicaFacts(
    ReplicaState Request,
    StoreState? Store,
    bool IsBehind = false,
    bool IsFirst = false,
    bool IsStopped = false,
    bool IsDefect = false,
    bool IsRemoved = false);
