using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Listing;

/// <summary>The parameters of ListObjectVersions. Immutable.</summary>
/// <param name="VersionIdMarker">Null unless a key marker came with it.</param>
/// <param name="MaxKeys">0 to 1,000.</param>
public sealed record ListVersionsQuery(
    ReadOnlyMemory<byte> Prefix,
    ReadOnlyMemory<byte> Delimiter,
    ReadOnlyMemory<byte> KeyMarker,
    string? VersionIdMarker,
    int MaxKeys)
{
    public const string VersionIdMarkerName = "version-id-marker";

    public bool IsUrlEncoded { get; private init; }

    /// <exception cref="S3Exception">InvalidArgument, also for a version marker without its key.</exception>
    public static ListVersionsQuery Parse(S3Query query)
    {
        var keyMarker = ListParameters.Bytes(query, "key-marker");
        var versionMarker = ListParameters.Text(query, VersionIdMarkerName);
        if (versionMarker is not null && !query.Has("key-marker"))
        {
            throw MissingKeyMarker(versionMarker);
        }

        return new ListVersionsQuery(
            ListParameters.Bytes(query, "prefix"),
            ListParameters.Bytes(query, "delimiter"),
            keyMarker,
            versionMarker,
            ListParameters.PageSize(query, "max-keys"))
        {
            IsUrlEncoded = ListParameters.IsUrlEncoded(query),
        };
    }

    /// <summary>Refuses a version marker beside an empty key marker. AWS validates the version id first.</summary>
    /// <exception cref="S3Exception">InvalidArgument.</exception>
    public void CheckKeyMarker()
    {
        if (VersionIdMarker is not null && KeyMarker.IsEmpty)
        {
            throw MissingKeyMarker(VersionIdMarker);
        }
    }

    private static S3Exception MissingKeyMarker(string versionMarker) => ListParameters.Invalid(
        "A version-id marker cannot be specified without a key marker.", VersionIdMarkerName, versionMarker);
}
