using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>The kind of record that references a blob.</summary>
public enum BlobUse
{
    /// <summary>No version, upload, reference set or garbage queue entry at the owning key.</summary>
    Free,

    /// <summary>A current or older version of the key, or one that undo keeps.</summary>
    Version,

    /// <summary>A part of an upload in progress.</summary>
    Part,

    /// <summary>A reference set: copies elsewhere use the blob.</summary>
    ReferenceSet,

    /// <summary>The blob is queued for deletion.</summary>
    Queued,
}

/// <param name="Kind">Valid only without an error. After an error, treat the blob as referenced.</param>
public readonly record struct BlobUseResult(MetadataError Error, BlobUse Kind);

/// <param name="Blobs">The distinct blobs of the key's versions, upload parts and reference sets. After an error,
/// some may be missing.</param>
public sealed record ReferencesResult(MetadataError Error, IReadOnlyList<BlobId> Blobs);

/// <summary>
/// Distinguishes a metadata store from other stores and from its own earlier states. Each process that writes blobs
/// registers its own id. A store that was rolled back lacks the later ids and never garbage-collects blobs that carry
/// them. Immutable.
/// </summary>
/// <param name="Id">This process's id.</param>
/// <param name="BornAt">When the store got its first id. Older blobs may not belong to it.</param>
/// <param name="Known">All registered ids.</param>
public sealed record MetadataIdentity(Guid Id, DateTimeOffset BornAt, IReadOnlyList<Guid> Known)
{
    /// <summary>Whether a blob with this id was written by a process that this metadata store has on record.</summary>
    public bool Covers(Guid id) => Known.Contains(id);

    public bool Equals(MetadataIdentity? other) => other is not null && (Id, BornAt) == (other.Id, other.BornAt);

    public override int GetHashCode() => Id.GetHashCode();
}
