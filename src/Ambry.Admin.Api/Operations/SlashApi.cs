using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>Whether a bucket takes the name "/a" for the key "a", as MinIO does.</summary>
public static class SlashApi
{
    public const string Drop = "drop";
    public const string Keep = "keep";

    public static readonly AdminOperation<BucketSlashesRequest, BucketSlashes> Get = new(
        "GET /buckets/{bucket}/slashes",
        "ambry:GetBucketSlashes",
        OperatorRight.Read,
        "Returns whether a bucket drops or keeps the leading slashes of keys.");

    public static readonly AdminOperation<BucketSlashes, BucketSlashes> Set = new(
        "POST /buckets/{bucket}/slashes",
        "ambry:PutBucketSlashes",
        OperatorRight.Operate,
        "Sets whether a bucket drops or keeps the leading slashes of keys.");
}

public sealed record BucketSlashesRequest(string Bucket);

/// <param name="Slashes">drop or keep.</param>
public sealed record BucketSlashes(string Bucket, string Slashes);

[JsonSerializable(typeof(BucketSlashesRequest))]
[JsonSerializable(typeof(BucketSlashes))]
internal sealed partial class SlashJson : JsonSerializerContext;
