namespace Ambry.Metadata.Feed;

/// <summary>One change. It pins no content, so the version that it names may be gone. Immutable.</summary>
/// <param name="Time">By the clock of the process that submitted the change.</param>
public sealed record FeedRecord(RecordKind Kind, ChangeOrigin Origin, DateTimeOffset Time)
{
    /// <summary>Set when the record is read, like <see cref="Position"/>.</summary>
    public int Shard { get; init; }

    public FeedPosition Position { get; init; }

    public BucketId Bucket { get; init; }

    /// <summary>Empty if the submitting process did not know that the feed is on.</summary>
    public string BucketName { get; init; } = "";

    public ObjectKey Key { get; init; }

    /// <summary>The version's number.</summary>
    public ulong Number { get; init; }

    public Guid ReferenceId { get; init; }

    /// <inheritdoc cref="ObjectVersion.SourceId"/>
    public string? SourceId { get; init; }

    public bool IsNull { get; init; }

    public bool IsDeleteMarker { get; init; }

    /// <summary>Whether the added version has replaced the key's null version, which gets no record.</summary>
    public bool Replaced { get; init; }

    /// <summary>Whether the bucket has or had versioning.</summary>
    public bool IsVersioned { get; init; }

    public long SizeBytes { get; init; }

    public string ETag { get; init; } = "";

    public VersionPart Part { get; init; }

    /// <summary>Whether the record concerns a version of an object.</summary>
    public bool IsOfVersion => Kind <= RecordKind.Updated;

    public VersionRef Version => new(IsNull ? null : Number);
}
