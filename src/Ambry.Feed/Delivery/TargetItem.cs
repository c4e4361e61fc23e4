using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Delivery;

/// <summary>An event, a purge or the unsent versions of a key, on the way to a target. One caller at a time.</summary>
/// <param name="record">Null for an item that a scan has found.</param>
internal abstract class TargetItem(BucketId bucket, string bucketName, ObjectKey key, FeedRecord? record)
    : IAsyncDisposable
{
    public (BucketId Bucket, ObjectKey Key) Id => (bucket, key);

    public string BucketName => bucketName;

    public FeedRecord? Record => record;

    /// <summary>The position before the record. The reader stays there until the item is done.</summary>
    public FeedPosition Before { get; set; }

    /// <summary>Why the last attempt failed; null before the first. Any thread may read it.</summary>
    public string? Cause { get; set; }

    /// <summary>Whether <see cref="RecordFailureAsync"/> has succeeded. Any thread may read it.</summary>
    public bool IsRecorded { get; set; }

    /// <summary>Whether a later item of the key has arrived.</summary>
    public bool IsOvertaken { get; set; }

    public int AttemptsAhead { get; set; }

    /// <summary>Whether the item was set aside before, and now gets a single attempt.</summary>
    public bool IsRepeat { get; init; }

    /// <summary>Whether an attempt also sends the later changes of the key.</summary>
    public virtual bool IsOfWholeKey => false;

    /// <summary>Makes one attempt. Returns false if there was nothing to send.</summary>
    /// <param name="isAhead">Whether it may overtake the key's earlier changes that fail.</param>
    public abstract Task<bool> SendAsync(bool isAhead, CancellationToken token);

    /// <summary>Stores the last failure where operators find it. A later success removes it. Idempotent.</summary>
    public abstract Task RecordFailureAsync(CancellationToken token);

    /// <summary>Lets the key's later changes go on without this item, whose failure is recorded.</summary>
    public virtual Task SetAsideAsync(CancellationToken token) => Task.CompletedTask;

    public virtual ValueTask DisposeAsync() => default;
}
