using Ambry.Metadata.Codec;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Feed;

/// <summary>
/// Keeps the notification rules of deleted buckets for as long as the feed has their records. The events of a bucket
/// that is emptied and deleted at once would otherwise be lost. Faults are IOExceptions. Thread safe.
/// </summary>
public sealed class DeletedBuckets
{
    private const string Prefix = "deleted-bucket/";
    private const byte Version = 1;

    private readonly ISystemSettings _settings;

    internal DeletedBuckets(ISystemSettings settings) => _settings = settings;

    /// <summary>Returns null unless the bucket had notification rules.</summary>
    public async ValueTask<DeletedBucket?> FindAsync(BucketId id, CancellationToken token) =>
        await _settings.FindAsync($"{Prefix}{id.Value}", token) is { } stored ? Decode(stored.Value) : null;

    /// <summary>Removes the rules of the buckets that have no record after the tail.</summary>
    public async ValueTask ForgetAsync(FeedCursor tail, CancellationToken token)
    {
        foreach (var stored in await _settings.ListAsync(Prefix, token))
        {
            if (tail.Covers(Decode(stored.Value).End))
            {
                var error = (await _settings.DeleteAsync(stored.Name, stored.Version, token)).Error;
                ChangeFeed.Require(error == MetadataError.PreconditionFailed ? MetadataError.None : error);
            }
        }
    }

    internal async ValueTask KeepAsync(BucketId id, DeletedBucket bucket, CancellationToken token)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Text(bucket.Name);
        writer.Text(bucket.Owner);
        writer.Bytes(System.Text.Encoding.ASCII.GetBytes($"{bucket.End}"), BucketSettings.MaxValueBytes);
        writer.Bytes(bucket.Rules.Span, BucketSettings.MaxValueBytes);
        ChangeFeed.Require((await _settings.PutAsync($"{Prefix}{id.Value}", writer.Finish(), null, token)).Error);
    }

    private static DeletedBucket Decode(ReadOnlyMemory<byte> stored)
    {
        var reader = new RecordReader(stored.Span);
        reader.Version(Version);
        var (name, owner) = (reader.Text(), reader.Text());
        var end = FeedCursor.TryParse(System.Text.Encoding.ASCII.GetString(reader.Bytes(BucketSettings.MaxValueBytes)));
        byte[] rules = reader.Bytes(BucketSettings.MaxValueBytes).ToArray();
        return reader.AtEnd && end is not null
            ? new DeletedBucket(name, owner, end, rules)
            : throw StoredValues.Corrupt("deleted bucket");
    }
}

/// <param name="End">The head of the feed when the bucket was deleted.</param>
/// <param name="Rules">Its setting <see cref="BucketSettings.Notification"/>.</param>
public sealed record DeletedBucket(string Name, string Owner, FeedCursor End, ReadOnlyMemory<byte> Rules);
