namespace Ambry.Router;

/// <summary>
/// Reads a range of a blob block by block, in order, with read-ahead. Not thread safe: one reader, one loop.
/// </summary>
public interface IBlobReader : IAsyncDisposable
{
    /// <summary>
    /// The next verified block, valid until the next call or disposal; empty at the end of the range.
    /// </summary>
    /// <exception cref="BlobReadException">No replica supplied a block, or no memory was available for it.</exception>
    ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token);

    /// <summary>
    /// Offers the block's memory for reclaiming. The caller has copied the start of the block and must not access the
    /// block while its client receives that copy. <see cref="ReadAsync"/> then returns the rest of the block, fetching
    /// it again if necessary.
    /// </summary>
    /// <param name="consumedBytes">The bytes consumed from the last returned block.</param>
    /// <returns>False if the reader keeps the block; the caller then continues with the rest of it.</returns>
    bool TryOffer(int consumedBytes) => false;
}
