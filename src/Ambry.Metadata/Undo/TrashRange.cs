namespace Ambry.Metadata.Undo;

/// <summary>Selects the rows of a bucket, which may be deleted. Immutable.</summary>
/// <param name="IsKey">Whether the prefix is one whole key.</param>
public sealed record TrashRange(BucketRecord Bucket, ReadOnlyMemory<byte> Prefix, bool IsKey = false)
{
    /// <summary>The range begins after the row with this key and <see cref="AfterId"/>; empty for none.</summary>
    public ReadOnlyMemory<byte> AfterKey { get; init; }

    /// <summary>Includes the rows of delete markers, which have no blob.</summary>
    public bool HasMarkers { get; init; }

    /// <summary>0 skips all rows of the key.</summary>
    public ulong AfterId { get; init; }
}
