using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// One block of a reader's window, in flight or received, with its budget reservation. The budget can reclaim a
/// read-ahead block at any time, which the reader detects on reaching it. <c>_gate</c> guards the block from its
/// arrival until it is taken.
/// </summary>
internal sealed class BlockFetch
{
    private readonly Lock _gate = new();
    private readonly RouterServices _services;
    private readonly AheadReservation _ahead;
    private Task _arrival = Task.CompletedTask;
    private FetchedBlock? _block;
    private bool _isOwn;
    private bool _isGivenUp;

    public BlockFetch(RouterServices services, CursorStep step)
    {
        _services = services;
        Step = step;
        _ahead = new AheadReservation(step.Length, GiveUp);
    }

    public CursorStep Step { get; }

    /// <summary>After <see cref="Start"/>: whether the fetch has ended, with or without a block.</summary>
    public bool HasArrived => _arrival.IsCompleted;

    /// <summary>Makes a reclaimable reservation. Returns false if the budget has no spare bytes.</summary>
    public bool TryReserveAhead() => _services.Budget.TryReserveAhead(_ahead);

    /// <summary>Makes a firm reservation. Returns false on timeout.</summary>
    /// <param name="isUnderWay">Whether the download has begun.</param>
    public async ValueTask<bool> ReserveAsync(bool isUnderWay, CancellationToken token)
    {
        _isOwn = await _services.Budget.ReserveAsync(Step.Length, isUnderWay, token);
        return _isOwn;
    }

    /// <summary>Call once, after reserving. The reservation is released even if the fetch fails.</summary>
    public void Start(BlobFetcher fetcher, CancellationToken token) => _arrival = FetchAsync(fetcher, token);

    /// <summary>
    /// Makes the reservation firm. Returns false if it was reclaimed; <see cref="TakeAsync"/> then returns null.
    /// </summary>
    public bool TryKeep() => _isOwn || (_isOwn = _services.Budget.TryKeep(_ahead));

    /// <summary>
    /// Waits for the block, which the caller then owns. Returns null if it was cancelled or reclaimed.
    /// </summary>
    public async ValueTask<FetchedBlock?> TakeAsync()
    {
        await _arrival;
        return Exchange(null);
    }

    private async Task FetchAsync(BlobFetcher fetcher, CancellationToken token)
    {
        int reservedBytes = Step.Length;
        try
        {
            var request = new GetBlobRequest(
                Step.Id, Step.Offset, Step.Length, IncludeDeleted: true, IncludeExpired: true)
            {
                IsUnderWay = true,
            };
            FetchResult result = await fetcher.FetchAsync(
                new(request, Step.Length, Step.Length) { BlobBytes = Step.BlobBytes, TakesPieces = true }, token);
            var block = new FetchedBlock(_services.Budget, reservedBytes, result);
            reservedBytes = 0;
            Exchange(block)?.Dispose();
        }
        catch (OperationCanceledException)
        {
            // The reservation is released below, and the reader finds no block.
            return;
        }
        finally
        {
            _services.Budget.Release(reservedBytes);
        }
    }

    /// <summary>Drops the block now, or on arrival if it is still in flight.</summary>
    private void GiveUp()
    {
        lock (_gate)
        {
            _isGivenUp = true;
        }

        Exchange(null)?.Dispose();
    }

    /// <summary>Stores a block or null, and returns any block that the caller must dispose.</summary>
    private FetchedBlock? Exchange(FetchedBlock? block)
    {
        lock (_gate)
        {
            if (_isGivenUp && block is not null)
            {
                return block;
            }

            FetchedBlock? before = _block;
            _block = block;
            return before;
        }
    }
}
