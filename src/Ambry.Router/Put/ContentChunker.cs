namespace Ambry.Router;

/// <summary>
/// Splits a stream of any length into chunks. A buffer grows with the received bytes, not the announced length, so a
/// stalled upload holds little: 64 KiB at first, then at most four times the bytes sent. Growing copies a third of a
/// byte per byte of a whole chunk. If the budget does not allow growth, the chunk ends early, so no upload holds memory
/// while it waits for more. Under pressure, chunks are thus small and quickly written. Large and slow uploads stay
/// within their <see cref="UploadShares"/>. Not thread safe.
/// </summary>
internal sealed class ContentChunker(RouterServices services, Stream content, long? sizeHint)
{
    private const int SmallestBufferBytes = 4 * 1024;

    /// <summary>64 KiB fits most contents and is affordable for ten thousand idle uploads.</summary>
    private const int FirstBufferBytes = 64 * 1024;

    /// <summary>The first buffer's size under memory pressure, as the client's speed is still unknown.</summary>
    private const int FirstBufferBytesTight = 16 * 1024;

    private const int Growth = 4;

    /// <summary>
    /// An upload up to this size finishes quickly unless its client is slow. Larger uploads produce chunks as fast as
    /// they are written, and use all the memory they get.
    /// </summary>
    private const int SmallContentBytes = 1024 * 1024;

    /// <summary>A client that takes longer to fill a buffer is slow, even on a busy machine.</summary>
    private static readonly TimeSpan SlowFrom = TimeSpan.FromSeconds(1);

    /// <summary>
    /// 256 KiB: twenty thousand parts of this size make the largest upload, 5 GiB, and fit into one list.
    /// </summary>
    private const int EarlyEndBytesMin = 256 * 1024;

    // One byte of look-ahead detects the end of the stream before another buffer is rented.
    private readonly byte[] _ahead = new byte[1];
    private bool _hasAhead;
    private bool _ended;
    private long _consumedBytes;

    // The client's rate: the time spent waiting for it, and the bytes it sent. Both are halved with each chunk.
    private TimeSpan _waited;
    private long _receivedBytes;

    private int ChunkSizeBytes => services.Options.ChunkSizeBytes;

    private bool IsLarge => !(sizeHint <= RouterServices.WithSlack(SmallContentBytes));

    /// <summary>Whether the content has been read to its end.</summary>
    public async ValueTask<bool> IsAtEndAsync(CancellationToken token)
    {
        if (!_ended && !_hasAhead)
        {
            _hasAhead = await content.ReadAsync(_ahead, token) > 0;
            _ended = !_hasAhead;
        }

        return _ended;
    }

    /// <summary>
    /// The next chunk, of the chunk size unless the content ended or memory is short; empty only for an empty content.
    /// Null when the budget has no room. The caller owns the buffer.
    /// </summary>
    public async ValueTask<ChunkBuffer?> NextAsync(CancellationToken token)
    {
        ChunkBuffer? buffer = await ChunkBuffer.RentAsync(services.Budget, services.Pool, FirstCapacity(), token);
        bool handedOver = false;
        try
        {
            while (buffer is not null && !await FillAsync(buffer, token) && buffer.Memory.Length < ChunkSizeBytes)
            {
                ChunkBuffer small = buffer;
                ChunkBuffer? larger = small.Length < EarlyEndBytesMin
                    ? await RentLargerAsync(small, token)
                    : TryRentLarger(small);
                if (larger is null && small.Length >= EarlyEndBytesMin)
                {
                    break;
                }

                small.MoveTo(larger);
                buffer = larger;
            }

            handedOver = true;
            _consumedBytes += buffer?.Length ?? 0;
            _waited /= 2;
            _receivedBytes /= 2;
            return buffer;
        }
        finally
        {
            if (!handedOver)
            {
                buffer?.Dispose();
            }
        }
    }

    /// <summary>
    /// True when the content ended; false when the buffer is full and more follows, or may follow a whole chunk.
    /// </summary>
    private async ValueTask<bool> FillAsync(ChunkBuffer buffer, CancellationToken token)
    {
        if (_hasAhead)
        {
            buffer.Memory.Span[buffer.Length++] = _ahead[0];
            _hasAhead = false;
        }

        while (buffer.Length < buffer.Memory.Length && !_ended)
        {
            long asked = services.Time.GetTimestamp();
            int read = await content.ReadAsync(buffer.Memory[buffer.Length..], token);
            _waited += services.Time.GetElapsedTime(asked);
            _ended = read == 0;
            buffer.Length += read;
            _receivedBytes += read;
        }

        // A full chunk is sent without waiting for further content.
        return buffer.Memory.Length < ChunkSizeBytes && await IsAtEndAsync(token);
    }

    /// <summary>
    /// Waits only while holding a small buffer, because holding memory while waiting for more can deadlock. For the
    /// same reason the share is taken once, for the smallest chunk that can be written.
    /// </summary>
    private async ValueTask<ChunkBuffer?> RentLargerAsync(ChunkBuffer small, CancellationToken token)
    {
        int shareBytes = small.Length;
        do
        {
            shareBytes = NextCapacity(shareBytes);
        }
        while (shareBytes < Math.Min(EarlyEndBytesMin, ChunkSizeBytes) && shareBytes != sizeHint - _consumedBytes);

        bool isSlow = IsSlow(shareBytes);
        if (small.Share is null && (isSlow || IsLarge))
        {
            small.Share = await services.UploadShares.TakeAsync(shareBytes, isSlow, token);
            if (small.Share is null)
            {
                return null;
            }
        }

        return await ChunkBuffer.RentAsync(services.Budget, services.Pool, NextCapacity(small.Length), token);
    }

    private ChunkBuffer? TryRentLarger(ChunkBuffer small)
    {
        int capacity = NextCapacity(small.Length);
        bool isSlow = IsSlow(capacity);
        UploadShares.Share? share = null;
        if ((isSlow || IsLarge) && (share = services.UploadShares.TryTake(capacity, isSlow)) is null)
        {
            return null;
        }

        if (ChunkBuffer.TryRent(services.Budget, services.Pool, capacity) is not { } larger)
        {
            share?.Dispose();
            return null;
        }

        larger.Share = share;
        return larger;
    }

    /// <summary>One round trip before the first bytes does not make a client slow.</summary>
    private bool IsSlow(int capacityBytes) =>
        _waited > SlowFrom / Growth && _waited * ((double)capacityBytes / Math.Max(1, _receivedBytes)) > SlowFrom;

    private int FirstCapacity()
    {
        long expected = sizeHint - _consumedBytes ?? FirstBufferBytes;
        bool beyondHint = _consumedBytes > 0 && expected <= 0;
        int first = Math.Min(services.Budget.IsTight ? FirstBufferBytesTight : FirstBufferBytes, ChunkSizeBytes);
        return beyondHint ? first : (int)Math.Clamp(expected, Math.Min(SmallestBufferBytes, first), first);
    }

    /// <summary>Caps the capacity at the announced length, unless more has already arrived.</summary>
    private int NextCapacity(int filledBytes)
    {
        int next = (int)Math.Min((long)filledBytes * Growth, ChunkSizeBytes);
        long expected = sizeHint - _consumedBytes ?? 0;
        bool fits = expected <= Math.Min(RouterServices.WithSlack(next), ChunkSizeBytes);
        return expected > filledBytes && fits ? (int)expected : next;
    }
}
