using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>
/// Ties a key to its blob. A blob that has only ever had one key has no <see cref="OwningKey"/>. In a copy, the owning
/// key locates the blob's reference set, which is in the shard of the blob's first key. Immutable.
/// </summary>
public sealed record BlobReference(BlobId Id, OwningKey? OwningKey = null);

/// <summary>The first key of a blob, and that key's reference id.</summary>
public sealed record OwningKey(BucketRecord Bucket, ObjectKey Key, Guid FirstReference);
