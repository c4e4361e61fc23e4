using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The usage and the quotas of buckets and accounts.</summary>
public static class QuotaApi
{
    public static readonly AdminOperation<NoRequest, UsageList> GetUsage = new(
        "GET /usage",
        "ambry:GetUsage",
        OperatorRight.Read,
        "Returns the usage and quotas of all buckets and accounts; 409 before the first count.")
    {
        Page = "quotas.md#routes-and-metrics",
    };

    public static readonly AdminOperation<NoRequest, TextLine> CountUsage = new(
        "POST /usage/count",
        "ambry:CountUsage",
        OperatorRight.Operate,
        "Counts the existing data; repeat the request after a 202.");

    public static readonly AdminOperation<SetQuotaRequest, TextLine> SetForBucket =
        Setting("POST /buckets/{name}/quota", "Replaces the quota of a bucket.");

    public static readonly AdminOperation<RemoveQuotaRequest, TextLine> RemoveForBucket = new(
        "DELETE /buckets/{name}/quota", "ambry:PutQuota", OperatorRight.Operate, "Removes the quota of a bucket.");

    public static readonly AdminOperation<SetQuotaRequest, TextLine> SetForAccount =
        Setting("POST /users/{name}/quota", "Replaces the quota of an account.");

    public static readonly AdminOperation<RemoveQuotaRequest, TextLine> RemoveForAccount = new(
        "DELETE /users/{name}/quota", "ambry:PutQuota", OperatorRight.Operate, "Removes the quota of an account.");

    private static AdminOperation<SetQuotaRequest, TextLine> Setting(string route, string summary) =>
        new(route, "ambry:PutQuota", OperatorRight.Operate, summary)
        {
            BodyBytesMax = AdminOperation.SmallBodyBytesMax,
            Malformed = AdminError.Invalid(
                "a quota needs bytes (a whole number, or a size such as 10GiB), objects (a whole number), or both"),
        };
}

/// <param name="Accounts">The accounts that have a bucket or a quota.</param>
public sealed record UsageList(
    IReadOnlyList<ListedUsage> Buckets, [property: JsonPropertyName("owners")] IReadOnlyList<ListedUsage> Accounts);

/// <param name="Bucket">Null in the line of an account.</param>
public sealed record ListedUsage(
    string? Bucket, [property: JsonPropertyName("owner")] string Account, long Bytes, long Objects, QuotaLimits Quota);

/// <summary>Null is unlimited.</summary>
public sealed record QuotaLimits(long? Bytes, long? Objects);

/// <summary>A limit that is left out is lifted.</summary>
/// <param name="Name">A bucket's name, or an account's id.</param>
/// <param name="Bytes">A whole number, or a size such as 10GiB.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record SetQuotaRequest(
    string Name,
    [property: JsonConverter(typeof(NumberOrTextConverter))] string? Bytes,
    [property: JsonConverter(typeof(NumberOrTextConverter))] string? Objects);

public sealed record RemoveQuotaRequest(string Name);

[JsonSerializable(typeof(UsageList))]
[JsonSerializable(typeof(SetQuotaRequest))]
[JsonSerializable(typeof(RemoveQuotaRequest))]
internal sealed partial class QuotaJson : JsonSerializerContext;
