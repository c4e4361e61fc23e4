using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>An object or a common prefix.</summary>
public readonly record struct ObjectListItem(ReadOnlyMemory<byte> Key, StoredObject? Object);

public sealed record ObjectListing(IReadOnlyList<ObjectListItem> Items, bool IsTruncated);

/// <summary>A version, a delete marker or a common prefix.</summary>
/// <param name="IsLatest">Whether this is the key's current version.</param>
public readonly record struct ObjectVersionListItem(ReadOnlyMemory<byte> Key, StoredObject? Version, bool IsLatest);

public sealed record VersionListing(IReadOnlyList<ObjectVersionListItem> Items, bool IsTruncated);

/// <summary>A multipart upload in progress.</summary>
public sealed record MultipartUpload(
    ObjectPath Path,
    string UploadId,
    DateTimeOffset InitiatedAt,
    string Owner,
    string? ChecksumAlgorithm,
    bool ChecksumIsComposite)
{
    /// <summary>The headers of the resulting object.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];
}

/// <summary>An upload or a common prefix.</summary>
public readonly record struct ObjectUploadListItem(ReadOnlyMemory<byte> Key, MultipartUpload? Upload);

public sealed record UploadListing(IReadOnlyList<ObjectUploadListItem> Items, bool IsTruncated);

/// <summary>An uploaded part.</summary>
public sealed record StoredPart(
    int Number, long SizeBytes, string ETag, DateTimeOffset LastModified, IReadOnlyList<StoredChecksum> Checksums)
{
    internal PartRecord Record { get; init; } = null!;
}

public sealed record PartListing(MultipartUpload Upload, IReadOnlyList<StoredPart> Parts, bool IsTruncated);
