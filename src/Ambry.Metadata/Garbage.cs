using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>
/// An entry of a shard's durable garbage queue: cleanup after an object was replaced or deleted. It is processed at
/// least once and then acknowledged. Exactly one of the two fields is set.
/// </summary>
/// <param name="DeleteBlob">An unreferenced blob.</param>
/// <param name="ReleaseReference">A reference to remove from a reference set in another shard.</param>
public sealed record GarbageItem(int Shard, ulong Sequence, BlobId? DeleteBlob, ReferenceRelease? ReleaseReference)
{
    /// <summary>Undo has retained the blob, so the disks do not retain it again.</summary>
    public bool SkipsRetention { get; init; }
}

public sealed record ReferenceRelease(BlobId Blob, OwningKey OwningKey, Guid ReferenceId);
