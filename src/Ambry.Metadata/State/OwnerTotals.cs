using Ambry.Metadata.Codec;

namespace Ambry.Metadata.State;

/// <summary>An owner's usage in the system shard: buckets, and bytes of their long settings.</summary>
internal readonly record struct OwnerTotals(int Buckets, long DocumentBytes)
{
    public bool IsEmpty => this == default;

    /// <param name="bucket">A cached record: without its documents, but with their lengths.</param>
    public static OwnerTotals Of(StoredBucket bucket) =>
        new(1, bucket.Record.Documents.Sum(document => (long)document.Value.Length));

    public static OwnerTotals operator +(OwnerTotals left, OwnerTotals right) =>
        new(left.Buckets + right.Buckets, left.DocumentBytes + right.DocumentBytes);

    public static OwnerTotals operator -(OwnerTotals left, OwnerTotals right) =>
        new(left.Buckets - right.Buckets, left.DocumentBytes - right.DocumentBytes);
}
