namespace Ambry.Protocol;

/// <summary>Asks one replica to store a blob.</summary>
/// <param name="UserMetadata">Opaque to the core; at most <see cref="BlobLimits.MaxUserMetadataBytes"/>.</param>
/// <param name="Content">At most <see cref="BlobLimits.MaxContentBytes"/>.</param>
public sealed record PutBlobRequest(
    BlobId Id,
    BlobProperties Properties,
    ReadOnlyMemory<byte> UserMetadata,
    ReadOnlyMemory<byte> Content)
{
    /// <summary>
    /// Whether the id is new and its partition has one replica. The store then does not search its index files for the
    /// id. A transport that may deliver a request twice must drop this flag, as the network does.
    /// </summary>
    public bool IsOnlyCopy { get; init; }

    /// <summary>
    /// The fragment that the content is; null for a whole blob. The size in the properties is then the fragment's, and
    /// the user metadata begins with its header.
    /// </summary>
    public FragmentId? Fragment { get; init; }
}
