using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The replicas of a data node, and their replication. Other processes answer 404.</summary>
public static class ReplicaApi
{
    public const int PageRecordsMax = 4096;

    public static readonly AdminError BadPartition = AdminError.Invalid("a partition is a number");

    public static readonly AdminError BadDataCenter = AdminError.Invalid("dc is the id of a data centre");

    public static readonly AdminOperation<ReplicaRequest, TextLine> Stop = OnReplica("stop", "Closes a replica.");

    public static readonly AdminOperation<ReplicaRequest, TextLine> Start = OnReplica("start", "Opens a replica.");

    public static readonly AdminOperation<ReplicationRequest, TextLine> PauseReplication =
        OnReplication("pause", "Stops pulling from one data centre, or from all, until a restart.");

    public static readonly AdminOperation<ReplicationRequest, TextLine> ResumeReplication =
        OnReplication("resume", "Resumes pulling.");

    public static readonly AdminOperation<NoRequest, RequestSwitches> ListRequests = new(
        "GET /requests",
        "ambry:ListRequestSwitches",
        OperatorRight.Read,
        "Lists the kinds of peer requests, and those that are disabled.");

    public static readonly AdminOperation<SwitchRequest, TextLine> DisableRequests =
        OnRequests("disable", "Refuses one kind of request for a partition, until a restart.");

    public static readonly AdminOperation<SwitchRequest, TextLine> EnableRequests =
        OnRequests("enable", "Accepts that kind of request again.");

    public static readonly AdminOperation<ListBlobsRequest, Download> ListBlobs = new(
        "GET /partitions/{partition}/blobs",
        "ambry:ListBlobs",
        OperatorRight.Read,
        "Returns a page of a replica's records as JSON lines; the last line gives the next position.")
    {
        ContentType = "application/x-ndjson",
        Malformed = AdminError.Invalid(
            $"give a partition, after=LSN, max=1 to {PageRecordsMax}, and content=verify or nothing"),

        // A page of the largest blobs is 16 GiB to read.
        Timeout = TimeSpan.FromMinutes(10),
    };

    public static readonly AdminOperation<GiveUpRequest, TextLine> GiveUp = new(
        "POST /gaps/{blob}/give-up",
        "ambry:GiveUpBlob",
        OperatorRight.Operate,
        "Declares a blob that this node's replica lacks lost, so that nothing waits for it.");

    private static AdminOperation<ReplicaRequest, TextLine> OnReplica(string verb, string summary) =>
        new($"POST /replicas/{{partition}}/{verb}", "ambry:SwitchReplica", OperatorRight.Operate, summary)
        {
            Malformed = BadPartition,

            // Opening a large store after a crash scans its last segment.
            Timeout = TimeSpan.FromMinutes(5),
        };

    private static AdminOperation<ReplicationRequest, TextLine> OnReplication(string verb, string summary) =>
        new($"POST /replication/{verb}", "ambry:SwitchReplication", OperatorRight.Operate, summary)
        {
            Malformed = BadDataCenter,
        };

    private static AdminOperation<SwitchRequest, TextLine> OnRequests(string verb, string summary) => new(
        $"POST /requests/{{partition}}/{{operation}}/{verb}", "ambry:SwitchRequests", OperatorRight.Operate, summary)
    {
        Malformed = BadPartition,
    };
}

/// <param name="Node">The node, as HOST:PORT, in a process with several.</param>
public sealed record ReplicaRequest(uint Partition, string? Node = null);

/// <param name="DataCenter">Null for all.</param>
public sealed record ReplicationRequest([property: JsonPropertyName("dc")] byte? DataCenter);

/// <param name="Operation">One of <see cref="RequestSwitches.Operations"/>.</param>
/// <param name="Node">The node, as HOST:PORT, in a process with several.</param>
public sealed record SwitchRequest(
    uint Partition,
    string Operation,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Node = null);

public sealed record RequestSwitches(IReadOnlyList<string> Operations, IReadOnlyList<SwitchRequest> Disabled);

/// <param name="After">The LSN after which the page begins.</param>
/// <param name="Content">verify also reads and checks the content.</param>
/// <param name="Node">The node, as HOST:PORT, in a process with several.</param>
public sealed record ListBlobsRequest(
    uint Partition, long After = 0, int Max = 1000, string? Content = null, string? Node = null);

/// <param name="Node">The node, as HOST:PORT, in a process with several.</param>
public sealed record GiveUpRequest(string Blob, string? Node = null);

/// <summary>One request for a disk of another machine, as the peer network carries it.</summary>
public sealed record RelayedRequest(
    NodeRequest? Status = null, ListBlobsRequest? ListBlobs = null, GiveUpRequest? GiveUp = null)
{
    /// <summary>True restarts the process, and false asks whether it could.</summary>
    public bool? Restart { get; init; }

    public RelayedOperation? Operation { get; init; }
}

/// <param name="Route">Such as "GET /activity/log".</param>
/// <param name="Request">The operation's request as JSON.</param>
/// <param name="Caller">The name under which limits count the request.</param>
public sealed record RelayedOperation(string Route, byte[] Request, string Caller);

/// <param name="Body">The response, or the message of an error.</param>
public sealed record RelayedAnswer(int Code, byte[] Body);

[JsonSerializable(typeof(RelayedRequest))]
[JsonSerializable(typeof(RelayedAnswer))]
[JsonSerializable(typeof(ReplicaRequest))]
[JsonSerializable(typeof(ReplicationRequest))]
[JsonSerializable(typeof(RequestSwitches))]
[JsonSerializable(typeof(ListBlobsRequest))]
[JsonSerializable(typeof(GiveUpRequest))]
internal sealed partial class ReplicaJson : JsonSerializerContext;
