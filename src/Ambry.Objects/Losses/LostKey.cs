using System.Text;
using Ambry.Metadata;
using Ambry.Objects.Consistency;
using Ambry.Protocol;

namespace Ambry.Objects.Losses;

/// <summary>
/// A version, or a part of an upload in progress, whose content is lost or suspected to be. Layout: docs/formats.md,
/// "Metadata: background work". Immutable.
/// </summary>
/// <param name="Reference">The version's reference id, or the id of the part's upload.</param>
/// <param name="Root">The blob that the version or part refers to.</param>
public sealed record LostKey(string Bucket, byte[] Key, Guid Reference, string Root, long SizeBytes)
{
    /// <summary>Null for the null version, and for a part.</summary>
    public ulong? Number { get; init; }

    /// <summary>As S3 shows it; for a part, the id of its upload.</summary>
    public string? VersionId { get; init; }

    /// <summary>Null for a version.</summary>
    public int? Part { get; init; }

    /// <summary>The root, or the blob below it, that cannot be read.</summary>
    public string Blob { get; init; } = Root;

    /// <summary>Whether that blob exists, and fails its checksum.</summary>
    public bool IsCorrupt { get; init; }

    public DateTimeOffset FoundAt { get; init; }

    internal (Guid Reference, int? Part) Identity => (Reference, Part);

    internal BlobId RootId => IdOf(Root);

    internal BlobId BlobId => IdOf(Blob);

    public override string ToString() => $"{Bucket}/{Encoding.UTF8.GetString(Key)}" + (VersionId, Part) switch
    {
        (_, not null) => FormattableString.Invariant($" (part {Part} of upload {VersionId})"),
        (not null, _) => $" (version {VersionId})",
        _ => "",
    };

    internal static LostKey Of(string bucket, ReadOnlyMemory<byte> key, ObjectVersion version, string? versionId) =>
        new(bucket, key.ToArray(), version.ReferenceId, $"{version.Blob.Id}", version.SizeBytes)
        {
            Number = VersionRef.Of(version).Number,
            VersionId = versionId,
        };

    internal static LostKey Of(string bucket, UploadRecord upload, PartRecord part) =>
        new(bucket, upload.Key.Bytes.ToArray(), upload.Id, $"{part.Blob}", part.SizeBytes)
        {
            VersionId = UploadIds.Format(upload.Id),
            Part = part.Number,
        };

    internal LostKey With(CheckedBlob found) =>
        this with { Blob = $"{found.Blob}", IsCorrupt = found.Fault == MetadataFaultKind.Corrupt };

    private static BlobId IdOf(string text) => BlobId.TryParse(text, out BlobId id) ? id : default;
}
