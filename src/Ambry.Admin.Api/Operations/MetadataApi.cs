using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The metadata store: its members, and whether its keys fit the blobs. Routes call it the mapping.</summary>
public static class MetadataApi
{
    public static readonly AdminOperation<NoRequest, MetadataReport> GetStatus = new(
        "GET /mapping/status",
        "ambry:GetMappingStatus",
        OperatorRight.Read,
        "Returns the Raft members, and each shard's leader, term and progress.")
    {
        Page = "metadata.md",
    };

    public static readonly AdminOperation<MemberRequest, JobReport> AddMember = new(
        "POST /mapping/members/{node}/add",
        "ambry:AddMappingMember",
        OperatorRight.Operate,
        "Starts a job that adds a member to every shard, or gives it its share of placed shards.");

    public static readonly AdminOperation<MemberRequest, JobReport> RemoveMember = new(
        "POST /mapping/members/{node}/remove",
        "ambry:RemoveMappingMember",
        OperatorRight.Operate,
        "Starts a job that removes a member from every shard.");

    public static readonly AdminOperation<NoRequest, JobReport> Balance = new(
        "POST /mapping/balance",
        "ambry:BalanceMapping",
        OperatorRight.Operate,
        "Starts a job that spreads the leaders over the members.");

    public static readonly AdminOperation<PlaceRequest, JobReport> Place = new(
        "POST /mapping/place",
        "ambry:PlaceMapping",
        OperatorRight.Operate,
        "Starts a job that places each shard on some of the nodes.")
    {
        Page = "scale.md#placement",
    };

    public static readonly AdminOperation<VerifyKeysRequest, JobReport> Verify = new(
        "POST /mapping/verify",
        "ambry:VerifyMapping",
        OperatorRight.Operate,
        "Starts a job that looks up the blobs of every key; gateways only.")
    {
        Page = "verify.md#compare-keys-with-blobs",
    };

    public static readonly AdminOperation<ScanGarbageRequest, JobReport> ScanGarbage = new(
        "POST /mapping/orphans",
        "ambry:FindOrphans",
        OperatorRight.Operate,
        "Starts a job that finds or deletes unreferenced blobs; gateways only.");

    public static readonly AdminOperation<RebuildRequest, JobReport> Rebuild = new(
        "POST /mapping/rebuild",
        "ambry:RebuildMapping",
        OperatorRight.Operate,
        "Starts a job that rebuilds the keys of an empty store from the blobs; gateways only.")
    {
        Page = "backup.md#rebuild-without-a-backup",
    };
}

/// <param name="Place">local for the store of a single process, else replicated.</param>
public sealed record MetadataReport(
    string Place, IReadOnlyList<MemberReport> Members, IReadOnlyList<ShardReport> Shards)
{
    public const string Local = "local";

    /// <summary>Null while every member has every shard.</summary>
    public PlacementReport? Placement { get; init; }
}

/// <param name="Fault">Why a replica cannot move; null if nothing is in the way.</param>
public sealed record PlacementReport(IReadOnlyList<ShardMoveReport> Moves, string? Fault);

/// <summary>A shard gets a replica on one node, and then gives up that on the other. Either may be null.</summary>
public sealed record ShardMoveReport(int Shard, string? From, string? To);

/// <param name="Replicas">3, 5, 7 or 9 for each shard; null keeps the number.</param>
/// <param name="Add">More metadata nodes, as HOST:PORT, separated by commas.</param>
public sealed record PlaceRequest(int? Replicas = null, string? Add = null);

/// <param name="Fault">Why the Raft member is unreachable or unhealthy; null when it is healthy.</param>
public sealed record MemberReport(string Node, string? Fault);

/// <param name="Leader">Null while there is none.</param>
public sealed record ShardReport(
    int Shard, string? Leader, long Term, long Committed, IReadOnlyList<ShardMemberReport> Members);

/// <param name="Applied">The index of its last applied entry; null when not reported.</param>
public sealed record ShardMemberReport(string Node, long? Applied)
{
    /// <summary>Whether it leads or follows in this shard; null from an earlier release.</summary>
    public bool? Ready { get; init; }
}

/// <param name="Node">HOST:PORT.</param>
public sealed record MemberRequest(string Node);

/// <param name="Bucket">Null for all.</param>
/// <param name="Content">Whether to read all bytes and check their checksums.</param>
public sealed record VerifyKeysRequest(string? Bucket = null, bool Content = false);

/// <param name="MinAge">A duration such as 2d.</param>
/// <param name="GiveUp">Generations from before a restore, separated by commas.</param>
public sealed record ScanGarbageRequest(bool Delete, string? MinAge, string? GiveUp);

public sealed record RebuildRequest(bool DryRun = false);

[JsonSerializable(typeof(MetadataReport))]
[JsonSerializable(typeof(MemberRequest))]
[JsonSerializable(typeof(PlaceRequest))]
[JsonSerializable(typeof(VerifyKeysRequest))]
[JsonSerializable(typeof(ScanGarbageRequest))]
[JsonSerializable(typeof(RebuildRequest))]
internal sealed partial class MetadataJson : JsonSerializerContext;
