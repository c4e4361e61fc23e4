using Ambry.Protocol;

namespace Ambry.Metadata.Shards;

/// <summary>A read of one shard, as data, so that it can travel. Immutable.</summary>
/// <param name="Bucket">When given and closed in the shard, the answer is NoSuchBucket.</param>
internal abstract record ShardQuery(BucketId? Bucket);

/// <summary>One key; no row when it is absent.</summary>
internal sealed record GetQuery(BucketId? Bucket, ReadOnlyMemory<byte> Key) : ShardQuery(Bucket);

/// <summary>The first rows with <paramref name="From"/> ≤ key &lt; <paramref name="To"/>, in order; an empty
/// <paramref name="To"/> is no bound.</summary>
internal sealed record ScanQuery(
    BucketId? Bucket, ReadOnlyMemory<byte> From, ReadOnlyMemory<byte> To, int Limit) : ShardQuery(Bucket);

/// <summary>
/// Names of a table of a bucket in order, rolled up at a delimiter: a common prefix is a row without a value, whose key
/// is <see cref="State.StateKeys.Name"/> of the prefix.
/// </summary>
/// <param name="From">State key where the walk begins.</param>
/// <param name="To">State key before which it ends.</param>
/// <param name="PrefixBytes">Length of the listing's prefix: delimiters count behind it.</param>
/// <param name="WithVersions">Older versions of objects too.</param>
internal sealed record KeysQuery(
    byte Table,
    BucketId Owner,
    ReadOnlyMemory<byte> From,
    ReadOnlyMemory<byte> To,
    int PrefixBytes,
    ReadOnlyMemory<byte> Delimiter,
    bool WithVersions,
    int Limit) : ShardQuery(Owner);

/// <summary>
/// A certain version of a name, or the null version when <paramref name="Version"/> is null; no row when there is none.
/// </summary>
internal sealed record VersionQuery(BucketId Owner, ObjectKey Key, ulong? Version) : ShardQuery(Owner);

/// <summary>
/// What is held at a name, closed bucket or not: rows whose value is a byte with the <see cref="HoldKind"/> and a
/// blob id, their key where it was found. With <paramref name="Blob"/> only what holds that one, the first found at
/// most.
/// </summary>
/// <param name="From">Where to go on from; empty at the beginning.</param>
internal sealed record HoldsQuery(BucketId Owner, ObjectKey Key, BlobId? Blob, ReadOnlyMemory<byte> From)
    : ShardQuery((BucketId?)null);

/// <summary>A key of the state with its value; null for a common prefix.</summary>
internal readonly record struct ShardRow(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte>? Value);

/// <param name="IsTruncated">There may be more: the limit, or the bound on bytes or on rows looked at, was met.</param>
/// <param name="Next">The state key to go on from when there may be more; null for behind the last row.</param>
internal sealed record ShardPage(
    MetadataError Error, IReadOnlyList<ShardRow> Rows, bool IsTruncated, ReadOnlyMemory<byte>? Next = null)
{
    public static ShardPage Refused(MetadataError error) => new(error, [], IsTruncated: false);
}
