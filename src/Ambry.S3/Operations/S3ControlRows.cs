using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Operations;

/// <summary>
/// The operations of the S3 Control API. They share the S3 listener: their path and their account header together
/// distinguish them from requests for an object.
/// </summary>
public static class S3ControlRows
{
    public const string AccountHeader = "x-amz-account-id";

    internal static readonly S3Operation[] All =
    [
        Block(S3OperationKind.DeleteAccountPublicAccessBlock, "DELETE"),
        Block(S3OperationKind.GetAccountPublicAccessBlock, "GET"),
        Block(S3OperationKind.PutAccountPublicAccessBlock, "PUT"),
        Tags(S3OperationKind.ListTagsForResource, "GET"),
        Tags(S3OperationKind.TagResource, "POST"),
        Tags(S3OperationKind.UntagResource, "DELETE"),
    ];

    private const string Prefix = "/v20180820/";
    private const string TagsPrefix = Prefix + "tags/arn:aws:s3:::";

    public static bool IsControl(S3Request request, S3Target target) =>
        target.RawPath.StartsWith(Prefix, StringComparison.Ordinal) && request.Headers[AccountHeader] is not null;

    /// <summary>The bucket whose ARN the path has; null for a request about the account or another resource.</summary>
    public static string? BucketOf(S3Target target) => PathOf(target) is var path
        && path.StartsWith(TagsPrefix, StringComparison.Ordinal) && path[TagsPrefix.Length..] is [_, ..] name
            ? name
            : null;

    internal static S3Operation Resolve(S3Request request, S3Target target) =>
        Array.Find(All, row => row.Method == request.Method && row.ControlPathOf(BucketOf(target)) == PathOf(target))
        ?? throw new S3Exception(S3Errors.NotImplemented);

    private static string PathOf(S3Target target) => PercentEncoding.Decode(target.RawPath, plusIsSpace: false);

    private static S3Operation Tags(S3OperationKind kind, string method) => Block(kind, method) with
    {
        Level = S3Level.Bucket,
        ControlPath = TagsPrefix + S3Operation.BucketPlace,
        ProvenBy = "ResourceTagsTests",
    };

    private static S3Operation Block(S3OperationKind kind, string method) => new(kind, method, S3Level.Service, null)
    {
        ControlPath = Prefix + "configuration/publicAccessBlock",
        Header = AccountHeader,
        State = S3OperationState.Implemented,
        ProvenBy = "PublicAccessBlockTests",
    };
}
