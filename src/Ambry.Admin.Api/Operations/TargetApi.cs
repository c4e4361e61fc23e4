using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The targets of notifications and of bucket replication.</summary>
public static class TargetApi
{
    public static readonly AdminOperation<NoRequest, TargetList> List = new(
        "GET /targets", "ambry:ListTargets", OperatorRight.Read, "Lists the targets with their lag; gateways only.")
    {
        Page = "../notifications.md",
    };

    public static readonly AdminOperation<PutTargetRequest, TextLine> Put = new(
        "POST /targets/{name}",
        "ambry:PutTarget",
        OperatorRight.Operate,
        "Defines a target, or replaces all its settings.")
    {
        BodyBytesMax = 128 * 1024,
    };

    public static readonly AdminOperation<TargetRequest, TextLine> Remove = new(
        "DELETE /targets/{name}", "ambry:DeleteTarget", OperatorRight.Operate, "Removes a target with its backlog.");

    public static readonly AdminOperation<TestTargetRequest, TextLine> Test = new(
        "POST /targets/{name}/test",
        "ambry:TestTarget",
        OperatorRight.Operate,
        "Sends a test event, or a test object to an S3 target; 409 with the cause if that fails.");

    public static readonly AdminOperation<ReplayRequest, TextLine> Replay = new(
        "POST /targets/{name}/replay",
        "ambry:ReplayTarget",
        OperatorRight.Operate,
        "Sends the events from a time or a cursor again.")
    {
        BodyBytesMax = 128 * 1024,
    };

    public static readonly AdminOperation<TargetRequest, TextLine> Resync = new(
        "POST /targets/{name}/resync",
        "ambry:ResyncTarget",
        OperatorRight.Operate,
        "Scans the buckets of an S3 target now, for failed versions and for keys that the destination hides.")
    {
        Page = "../bucket-replication.md",
    };

    public static readonly AdminOperation<TargetItemsRequest, TargetItemPage> ListItems = new(
        "GET /targets/{name}/items",
        "ambry:ListTargetItems",
        OperatorRight.Read,
        "Names the next events, purges or versions that the target has not taken, with their causes.")
    {
        Page = "failed-items.md",
    };

    public static readonly AdminOperation<TargetItemsRequest, TargetItemPage> RetryItems = new(
        "POST /targets/{name}/retry", "ambry:RetryTargetItems", OperatorRight.Operate, "Tries the next of them again.")
    {
        BodyBytesMax = 32 * 1024,

        // One attempt may take the greatest timeout of a target.
        Timeout = TimeSpan.FromMinutes(61),
    };

    public static readonly AdminOperation<TargetItemsRequest, TargetItemPage> SkipItems = new(
        "POST /targets/{name}/skip", "ambry:SkipTargetItems", OperatorRight.Operate, "Gives the next of them up.")
    {
        BodyBytesMax = 32 * 1024,
    };

    public static readonly AdminOperation<CountVersionsRequest, ReplicationPage> CountVersions = new(
        "GET /buckets/{name}/replication",
        "ambry:GetReplication",
        OperatorRight.Read,
        "Counts the next versions of a bucket by their replication status, and names the failed ones.");

    public static readonly AdminOperation<ConfirmRulesRequest, TextLine> ConfirmRules = new(
        "POST /buckets/{name}/replication/confirm",
        "ambry:ConfirmReplication",
        OperatorRight.Operate,
        "Makes the root the author of a bucket's replication rules.")
    {
        Page = "delegated-work.md#stored-rules",
    };
}

public sealed record TargetRequest(string Name);

/// <param name="Name">The bucket.</param>
/// <param name="Force">Also if it has taken replicas from keys that would then be refused.</param>
public sealed record ConfirmRulesRequest(string Name, bool? Force = null);

public sealed record DeniedRuleLine(string Bucket, string Problem);

public sealed record PutTargetRequest(string Name, string Type, IReadOnlyDictionary<string, string> Settings);

/// <param name="Bucket">The one that the test event names, or one to write to at an S3 target.</param>
public sealed record TestTargetRequest(string Name, string? Bucket = null);

/// <param name="Cursor">From the feed, or "oldest".</param>
/// <param name="Since">A time in ISO 8601, instead of a cursor.</param>
public sealed record ReplayRequest(string Name, string? Cursor = null, string? Since = null);

/// <param name="Types">The types that this process has.</param>
public sealed record TargetList(IReadOnlyList<TargetLine> Targets, IReadOnlyList<TargetTypeLine> Types);

/// <param name="Type">Null for a reader of the feed whose target this process does not know.</param>
/// <param name="Origin">stored, variables or unknown.</param>
/// <param name="Settings">Without secrets, and without the paths of URLs.</param>
/// <param name="Arns">The ways in which a bucket's configuration can name it.</param>
/// <param name="Buckets">The first buckets whose rules name it.</param>
/// <param name="Backlog">The records of all buckets that it has not passed.</param>
/// <param name="Overruns">How often the feed has dropped records that it had not passed.</param>
/// <param name="Fault">Why this process cannot deliver; null if it can, or has nothing to deliver.</param>
public sealed record TargetLine(
    string Name,
    string? Type,
    string Origin,
    IReadOnlyDictionary<string, string> Settings,
    IReadOnlyList<string> Arns,
    IReadOnlyList<string> Buckets,
    long Backlog,
    long LagSeconds,
    int Overruns,
    string? Fault)
{
    /// <summary>The items that have failed, and are tried again.</summary>
    public long? Retrying { get; init; }

    /// <summary>The dead letters, up to 1,000, or the keys with failed versions.</summary>
    public long? SetAside { get; init; }

    /// <summary>The first buckets whose rules would now be refused; null for none.</summary>
    public IReadOnlyList<DeniedRuleLine>? DeniedRules { get; init; }

    /// <summary>The events that rules name and this store never sends; null for none.</summary>
    public IReadOnlyList<string>? UnsentEvents { get; init; }
}

/// <param name="Key">Needs a bucket.</param>
/// <param name="All">A skip without a bucket needs it.</param>
/// <param name="From">The former page's Next.</param>
public sealed record TargetItemsRequest(
    string Name, string? Bucket = null, string? Key = null, bool? All = null, string? From = null);

/// <param name="Next">Null after the last page. An earlier page may be empty.</param>
public sealed record TargetItemPage(IReadOnlyList<TargetItemLine> Items, string? Next);

/// <param name="State">After the call: retrying, set aside, skipped or delivered.</param>
public sealed record TargetItemLine(string Bucket, string Key, string? VersionId, string State, string Cause)
{
    public const string SetAside = "set aside";
}

public sealed record TargetTypeLine(string Name, IReadOnlyList<TargetSettingLine> Settings);

public sealed record TargetSettingLine(string Name, string Meaning, bool IsRequired, bool IsSecret);

/// <param name="Name">The bucket.</param>
/// <param name="From">The former page's Next.</param>
public sealed record CountVersionsRequest(string Name, string? From = null);

/// <summary>The counts of one page. Delete markers count as versions.</summary>
/// <param name="Failures">Up to 100 of the failed versions.</param>
/// <param name="Next">Null after the last page.</param>
public sealed record ReplicationPage(
    long Completed,
    long Pending,
    long PendingBytes,
    long Failed,
    long Replicas,
    IReadOnlyList<FailedVersion> Failures,
    string? Next)
{
    /// <summary>The versions that no rule sends, and that no destination has as they are; null for none.</summary>
    public long? Uncovered { get; init; }

    /// <summary>Why the copies may be incomplete; null for no reason.</summary>
    public IReadOnlyList<string>? Warnings { get; init; }
}

public sealed record FailedVersion(string Key, string VersionId, string Reason);

[JsonSerializable(typeof(TargetRequest))]
[JsonSerializable(typeof(ConfirmRulesRequest))]
[JsonSerializable(typeof(PutTargetRequest))]
[JsonSerializable(typeof(TestTargetRequest))]
[JsonSerializable(typeof(ReplayRequest))]
[JsonSerializable(typeof(TargetList))]
[JsonSerializable(typeof(TargetItemsRequest))]
[JsonSerializable(typeof(TargetItemPage))]
[JsonSerializable(typeof(CountVersionsRequest))]
[JsonSerializable(typeof(ReplicationPage))]
internal sealed partial class TargetJson : JsonSerializerContext;
