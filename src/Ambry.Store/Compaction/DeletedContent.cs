namespace Ambry.Store.Compaction;

/// <summary>
/// Estimates the bytes of deleted blobs that a store still holds. Deletes of clients add to them, compaction takes from
/// them, and each scan of the index corrects them. Thread safe.
/// </summary>
public sealed class DeletedContent
{
    private long _totalBytes;
    private long _goneBytes;
    private long _slackBytes;

    /// <summary>The bytes that clients have deleted since the store was opened.</summary>
    public long TotalBytes => Interlocked.Read(ref _totalBytes);

    public long HeldBytes => Math.Max(0, TotalBytes - Interlocked.Read(ref _goneBytes));

    /// <summary>The unused ends of the segments that were sealed early, as of the last scan.</summary>
    public long SlackBytes
    {
        get => Interlocked.Read(ref _slackBytes);
        internal set => Interlocked.Exchange(ref _slackBytes, value);
    }

    internal void OnDeleted(long bytes) => Interlocked.Add(ref _totalBytes, bytes);

    internal void OnDropped(long bytes) => Interlocked.Add(ref _goneBytes, bytes);

    /// <param name="totalBefore"><see cref="TotalBytes"/> at the start of the scan.</param>
    internal void OnScanned(long totalBefore, long heldBytes) =>
        Interlocked.Exchange(ref _goneBytes, totalBefore - heldBytes);
}
