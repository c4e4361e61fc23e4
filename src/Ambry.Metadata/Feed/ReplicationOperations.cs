using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Feed;

/// <summary>
/// The metadata store's side of bucket replication, which works shard by shard. Faults are IOExceptions, and a bucket
/// that is gone has no versions. Thread safe.
/// </summary>
public sealed class ReplicationOperations
{
    private readonly ShardSet _shards;

    internal ReplicationOperations(ShardSet shards) => _shards = shards;

    public int ShardOf(BucketRecord bucket, ObjectKey key) => SlotMap.ShardOf(bucket, key, _shards.Count);

    /// <summary>Returns some versions of one key, newest first, and whether more may follow.</summary>
    /// <param name="below">Only versions that are older than this number; null for all.</param>
    public async ValueTask<(IReadOnlyList<ObjectVersion> Versions, bool IsTruncated)> ListVersionsAsync(
        BucketRecord bucket, ObjectKey key, ulong? below, int limit, CancellationToken token)
    {
        byte[] from = below is { } number
            ? [.. StateKeys.Older(bucket.Id, key, number), 0]
            : StateKeys.Object(bucket.Id, key);
        var query = new ScanQuery(null, from, StateKeys.OlderEnd(bucket.Id, key), limit);
        var page = await ShardSet.RequireAsync(_shards.ShardOf(bucket, key), query, token);
        return ([.. page.Rows.Select(row => StoredValues.Version(row.Value!.Value))], page.IsTruncated);
    }

    /// <summary>Returns the next versions that one shard has of a bucket, by key and then newest first.</summary>
    /// <param name="from">Empty at the start, and then the former page's <see cref="ShardVersions.Next"/>.</param>
    public async ValueTask<ShardVersions> ScanAsync(
        BucketId bucket, int shard, ReadOnlyMemory<byte> from, int limit, CancellationToken token)
    {
        byte[] prefix = StateKeys.BucketPrefix(StateKeys.ObjectTable, bucket);
        var query =
            new ScanQuery(null, from.Span.StartsWith(prefix) ? from : prefix, StateKeys.Successor(prefix), limit);
        var page = await ShardSet.RequireAsync(_shards.All[shard], query, token);
        return new ShardVersions(
            [.. page.Rows.Select(row => (KeyOf(row), StoredValues.Version(row.Value!.Value)))],
            page is { IsTruncated: true, Rows: [.., var last] } ? [.. last.Key.Span, 0] : null);
    }

    /// <summary>Stores the state of a version at one destination. Does nothing if the version is gone.</summary>
    public async ValueTask SetAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, RemoteCopy copy, CancellationToken token)
    {
        var command = new SetReplicationCommand(bucket.Id, key, VersionRef.Of(version), version.ReferenceId, copy);
        var error = await _shards.ChangeAsync(_shards.ShardOf(bucket, key), command, token);
        ChangeFeed.Require(error == MetadataError.NoSuchVersion ? MetadataError.None : error);
    }

    private static ObjectKey KeyOf(ShardRow row) => StateKeys.TryReadName(row.Key.Span, out byte[] name, out _)
        ? new ObjectKey(name)
        : throw StoredValues.Corrupt("key of an object");
}

/// <param name="Next">Null after the last page.</param>
public sealed record ShardVersions(IReadOnlyList<(ObjectKey Key, ObjectVersion Version)> Versions, byte[]? Next);
