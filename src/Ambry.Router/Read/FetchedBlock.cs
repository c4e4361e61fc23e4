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
    private readonly int _reservedBytes;
    private AheadReservation? _offer;
    private int _isDisposed;

    public FetchedBlock(ByteBudget budget, int reservedBytes, FetchResult result)
    {
        _budget = budget;
        _reservedBytes = reservedBytes;
        _response = result.Response;
        Error = result.Error;
        Length = Content.Length;
    }

    public RouterError Error { get; }

    /// <summary>Stays valid after the content is released.</summary>
    public int Length { get; }

    public ReadOnlyMemory<byte> Content => _response?.Content ?? ReadOnlyMemory<byte>.Empty;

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
