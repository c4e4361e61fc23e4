namespace Ambry.Metadata;

/// <summary>What a version of an object is.</summary>
public enum EntryKind : byte
{
    Object = 1,
    DeleteMarker = 2,
}

/// <summary>
/// One version of one name: all that HEAD and LIST need, and the handle of the bytes. Immutable.
/// </summary>
public sealed record ObjectVersion
{
    /// <summary>Commit order within the key; set by the shard when the entry is installed, 0 before.</summary>
    public ulong Version { get; init; }

    public EntryKind Kind { get; init; } = EntryKind.Object;

    /// <summary>It is the null version: written without versioning, or while that was suspended. A key has one at
    /// most. Set by the shard.</summary>
    public bool IsNull { get; init; } = true;

    /// <summary>Who holds the blob by this name: unique to this version of this name, made by the caller.</summary>
    public required Guid ReferenceId { get; init; }

    /// <summary>A delete marker has none: there it says nothing.</summary>
    public required BlobReference Handle { get; init; }

    public required long SizeBytes { get; init; }

    /// <summary>Without quotes.</summary>
    public required string ETag { get; init; }

    /// <summary>To the millisecond, UTC.</summary>
    public required DateTimeOffset LastModified { get; init; }

    /// <summary>Canonical id of the account that wrote it.</summary>
    public required string Owner { get; init; }

    /// <summary>Content-Type, Cache-Control and the other headers that are stored and replayed verbatim.</summary>
    public IReadOnlyList<NameValue> Headers { get; init; } = [];

    /// <summary>Names without the x-amz-meta- prefix, in lower case.</summary>
    public IReadOnlyList<NameValue> UserMetadata { get; init; } = [];

    public ObjectChecksum? Checksum { get; init; }

    /// <summary>The parts of a multipart upload in order; empty for an object written in one go.</summary>
    public IReadOnlyList<PartSummary> Parts { get; init; } = [];

    /// <summary>Within the bounds of <see cref="ObjectTags"/>.</summary>
    public IReadOnlyList<NameValue> Tags { get; init; } = [];

    /// <summary>Fields that the mapping keeps and does not read, in ascending order of their numbers: locks,
    /// encryption.</summary>
    public IReadOnlyList<EntryField> Fields { get; init; } = [];

    /// <summary>The upload that made this version, so that a repeated Complete is recognised.</summary>
    public Guid? UploadId { get; init; }

    /// <summary>What a delete marker has in place of a handle.</summary>
    internal static BlobReference NoBlob { get; } = new(default);

    internal static ObjectVersion Marker(MarkerSeed seed) => new()
    {
        Kind = EntryKind.DeleteMarker,
        ReferenceId = seed.ReferenceId,
        Handle = NoBlob,
        SizeBytes = 0,
        ETag = "",
        LastModified = seed.Now,
        Owner = seed.Owner,
    };
}

/// <param name="Number">From 1 to 255; given out once, in docs/formats.md.</param>
/// <param name="Value">Up to 16 KiB.</param>
public readonly record struct EntryField(int Number, ReadOnlyMemory<byte> Value);

public readonly record struct NameValue(string Name, string Value);

/// <summary>A checksum as S3 shows it.</summary>
/// <param name="Algorithm">As S3 names it, such as CRC64NVME.</param>
/// <param name="Value">Base64; for a composite one with the suffix -N.</param>
public sealed record ObjectChecksum(string Algorithm, string Value, bool IsComposite);

public readonly record struct PartSummary(int Number, long SizeBytes, string? Checksum);
