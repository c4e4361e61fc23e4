using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The buckets of all accounts. S3's ListBuckets shows only those of the caller.</summary>
public static class BucketApi
{
    public static readonly AdminOperation<ListBucketsRequest, BucketList> List = new(
        "GET /buckets", "ambry:ListBuckets", OperatorRight.Read, "Lists the buckets of all accounts, or of one.")
    {
        Page = "users.md#list-all-buckets",
    };
}

/// <param name="Account">An account's id, or "root"; null for all.</param>
public sealed record ListBucketsRequest(string? Account);

/// <param name="Buckets">By name.</param>
public sealed record BucketList(IReadOnlyList<ListedBucket> Buckets);

/// <param name="Versioning">off, enabled or suspended.</param>
public sealed record ListedBucket(string Name, string Account, DateTimeOffset CreatedAt, string Versioning);

[JsonSerializable(typeof(ListBucketsRequest))]
[JsonSerializable(typeof(BucketList))]
internal sealed partial class BucketJson : JsonSerializerContext;
