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
    private AheadReservation? _lent;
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
    public void Lend()
    {
        _lent = new AheadReservation(_reservedBytes, Dispose);
        _budget.Lend(_lent);
    }

    /// <summary>Returns false if the memory was reclaimed.</summary>
    public bool TryTakeBack()
    {
        (AheadReservation? lent, _lent) = (_lent, null);
        return lent is null || _budget.TryKeep(lent);
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            _budget.TakeBack(_lent);
            _response?.Dispose();
            _budget.Release(_reservedBytes);
        }
    }
}
