using Ambry.S3.Errors;
using Ambry.S3.Names;
using Ambry.S3.Operations;
using Ambry.S3.Requests;

namespace Ambry.S3.Conditions;

/// <summary>
/// Refuses every condition of a PUT, POST or DELETE that its operation would not evaluate: the change would happen
/// although the client asked to prevent it. A new operation evaluates none until it is listed here. Immutable.
/// </summary>
public static class ChangeConditions
{
    /// <summary>Authorization evaluates it for every operation on a bucket.</summary>
    private const string ExpectedOwner = "x-amz-expected-bucket-owner";

    private static readonly string[] OfHttp = ["if-match", "if-none-match", "if-modified-since", "if-unmodified-since"];

    private static readonly string[] OfWrite = ["if-match", "if-none-match"];

    private static readonly string[] OfCopySource =
        [.. OfHttp.Select(name => $"{CopySource.HeaderName}-{name}"), "x-amz-source-expected-bucket-owner"];

    /// <summary>The conditions that operations evaluate, in lower case.</summary>
    public static IReadOnlyDictionary<S3OperationKind, string[]> Evaluated { get; } =
        new Dictionary<S3OperationKind, string[]>
        {
            [S3OperationKind.PutObject] = OfWrite,
            [S3OperationKind.PostObject] = OfWrite,
            [S3OperationKind.CreateMultipartUpload] = OfWrite,
            [S3OperationKind.CompleteMultipartUpload] = OfWrite,
            [S3OperationKind.CopyObject] = [.. OfWrite, .. OfCopySource],
            [S3OperationKind.UploadPartCopy] = OfCopySource,
            [S3OperationKind.RenameObject] =
                [.. OfHttp, .. OfHttp.Select(name => $"{RenameSource.HeaderName}-{name}")],
            [S3OperationKind.DeleteObject] = ["if-match", DeleteConditions.SizeHeader, DeleteConditions.TimeHeader],
        };

    /// <summary>
    /// The conditions that another step of the same multipart upload evaluates. AWS's transfer client repeats the
    /// headers of a large PutObject or CopyObject on every step.
    /// </summary>
    public static IReadOnlyDictionary<S3OperationKind, string[]> Repeated { get; } =
        new Dictionary<S3OperationKind, string[]>
        {
            [S3OperationKind.CreateMultipartUpload] = OfCopySource,
            [S3OperationKind.UploadPart] = OfWrite,
            [S3OperationKind.UploadPartCopy] = OfWrite,
            [S3OperationKind.CompleteMultipartUpload] = OfCopySource,
            [S3OperationKind.AbortMultipartUpload] = [.. OfWrite, .. OfCopySource],
        };

    /// <summary>Whether a header is a condition. Recognises future ones of AWS by the form of their names.</summary>
    public static bool IsOne(string name) => EffectiveHeaders.IsAmz(name)
        ? (name.Contains("-if-", StringComparison.OrdinalIgnoreCase)
                || name.EndsWith("-expected-bucket-owner", StringComparison.OrdinalIgnoreCase))
            && !name.StartsWith("x-amz-meta-", StringComparison.OrdinalIgnoreCase)
        : name.StartsWith("if-", StringComparison.OrdinalIgnoreCase)
            && OfHttp.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <param name="headers">As operations see them. An empty value counts as absent.</param>
    /// <exception cref="S3Exception">NotImplemented for a condition that the operation does not have. InvalidArgument
    /// for a malformed date, and for a condition in the query of a request that is not presigned.</exception>
    internal static void Check(S3Operation operation, S3Headers headers, S3Query query)
    {
        if (operation.Method is "GET" or "HEAD")
        {
            return;
        }

        foreach (var (name, value) in headers.AsSpan())
        {
            if (IsOne(name) && !string.IsNullOrWhiteSpace(value))
            {
                CheckHeader(operation, name.ToLowerInvariant(), headers[name]!);
            }
        }

        foreach (var (_, _, name, value) in query.AsSpan())
        {
            if (IsOne(name) && !string.IsNullOrWhiteSpace(value) && headers[name]?.Trim() != value.Trim())
            {
                throw Refusal(
                    S3Errors.InvalidArgument, "Only a presigned URL may carry a condition in its query.", name, value);
            }
        }
    }

    private static void CheckHeader(S3Operation operation, string name, string value)
    {
        if (name != ExpectedOwner && !Evaluated.GetValueOrDefault(operation.Kind, []).Contains(name)
            && !Repeated.GetValueOrDefault(operation.Kind, []).Contains(name))
        {
            throw Refusal(S3Errors.NotImplemented, $"{operation.Name} does not evaluate {name}.", name, value);
        }

        if (name.EndsWith("-since", StringComparison.Ordinal) && !S3Dates.TryParseAny(value, out _))
        {
            throw Refusal(S3Errors.InvalidArgument, $"The value of {name} is not an HTTP date.", name, value);
        }
    }

    private static S3Exception Refusal(S3Error error, string message, string name, string value) => new(error, message)
    {
        Extras = [new("ArgumentName", name.ToLowerInvariant()), new("ArgumentValue", value)],
    };
}
