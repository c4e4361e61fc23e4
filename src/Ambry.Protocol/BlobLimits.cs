namespace Ambry.Protocol;

/// <summary>The size limits of one stored blob. The Router splits larger content into chunks.</summary>
public static class BlobLimits
{
    /// <summary>4 MiB, the chunk size of LinkedIn's Ambry: one buffer, one record, one round trip.</summary>
    public const int MaxContentBytes = 4 * 1024 * 1024;

    /// <summary>The capacity of a blob list, with chunks of the usual size.</summary>
    public const int MaxListedBlobs = 100_000;

    /// <summary>
    /// 64 KiB: key of 1 KiB, user metadata of 2 KiB, headers, with room for tags and encryption envelopes.
    /// </summary>
    public const int MaxUserMetadataBytes = 64 * 1024;

    /// <summary>4.25 MiB: the smallest log segment, which holds the largest blob with its metadata.</summary>
    public const long SmallestSegmentBytes = MaxContentBytes + (256 * 1024);

    /// <summary>The limit of stored user metadata. A fragment's includes its header of up to 1 KiB.</summary>
    public static int MaxStoredMetadataBytes(bool isFragment) => MaxUserMetadataBytes + (isFragment ? 1024 : 0);
}
