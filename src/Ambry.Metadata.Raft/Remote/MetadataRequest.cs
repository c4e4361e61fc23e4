using Ambry.Metadata.Shards;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>The kind of a request to a member; the values travel on the wire and never change.</summary>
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

    /// <summary>Like Watch, but a follower may relay it to the leader.</summary>
    WatchThrough = 11,
    Level = 12,
    Log = 13,
    RemoveIf = 14,
    ConfirmMembers = 15,
    Size = 16,
    Introduce = 17,
    Freeze = 18,
}

/// <summary>A request to a metadata replica. Immutable.</summary>
internal abstract record MetadataRequest(MetadataRequestKind Kind);

internal sealed record PingRequest() : MetadataRequest(MetadataRequestKind.Ping);

internal sealed record StatusRequest() : MetadataRequest(MetadataRequestKind.Status);

/// <summary>Asks for the <see cref="Commands.CommandLevel"/> that a member knows.</summary>
internal sealed record LevelRequest() : MetadataRequest(MetadataRequestKind.Level);

/// <summary>Reads a member's own Raft log, committed or not. It needs no leader.</summary>
/// <param name="From">The first entry to return; 0 for none.</param>
internal sealed record LogRequest(int Shard, long From) : MetadataRequest(MetadataRequestKind.Log);

/// <param name="MayForward">A follower may relay the request to the leader instead of returning a hint.</param>
/// <param name="Command">Encoded; a view of the request's bytes when it was decoded.</param>
internal sealed record SubmitRequest(int Shard, bool MayForward, ReadOnlyMemory<byte> Command)
    : MetadataRequest(MetadataRequestKind.Submit);

internal sealed record ReadRequest(int Shard, bool MayForward, ShardQuery Query)
    : MetadataRequest(MetadataRequestKind.Read);

/// <summary>Long-polls the system shard's leader for changes after a position.</summary>
/// <param name="Kind">Watch or WatchThrough.</param>
/// <param name="Since">The caller's position; 0 for none.</param>
/// <param name="WaitMilliseconds">How long to wait for a change.</param>
internal sealed record WatchRequest(MetadataRequestKind Kind, ulong Since, int WaitMilliseconds)
    : MetadataRequest(Kind);

/// <param name="Kind">AddMember or RemoveMember.</param>
internal sealed record MemberRequest(MetadataRequestKind Kind, int Shard, DataNodeId Member) : MetadataRequest(Kind);

internal sealed record GiveLeadershipRequest(int Shard, DataNodeId? To)
    : MetadataRequest(MetadataRequestKind.GiveLeadership);

/// <param name="Body">For the snapshot service; a view of the request's bytes when it was decoded.</param>
internal sealed record SnapshotRequest(ReadOnlyMemory<byte> Body) : MetadataRequest(MetadataRequestKind.Snapshot);

/// <summary>Sent by a leader to a joining member: the members it may vote for from now on.</summary>
/// <param name="Term">The leader's term.</param>
/// <param name="CaughtUpTo">An index that covers everything committed when the addition began.</param>
/// <param name="AsOf">The current commit index. No membership change lies between the two.</param>
internal sealed record PromotionRequest(
    int Shard, long Term, long CaughtUpTo, long AsOf, IReadOnlyList<DataNodeId> Members)
    : MetadataRequest(MetadataRequestKind.Promote);
