using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// A block that was fetched, or why not, with its share of the budget. Disposing twice returns once. Its owner uses it
/// alone; while it is lent, whoever needs the memory may dispose it from any thread.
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

    /// <summary>Known also when the content has gone.</summary>
    public int Length { get; }

    public ReadOnlyMemory<byte> Content => _response?.Content ?? ReadOnlyMemory<byte>.Empty;

    /// <summary>Others may have the memory until <see cref="TryTakeBack"/>.</summary>
    public void Lend()
    {
        _lent = new AheadReservation(_reservedBytes, Dispose);
        _budget.Lend(_lent);
    }

    /// <summary>False when it is gone.</summary>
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
