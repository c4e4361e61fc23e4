using Ambry.Metadata.Search;
using Ambry.Protocol;

namespace Ambry.Metadata.Shards;

/// <summary>A serializable read of one shard. Immutable.</summary>
/// <param name="Bucket">When given and closed in the shard, the result is NoSuchBucket.</param>
internal abstract record ShardQuery(BucketId? Bucket);

/// <summary>One key; no row when it is absent.</summary>
internal sealed record GetQuery(BucketId? Bucket, ReadOnlyMemory<byte> Key) : ShardQuery(Bucket);

/// <summary>The first rows with <paramref name="From"/> ≤ key &lt; <paramref name="To"/>, in order; an empty
/// <paramref name="To"/> is no bound.</summary>
internal sealed record ScanQuery(
    BucketId? Bucket, ReadOnlyMemory<byte> From, ReadOnlyMemory<byte> To, int Limit) : ShardQuery(Bucket);

/// <summary>
/// The keys of a bucket's table in order, rolled up at a delimiter: a common prefix is a row without a value, whose key
/// is <see cref="State.StateKeys.Name"/> of the prefix.
/// </summary>
/// <param name="From">State key where the scan begins.</param>
/// <param name="To">State key before which it ends.</param>
/// <param name="PrefixBytes">The length of the listing's prefix. Only delimiters after it count.</param>
/// <param name="WithVersions">Includes older versions.</param>
internal sealed record KeysQuery(
    byte Table,
    BucketId Owner,
    ReadOnlyMemory<byte> From,
    ReadOnlyMemory<byte> To,
    int PrefixBytes,
    ReadOnlyMemory<byte> Delimiter,
    bool WithVersions,
    int Limit) : ShardQuery(Owner);

/// <summary>One step of a search. The next position of its page is an object key.</summary>
/// <param name="Through">The last key of the range; empty for the end of the prefix.</param>
/// <param name="Rows">The most rows to examine.</param>
internal sealed record SearchQuery(BucketId Owner, SearchStep Step, ReadOnlyMemory<byte> Through, int Rows)
    : ShardQuery(Owner);

/// <summary>
/// A specific version of a key, or the null version when <paramref name="Version"/> is null; no row when there is none.
/// </summary>
internal sealed record VersionQuery(BucketId Owner, ObjectKey Key, ulong? Version) : ShardQuery(Owner);

/// <summary>
/// Finds the blobs referenced at a key, even in a closed bucket. Each row has the state key of the reference and, as
/// its value, a <see cref="BlobUse"/> byte and a blob id. With <paramref name="Blob"/>, returns at most the first
/// reference to that blob.
/// </summary>
/// <param name="From">The cursor; empty at the start.</param>
internal sealed record BlobUseQuery(BucketId Owner, ObjectKey Key, BlobId? Blob, ReadOnlyMemory<byte> From)
    : ShardQuery((BucketId?)null);

/// <summary>
/// The state of the feed, followed by its rows that end after a sequence. PreconditionFailed while the feed is off.
/// </summary>
/// <param name="WaitMilliseconds">How long to wait for a record if the sequence is the head's.</param>
internal sealed record FeedQuery(ulong After, int WaitMilliseconds) : ShardQuery((BucketId?)null);

/// <summary>A key of the state with its value; null for a common prefix.</summary>
internal readonly record struct ShardRow(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte>? Value);

/// <param name="IsTruncated">More may follow: the limit on rows, bytes or examined rows was reached.</param>
/// <param name="Next">The state key at which a truncated scan resumes; null to resume after the last row.</param>
internal sealed record ShardPage(
    MetadataError Error, IReadOnlyList<ShardRow> Rows, bool IsTruncated, ReadOnlyMemory<byte>? Next = null)
{
    /// <summary>Null if there is no row.</summary>
    public ReadOnlyMemory<byte>? FirstValue => Rows.Count > 0 ? Rows[0].Value : null;

    public static ShardPage Refused(MetadataError error) => new(error, [], IsTruncated: false);
}
