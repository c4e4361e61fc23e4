using Ambry.S3.Names;

namespace Ambry.S3.Xml;

/// <summary>A version, or a delete marker, which has neither content nor tag.</summary>
/// <param name="ETag">Null for a delete marker.</param>
/// <param name="ChecksumAlgorithm">Null when the version has no checksum.</param>
/// <param name="ChecksumType">FULL_OBJECT or COMPOSITE.</param>
public sealed record XmlVersion(
    ReadOnlyMemory<byte> Key,
    string VersionId,
    bool IsLatest,
    DateTimeOffset LastModified,
    string? ETag,
    long SizeBytes,
    string? ChecksumAlgorithm,
    string? ChecksumType,
    XmlOwner Owner)
{
    public string StorageClass { get; init; } = StorageClasses.Standard;

    /// <summary>Null where they are not asked for.</summary>
    public XmlDetails? Details { get; init; }
}

/// <summary>ListVersionsResult of ListObjectVersions; versions and delete markers are interleaved in order.</summary>
/// <param name="NextKeyMarker">Only on a truncated listing.</param>
/// <param name="NextVersionIdMarker">Null also when the page ends with a common prefix.</param>
public sealed record ListVersionsDocument(
    string Bucket,
    ReadOnlyMemory<byte> Prefix,
    ReadOnlyMemory<byte> Delimiter,
    ReadOnlyMemory<byte> KeyMarker,
    string? VersionIdMarker,
    ReadOnlyMemory<byte>? NextKeyMarker,
    string? NextVersionIdMarker,
    int MaxKeys,
    bool IsTruncated,
    bool UrlEncoded,
    IReadOnlyList<XmlVersion> Versions,
    IReadOnlyList<ReadOnlyMemory<byte>> CommonPrefixes) : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument("ListVersionsResult");
        output.Element("Name", Bucket);
        output.Key("Prefix", Prefix.Span, UrlEncoded);
        output.Key("KeyMarker", KeyMarker.Span, UrlEncoded);
        output.Element("VersionIdMarker", VersionIdMarker ?? string.Empty);
        if (NextKeyMarker is { } next)
        {
            output.Key("NextKeyMarker", next.Span, UrlEncoded);
            output.Element("NextVersionIdMarker", NextVersionIdMarker);
        }

        output.Element("MaxKeys", MaxKeys);
        if (!Delimiter.IsEmpty)
        {
            output.Key("Delimiter", Delimiter.Span, UrlEncoded);
        }

        output.Element("EncodingType", UrlEncoded ? "url" : null);
        output.Element("IsTruncated", IsTruncated);
        foreach (var version in Versions)
        {
            WriteVersion(output, version);
        }

        XmlObject.WritePrefixes(output, CommonPrefixes, UrlEncoded);
        output.Close("ListVersionsResult");
    }

    private void WriteVersion(XmlOutput output, XmlVersion version)
    {
        var name = version.ETag is null ? "DeleteMarker" : "Version";
        output.Open(name);
        output.Key("Key", version.Key.Span, UrlEncoded);
        output.Element("VersionId", version.VersionId);
        output.Element("IsLatest", version.IsLatest);
        output.Element("LastModified", version.LastModified);
        if (version.ETag is { } etag)
        {
            output.ETag(etag);
            output.Element("ChecksumAlgorithm", version.ChecksumAlgorithm);
            output.Element("ChecksumType", version.ChecksumType);
            output.Element("Size", version.SizeBytes);
            output.Element("StorageClass", version.StorageClass);
        }

        version.Owner.WriteTo(output, "Owner");
        version.Details?.WriteTo(output);
        output.Close(name);
    }
}
