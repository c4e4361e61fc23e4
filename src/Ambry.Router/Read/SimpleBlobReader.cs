namespace Ambry.Router;

/// <summary>
/// Reads a single-chunk blob whose first block, usually all of it, is already fetched. Further blocks, and the rest of
/// one reclaimed from a slow client, are read like those of a composite.
/// </summary>
/// <param name="offset">The offset of the first block.</param>
/// <param name="end">The end of the range within the blob.</param>
internal sealed class SimpleBlobReader(
    RouterServices services, BlobFetcher fetcher, BlobPart blob, FetchedBlock block, long offset, long end)
    : IBlobReader
{
    // Null if the caller consumes the block whole, as most do.
    private OfferedBlock? _offered;
    private CompositeBlobReader? _rest;

    public ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (_rest is not null)
        {
            return _rest.ReadAsync(token);
        }

        ReadOnlyMemory<byte> left = _offered is null ? block.Read() : default;
        bool isWhole = _offered?.TryTakeRest(out left) ?? true;
        if (left.Length > 0)
        {
            return ValueTask.FromResult(left);
        }

        block.Dispose();
        int consumedBytes = _offered?.ConsumedBytes ?? 0;
        long next = offset + (isWhole ? block.Length : consumedBytes);
        if (next >= end)
        {
            return ValueTask.FromResult(ReadOnlyMemory<byte>.Empty);
        }

        _rest = ReadFrom(next, consumedBytes > 0 ? _offered!.NextStepBytes : services.Options.ReadBlockBytesMin);
        return _rest.ReadAsync(token);
    }

    public bool TryOffer(int consumedBytes)
    {
        if (_rest is not null)
        {
            return _rest.TryOffer(consumedBytes);
        }

        if (_offered is null && consumedBytes == block.Length)
        {
            block.Dispose();
        }
        else
        {
            _offered ??= new OfferedBlock(block, services.Time);
            _offered.Offer(consumedBytes);
        }

        return true;
    }

    public ValueTask DisposeAsync()
    {
        block.Dispose();
        return _rest?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    private CompositeBlobReader ReadFrom(long next, int stepBytes)
    {
        var cursor = new CompositeCursor(
            fetcher, [blob], next, end, () => Math.Min(stepBytes, services.GetReadStepMax()));
        return new CompositeBlobReader(services, fetcher, cursor);
    }
}
