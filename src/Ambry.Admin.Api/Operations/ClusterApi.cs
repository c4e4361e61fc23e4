using System.Text.Json.Serialization;
using Ambry.Access;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Status;

namespace Ambry.Admin.Api;

/// <summary>The cluster map, and the state of a node in it.</summary>
public static class ClusterApi
{
    /// <summary>A fork's map names the original's hosts. This header has its own, as OLD=NEW between commas.</summary>
    public const string ForkHostsHeader = "Ambry-Fork-Hosts";

    public static readonly AdminOperation<NoRequest, Download> GetMap = new(
        "GET /cluster/map",
        "ambry:GetClusterMap",
        OperatorRight.Read,
        "Returns the cluster map, with its version as the ETag.")
    {
        Page = "../formats.md#cluster-map",
    };

    public static readonly AdminOperation<PutMapRequest, MapVerdict> PutMap = new(
        "PUT /cluster/map",
        "ambry:PutClusterMap",
        OperatorRight.Operate,
        "Installs a newer map; `If-Match` names the version that the edit began with.")
    {
        Header = PutMapRequest.Header,
        BodyBytesMax = ClusterLayout.JsonBytesMax,
        TooLong = new AdminError(AdminStatus.TooLarge, "the map is too long"),

        // Opening the stores of a large change is slow.
        Timeout = TimeSpan.FromMinutes(5),
    };

    public static readonly AdminOperation<NodeRequest, NodeStatus> GetStatus = new(
        "GET /cluster/status",
        "ambry:GetClusterStatus",
        OperatorRight.Read,
        "Returns the state of this node's disks and replicas, with their lag and gaps.");
}

/// <param name="Node">One node of a disk set, as HOST:PORT. Without it, the answer covers all its local disks.</param>
public sealed record NodeRequest(string? Node = null);

/// <param name="EditedFrom">Keeps two operators from overwriting each other's edits.</param>
public sealed record PutMapRequest([property: JsonPropertyName(PutMapRequest.Header)] string? EditedFrom, byte[] Map)
{
    public const string Header = "If-Match";
}

/// <summary>The answer to a map, also with the status of a refusal.</summary>
/// <param name="Version">The version that is in force now.</param>
public sealed record MapVerdict(string Verdict, long Version, long Offered, IReadOnlyList<string> Faults);

[JsonSerializable(typeof(PutMapRequest))]
[JsonSerializable(typeof(NodeRequest))]
[JsonSerializable(typeof(MapVerdict))]
[JsonSerializable(typeof(NodeStatus))]
internal sealed partial class ClusterJson : JsonSerializerContext;
