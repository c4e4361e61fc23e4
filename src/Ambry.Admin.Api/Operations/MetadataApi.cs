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
        "Starts a job that adds a member to every shard.");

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
}

/// <param name="Fault">Why the Raft member is unreachable or unhealthy; null when it is healthy.</param>
public sealed record MemberReport(string Node, string? Fault);

/// <param name="Leader">Null while there is none.</param>
public sealed record ShardReport(
    int Shard, string? Leader, long Term, long Committed, IReadOnlyList<ShardMemberReport> Members);

/// <param name="Applied">The index of its last applied entry; null when not reported.</param>
public sealed record ShardMemberReport(string Node, long? Applied);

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
[JsonSerializable(typeof(VerifyKeysRequest))]
[JsonSerializable(typeof(ScanGarbageRequest))]
[JsonSerializable(typeof(RebuildRequest))]
internal sealed partial class MetadataJson : JsonSerializerContext;
