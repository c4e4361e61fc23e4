using Ambry.Metadata.Shards;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>What is asked of a member; the values travel on the wire and never change.</summary>
internal enum MetadataRequestKind : byte
{
    Ping = 1,
    Status = 2,
    Submit = 3,
    Read = 4,
    Watch = 5,
    AddMember = 6,
    RemoveMember = 7,
    GiveLeadership = 8,
    Snapshot = 9,
    Promote = 10,

    /// <summary>As Watch, and a member that does not lead may ask the one that does.</summary>
    WatchThrough = 11,
    Level = 12,
}

/// <summary>A request to a member of the mapping. Immutable.</summary>
internal abstract record MetadataRequest(MetadataRequestKind Kind);

internal sealed record PingRequest() : MetadataRequest(MetadataRequestKind.Ping);

internal sealed record StatusRequest() : MetadataRequest(MetadataRequestKind.Status);

/// <summary>Asks for the <see cref="Commands.CommandLevel"/> that a member knows.</summary>
internal sealed record LevelRequest() : MetadataRequest(MetadataRequestKind.Level);

/// <param name="MayForward">A member that does not lead may ask the one that does, instead of naming it.</param>
/// <param name="Command">Encoded; a view of the request's bytes when it was decoded.</param>
internal sealed record SubmitRequest(int Shard, bool MayForward, ReadOnlyMemory<byte> Command)
    : MetadataRequest(MetadataRequestKind.Submit);

internal sealed record ReadRequest(int Shard, bool MayForward, ShardQuery Query)
    : MetadataRequest(MetadataRequestKind.Read);

/// <summary>Asks the leader of the system shard for what changed there behind a position.</summary>
/// <param name="Kind">Watch or WatchThrough.</param>
/// <param name="Since">The position the caller has; 0 for nothing.</param>
/// <param name="WaitMilliseconds">How long to wait for something when there is nothing.</param>
internal sealed record WatchRequest(MetadataRequestKind Kind, ulong Since, int WaitMilliseconds)
    : MetadataRequest(Kind);

/// <param name="Kind">AddMember or RemoveMember.</param>
internal sealed record MemberRequest(MetadataRequestKind Kind, int Shard, DataNodeId Member) : MetadataRequest(Kind);

internal sealed record GiveLeadershipRequest(int Shard, DataNodeId? To)
    : MetadataRequest(MetadataRequestKind.GiveLeadership);

/// <param name="Body">For whoever serves snapshots; a view of the request's bytes when it was decoded.</param>
internal sealed record SnapshotRequest(ReadOnlyMemory<byte> Body) : MetadataRequest(MetadataRequestKind.Snapshot);

/// <summary>Of a leader to a member that is about to be added: whom it may vote for from now on.</summary>
/// <param name="Term">The leader's.</param>
/// <param name="CaughtUpTo">Everything that was committed when the adding began is up to here.</param>
/// <param name="AsOf">What is committed now; no change of members is between.</param>
internal sealed record PromotionRequest(
    int Shard, long Term, long CaughtUpTo, long AsOf, IReadOnlyList<DataNodeId> Members)
    : MetadataRequest(MetadataRequestKind.Promote);
