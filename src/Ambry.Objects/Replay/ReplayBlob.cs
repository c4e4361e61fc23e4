using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Objects.Replay;

/// <summary>The first blob of an object, with the facts that decide its place in its key. Immutable.</summary>
internal sealed record ReplayBlob(BlobId Id, ReplayBucket Bucket, ObjectKey Key, DateTimeOffset CreatedAt)
{
    /// <summary>The version's date, by the clock of its writer. It orders the writes of a key.</summary>
    public required DateTimeOffset WrittenAt { get; init; }

    public required Guid ReferenceId { get; init; }

    /// <summary>Identifies the write. Two lists of one upload have the same parts, and are one write.</summary>
    public required Guid Write { get; init; }

    /// <summary>The generation of the gateway that wrote it.</summary>
    public Guid StoreId { get; init; }

    public VersionMode Mode { get; init; }

    public IReadOnlyList<VersionField> Fields { get; init; } = [];

    /// <summary>Whether it has the number and the id of an imported version, which give it its place.</summary>
    public bool IsImported { get; init; }

    public bool IsAppended { get; init; }

    /// <summary>Whether it lists the parts of an upload or of appends.</summary>
    public bool HasParts => IsAppended || Write != ReferenceId;

    /// <summary>The blob whose content an append has taken over, if any.</summary>
    public BlobId? Extends { get; init; }

    /// <summary>Whether it was stored just before the base's time, so that the base may have refused it.</summary>
    public bool MayBeEarlier { get; init; }

    /// <summary>Whether it was written as the key's null version, which the next such write replaces.</summary>
    public bool IsNull => IsImported
        ? Fields.Find(VersionFields.SourceId) is null
        : Mode != VersionMode.On && Fields.Find(VersionFields.Lock) is null;

    public static ReplayBlob Of(BlobId id, DateTimeOffset createdAt, ObjectBlobMetadata root, ReplayBucket bucket)
    {
        // The list of an upload or an append is stored when the write ends, and so dates it.
        bool isDated = root.LastModified != default && !root.IsAppended && root.UploadId == Guid.Empty;
        return new(id, bucket, new(root.Key.ToArray()), createdAt)
        {
            WrittenAt = isDated ? root.LastModified : createdAt,
            ReferenceId = root.ReferenceId,
            Write = root.UploadId == Guid.Empty ? root.ReferenceId : root.UploadId,
            StoreId = root.StoreId,
            Mode = root.Mode,
            Fields = root.Fields,
            IsImported = root.ImportedNumber != 0,
            IsAppended = root.IsAppended,
        };
    }
}
