using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// A fetched block or an error, with its budget reservation. Disposal is idempotent. Only the owner uses it, but while
/// it is offered, any thread may dispose it to reclaim the memory.
/// </summary>
internal sealed class FetchedBlock : IDisposable
{
    private readonly ByteBudget _budget;
    private readonly GetBlobResponse? _response;
    private readonly FragmentPieces? _pieces;
    private readonly int _reservedBytes;
    private AheadReservation? _offer;
    private int _isDisposed;
    private int _returnedTo;

    public FetchedBlock(ByteBudget budget, int reservedBytes, FetchResult result)
    {
        _budget = budget;
        _reservedBytes = reservedBytes;
        _response = result.Response;
        _pieces = result.Pieces;
        Error = result.Error;
        Length = result.Length;
    }

    public RouterError Error { get; }

    /// <summary>Stays valid after the content is released.</summary>
    public int Length { get; }

    /// <summary>The bytes that the caller is done with.</summary>
    public int ConsumedBytes { get; private set; }

    /// <summary>Returns the next contiguous bytes, or none at the end. Those returned before count as consumed.
    /// </summary>
    public ReadOnlyMemory<byte> Read()
    {
        ConsumedBytes = _returnedTo;
        ReadOnlyMemory<byte> bytes = ConsumedBytes == Length
            ? default
            : _pieces?.From(ConsumedBytes) ?? _response!.Content[ConsumedBytes..];
        _returnedTo += bytes.Length;
        return bytes;
    }

    /// <summary>Counts only the start of the bytes last returned, so that the next read returns their rest.</summary>
    public void Consume(int bytes) => _returnedTo = ConsumedBytes += bytes;

    /// <summary>Offers the memory, which can be reclaimed until <see cref="TryTakeBack"/>.</summary>
    public void Offer()
    {
        _offer = new AheadReservation(_reservedBytes, Dispose);
        _budget.Offer(_offer);
    }

    /// <summary>Returns false if the memory was reclaimed.</summary>
    public bool TryTakeBack()
    {
        (AheadReservation? offer, _offer) = (_offer, null);
        return offer is null || _budget.TryKeep(offer);
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            _budget.TakeBack(_offer);
            _response?.Dispose();
            _budget.Release(_reservedBytes);
        }
    }
}
