using Ambry.Metadata.Feed;

namespace Ambry.Feed.Delivery;

/// <summary>
/// Handles the records of one shard for one target, while a <see cref="FeedWorker"/> has the lease. Only deliveries of
/// different keys run concurrently. An exception ends the lease, and the next consumer repeats the unfinished records.
/// </summary>
internal interface IFeedConsumer
{
    /// <summary>The progress beside the records, which is stored with the position. Any thread may read it.</summary>
    ReadOnlyMemory<byte> Note => default;

    /// <summary>Returns the records to deliver. The bucket cache is at least as new as they are.</summary>
    ValueTask<IReadOnlyList<FeedRecord>> SelectAsync(IReadOnlyList<FeedRecord> page, CancellationToken token);

    /// <summary>Returns once the record needs nothing more, however long the target is away.</summary>
    ValueTask DeliverAsync(FeedRecord record, CancellationToken token);

    /// <summary>Does a bounded step of other work between two pages. Returns whether more is due.</summary>
    ValueTask<bool> WorkAsync(CancellationToken token) => new(false);

    /// <summary>The feed has dropped records that were not delivered.</summary>
    void OnOverrun()
    {
    }
}
