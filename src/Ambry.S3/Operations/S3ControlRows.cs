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
    ];

    private const string Prefix = "/v20180820/";

    public static bool IsControl(S3Request request, S3Target target) =>
        target.RawPath.StartsWith(Prefix, StringComparison.Ordinal) && request.Headers[AccountHeader] is not null;

    internal static S3Operation Resolve(S3Request request, S3Target target) =>
        Array.Find(All, row => row.Method == request.Method && row.ControlPath == target.RawPath)
        ?? throw new S3Exception(S3Errors.NotImplemented);

    private static S3Operation Block(S3OperationKind kind, string method) => new(kind, method, S3Level.Service, null)
    {
        ControlPath = Prefix + "configuration/publicAccessBlock",
        Header = AccountHeader,
        State = S3OperationState.Implemented,
        ProvenBy = "PublicAccessBlockTests",
    };
}
