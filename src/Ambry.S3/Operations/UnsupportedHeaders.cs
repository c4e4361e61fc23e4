using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Names;
using Ambry.S3.Requests;

namespace Ambry.S3.Operations;

/// <summary>
/// Rejects requests whose headers require unimplemented behaviour: ignoring them would silently break a guarantee that
/// the client relies on. Also checks the query, where presigned URLs may carry these headers. An empty value counts as
/// absent, because some clients send empty headers. Immutable.
/// </summary>
public static class UnsupportedHeaders
{
    private static readonly S3OperationKind[] Writes =
    [
        S3OperationKind.PutObject,
        S3OperationKind.PostObject,
        S3OperationKind.CopyObject,
        S3OperationKind.CreateMultipartUpload,
    ];

    private static readonly S3OperationKind[] PartWrites =
    [
        .. Writes,
        S3OperationKind.UploadPart,
        S3OperationKind.UploadPartCopy,
        S3OperationKind.CompleteMultipartUpload,
    ];

    private static readonly UnsupportedHeader[] Table =
    [
        new("x-amz-server-side-encryption", [S3OperationKind.RenameObject], S3Errors.InvalidRequest)
        {
            Message = "A rename cannot change the encryption.",
        },
        new("x-amz-rename-source*", [S3OperationKind.PutObject], S3Errors.InvalidRequest)
        {
            Message = "A rename needs the parameter renameObject.",
        },
        new("range", [S3OperationKind.CopyObject], S3Errors.InvalidArgument)
        {
            Message = "RANGE is not supported in Copy!",
        },
        new("x-amz-object-lock-*", [S3OperationKind.RenameObject], S3Errors.NotImplemented),
        new("x-amz-object-lock-event-hold*", Writes, S3Errors.NotImplemented) { Accepted = ["OFF"] },
        new("x-amz-storage-class", Writes, S3Errors.InvalidStorageClass)
        {
            Accepted = StorageClasses.Immediate,
            ValueElement = "StorageClassRequested",
        },
        new("x-amz-bucket-object-lock-enabled", [S3OperationKind.CreateBucket], S3Errors.InvalidArgument)
        {
            Accepted = ["true", "True", "TRUE", "false", "False", "FALSE"],
        },
        new("x-amz-bucket-namespace", [S3OperationKind.CreateBucket], S3Errors.NotImplemented)
        {
            Accepted = ["global"],
        },
    ];

    private static readonly UnsupportedHeader[][] ByOperation =
    [
        .. Enumerable.Range(0, (int)Enum.GetValues<S3OperationKind>().Max() + 1)
            .Select(kind => Array.FindAll(Table, rule => rule.Operations.Contains((S3OperationKind)kind))),
    ];

    /// <summary>All rules, for the compatibility page.</summary>
    public static IReadOnlyList<UnsupportedHeader> All => Table;

    /// <summary>Checks that the request needs no unimplemented feature.</summary>
    /// <exception cref="S3Exception">The error of the first violated rule.</exception>
    /// <param name="isReplica">Whether the write brings its version id from another store.</param>
    public static void Check(S3Operation operation, S3Request request, S3Target target, bool isReplica = false)
    {
        if (!isReplica)
        {
            CheckVersionId(operation, target.Query);
        }

        foreach (var rule in ByOperation[(int)operation.Kind])
        {
            foreach (var field in request.Headers.AsSpan())
            {
                rule.Check(field.Key, field.Value);
            }

            foreach (var parameter in target.Query.AsSpan())
            {
                rule.Check(parameter.Name, parameter.Value);
            }
        }

        ChangeConditions.Check(operation, request.Headers, target.Query);
    }

    /// <summary>
    /// A client cannot choose the version id of an object or part that it writes. Ignoring the id would suggest that it
    /// can.
    /// </summary>
    private static void CheckVersionId(S3Operation operation, S3Query query)
    {
        if (operation.Level != S3Level.Object || operation.Kind == S3OperationKind.CorsPreflight
            || query["versionId"] is not { } versionId)
        {
            return;
        }

        if (PartWrites.Contains(operation.Kind))
        {
            throw InvalidVersion("This operation does not accept a version-id.", versionId);
        }

        if (versionId.Length == 0)
        {
            throw InvalidVersion("Version id cannot be the empty string", versionId);
        }
    }

    private static S3Exception InvalidVersion(string message, string versionId) =>
        new(S3Errors.InvalidArgument, message)
        {
            Extras = [new("ArgumentName", "versionId"), new("ArgumentValue", versionId)],
        };
}
