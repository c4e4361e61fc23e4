using System.Collections.Frozen;
using Ambry.S3.Requests;

namespace Ambry.S3.Operations;

/// <summary>Classifies query parameters as sub-resource selectors or plain options. Immutable.</summary>
internal static class SubResources
{
    /// <summary>Selects a stream of changes only as <see cref="IsListening"/> says. Elsewhere it is ignored.</summary>
    public const string Events = "events";

    /// <summary>Selects the deleted objects only on a bucket and without a value.</summary>
    public const string Undo = "undo";

    /// <summary>
    /// Sub-resources that no row of the table has: of other stores, and of AWS outside its service model.
    /// </summary>
    public static readonly FrozenSet<string> Foreign = FrozenSet.ToFrozenSet(
        ["append", "annotations", "metadata", "storage-class"]);

    private static readonly FrozenSet<string> Refining = FrozenSet.ToFrozenSet(
    [
        "AWSAccessKeyId", "Expires", "Signature", "annotationName", "bucket-region", "continuation-token",
        "delimiter", "encoding-type", "fetch-owner", "id", "key-marker", "list-type", "marker", "max-buckets",
        "max-keys", "max-parts", "max-uploads", "part-number-marker", "partNumber", "prefix",
        "response-cache-control", "response-content-disposition", "response-content-encoding",
        "response-content-language", "response-content-type", "response-expires", "select-type", "start-after",
        "upload-id-marker", "version-id-marker", "versionId", "x-id",
    ]);

    public static bool IsListening(S3QueryParameter parameter) => parameter.Name == Events
        && (parameter.Value == "feed" || parameter.Value.StartsWith("s3:", StringComparison.Ordinal));

    /// <summary>
    /// An unknown parameter without a value may be a newer sub-resource: PUT ?annotation must not overwrite the object.
    /// Unknown parameters with a value and cache busters such as "?1234" are ignored, as at AWS.
    /// </summary>
    public static bool MayBeNewer(S3QueryParameter parameter)
    {
        if (parameter.Value.Length > 0 || parameter.Name.StartsWith("x-amz-", StringComparison.OrdinalIgnoreCase)
            || Refining.Contains(parameter.Name))
        {
            return false;
        }

        foreach (var c in parameter.Name)
        {
            if (!char.IsAsciiLetter(c) && c != '-')
            {
                return false;
            }
        }

        return parameter.Name.Length > 0;
    }
}
