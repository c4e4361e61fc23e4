using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>
/// A bucket as of its look-up; for its settings see <see cref="IObjectStore.FindBucketSettingAsync"/>. Immutable.
/// </summary>
public sealed record Bucket(string Name, DateTimeOffset CreatedAt, string Owner, string Region)
{
    /// <summary>True if versioning is enabled, false if it is suspended, null if it was never enabled.</summary>
    public bool? KeepsVersions => Record.Versioning switch
    {
        VersioningMode.Off => null,
        var mode => mode == VersioningMode.Enabled,
    };

    /// <summary>A reference to this exact bucket.</summary>
    public BucketRef Ref => BucketRef.Of(Record);

    internal BucketRecord Record { get; init; } = null!;

    /// <summary>Whether there is a setting of that name; see <see cref="BucketSettingNames"/>.</summary>
    public bool HasSetting(string name) => Record.Settings.ContainsKey(name) || Record.Documents.ContainsKey(name);
}

/// <summary>A checksum as S3 shows it.</summary>
/// <param name="Algorithm">As S3 names it, such as CRC64NVME.</param>
/// <param name="Value">Base64; for a composite one with the suffix -N.</param>
public sealed record StoredChecksum(string Algorithm, string Value, bool IsComposite = false);

public readonly record struct StoredPartSummary(int Number, long SizeBytes, string? Checksum);

/// <summary>
/// One version of an object, as found. Immutable; it stays readable for a while after its key is deleted.
/// </summary>
public sealed record StoredObject
{
    public required ObjectPath Path { get; init; }

    /// <summary>As S3 shows it: "null" for the null version; C# null when the bucket never had versioning.</summary>
    public string? VersionId { get; init; }

    /// <summary>
    /// Whether this is a delete marker, which has no content. Look-ups return one only with an error; deletions and
    /// version listings return them normally.
    /// </summary>
    public bool IsDeleteMarker { get; init; }

    public required long SizeBytes { get; init; }

    /// <summary>Without quotes.</summary>
    public required string ETag { get; init; }

    public required DateTimeOffset LastModified { get; init; }

    public required string Owner { get; init; }

    /// <summary>Content-Type and the other headers that are stored and replayed verbatim.</summary>
    public required IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; }

    /// <summary>Names without the x-amz-meta- prefix, in lower case.</summary>
    public required IReadOnlyList<KeyValuePair<string, string>> UserMetadata { get; init; }

    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    public StoredChecksum? Checksum { get; init; }

    /// <summary>The parts of a multipart upload; empty for an object written in one go.</summary>
    public IReadOnlyList<StoredPartSummary> Parts { get; init; } = [];

    internal ObjectVersion Entry { get; init; } = null!;
}
