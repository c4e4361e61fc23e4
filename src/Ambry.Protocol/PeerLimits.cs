namespace Ambry.Protocol;

/// <summary>The limits of one message between nodes, which both ends observe.</summary>
public static class PeerLimits
{
    /// <summary>
    /// LinkedIn's Ambry requests 20 partitions of a node at once. Here a position is 72 bytes and an empty result not
    /// much more. A pull from more partitions takes several requests.
    /// </summary>
    public const int MaxPartitionsPerRequest = 256;

    /// <summary>Partitions in one list of changes; 16 KiB.</summary>
    public const int MaxChangedPartitions = 4096;

    /// <summary>Records in one response, over all its partitions; about 300 KiB.</summary>
    public const int MaxEntriesPerResponse = 4096;

    /// <summary>Blobs asked for in one request.</summary>
    public const int MaxBlobsPerFetch = 1024;

    /// <summary>
    /// Content and user metadata of one fetch response: just over 4 MiB, so that the largest blob always fits.
    /// </summary>
    public const int MaxFetchBytes = BlobLimits.MaxContentBytes + BlobLimits.MaxUserMetadataBytes;

    /// <summary>
    /// The size limit of a metadata request or response: the largest command and the largest page fit.
    /// </summary>
    public const int MaxMetadataBytes = 8 * 1024 * 1024;
}
