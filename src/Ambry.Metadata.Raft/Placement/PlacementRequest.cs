using Ambry.Metadata.Raft.Remote;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Placement;

/// <summary>A request for <see cref="PlacementService"/>. Immutable.</summary>
internal abstract record PlacementRequest(MetadataRequestKind Kind, int Shard) : MetadataRequest(Kind);

/// <summary>Removes a member only from the group that the caller has planned for.</summary>
internal sealed record RemoveIfRequest(int Shard, DataNodeId Member, IReadOnlyList<DataNodeId> Expected)
    : PlacementRequest(MetadataRequestKind.RemoveIf, Shard);

/// <summary>Asks a leader for its <see cref="CommittedMembers"/>.</summary>
internal sealed record ConfirmMembersRequest(int Shard) : PlacementRequest(MetadataRequestKind.ConfirmMembers, Shard);

/// <summary>Asks for the size of a node's copy, and for its free space.</summary>
internal sealed record SizeRequest(int Shard) : PlacementRequest(MetadataRequestKind.Size, Shard);

/// <summary>Names the members of the system shard to a node that is not among them.</summary>
internal sealed record IntroduceRequest(IReadOnlyList<DataNodeId> Members)
    : PlacementRequest(MetadataRequestKind.Introduce, 0);

/// <summary>Stops all changes for a restore, or allows them again after that restore has failed.</summary>
internal sealed record FreezeRequest(Guid Restore, bool IsOn) : PlacementRequest(MetadataRequestKind.Freeze, 0);
