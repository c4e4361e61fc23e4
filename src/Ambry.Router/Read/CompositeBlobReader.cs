namespace Ambry.Router;

/// <summary>
/// Reads a range of a composite in order, through a bounded window of the current block and a few read-ahead blocks.
/// Only a block being copied or needed next holds its memory firmly. The others can be reclaimed for operations that
/// wait for the budget, and are fetched again when needed. A single node does not read ahead while its page cache
/// answers. Not thread safe: one reader, one loop.
/// </summary>
internal sealed class CompositeBlobReader(RouterServices services, BlobFetcher fetcher, CompositeCursor cursor)
    : IBlobReader
{
    /// <summary>
    /// The block size of content that needs no wait. It stays in the processor's cache from the read to the send. On
    /// one core, this measured faster than half and twice the size.
    /// </summary>
    public const int CachedStepBytes = 512 * 1024;

    private readonly Queue<BlockFetch> _window = new();
    private readonly CancellationTokenSource _abort = new();
    private FetchedBlock? _current;
    private CursorStep _currentStep;
    private OfferedBlock? _offered;

    // The rest of a block that was reclaimed from a slow client, and the step size for fetching it again. A client that
    // was slow once gets no read-ahead.
    private CursorStep _lost;
    private int _lostStepBytes;
    private CursorStep? _stalled;
    private RouterError _failure;

    // The error to report once the window is empty. Earlier blocks are still valid.
    private RouterError _endFailure;

    // Whether the newest fetch ended without a wait. Never in a cluster, where the next chunk may be on another node.
    private bool _isCached;
    private bool _isPriming;
    private bool _ended;
    private bool _disposed;

    /// <summary>Fetches the first block, so that a failure is known before the response starts.</summary>
    public async ValueTask<RouterError> PrimeAsync(CancellationToken token)
    {
        _isPriming = true;
        RouterError error = await AdvanceAsync(token);
        _isPriming = false;
        return error;
    }

    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        token.ThrowIfCancellationRequested();
        if (TakeRest() is { Length: > 0 } rest)
        {
            return rest;
        }

        RouterError error = await AdvanceAsync(token);
        return error == RouterError.None
            ? _current?.Read() ?? ReadOnlyMemory<byte>.Empty
            : throw new BlobReadException(error, error == RouterError.Busy
                ? "No memory became free in time for the next block of the blob."
                : "A block of the blob could not be had from any replica.");
    }

    public bool TryOffer(int consumedBytes)
    {
        if (_current is not null)
        {
            _offered ??= new OfferedBlock(_current, services.Time);
            _offered.Offer(consumedBytes);
        }

        return true;
    }

    public async ValueTask DisposeAsync()
    {
        if (_disposed)
        {
            return;
        }

        _disposed = true;
        _abort.Cancel();
        _current?.Dispose();
        while (_window.TryDequeue(out BlockFetch? pending))
        {
            pending.TryKeep();
            (await pending.TakeAsync())?.Dispose();
        }

        await cursor.DrainAsync();
        _abort.Dispose();
    }

    /// <summary>Returns the rest of the current block; empty if the next block is due.</summary>
    private ReadOnlyMemory<byte> TakeRest()
    {
        if (_offered is not { } offered)
        {
            return _current?.Read() ?? ReadOnlyMemory<byte>.Empty;
        }

        if (offered.TryTakeRest(out ReadOnlyMemory<byte> rest))
        {
            return rest;
        }

        // The block may itself be a piece of a reclaimed block, whose rest then follows it.
        CursorStep whole = _currentStep with { Length = _currentStep.Length + _lost.Length };
        _lost = Behind(whole, offered.ConsumedBytes);
        _lostStepBytes = offered.NextStepBytes;
        return ReadOnlyMemory<byte>.Empty;
    }

    private static CursorStep Behind(CursorStep step, int bytes) =>
        step with { Offset = step.Offset + bytes, Length = step.Length - bytes };

    private async ValueTask<RouterError> AdvanceAsync(CancellationToken token)
    {
        using CancellationTokenRegistration registration = token.UnsafeRegister(
            static state => ((CancellationTokenSource)state!).Cancel(), _abort);
        _current?.Dispose();
        _current = null;
        _offered = null;
        if (_failure != RouterError.None)
        {
            return _failure;
        }

        // A cancelled call has lost its block, and the next block must not be returned in its place.
        _abort.Token.ThrowIfCancellationRequested();
        if (_lost.Length > 0)
        {
            CursorStep piece = _lost with { Length = Math.Min(_lost.Length, _lostStepBytes) };
            _lost = Behind(_lost, piece.Length);
            return await TryFetchAsync(piece) ? CheckBlock(token) : _failure;
        }

        await FillAsync();
        token.ThrowIfCancellationRequested();
        if (!_window.TryDequeue(out BlockFetch? head))
        {
            _failure = _endFailure;
            return _failure;
        }

        if (!head.TryKeep())
        {
            // Waits for the fetch in flight, which would otherwise overlap with the second one.
            (await head.TakeAsync())?.Dispose();
            return await TryFetchAsync(head.Step) ? CheckBlock(token) : _failure;
        }

        _currentStep = head.Step;
        _current = await head.TakeAsync();
        return CheckBlock(token);
    }

    /// <summary>Evaluates the result of the awaited block.</summary>
    private RouterError CheckBlock(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (_current is null)
        {
            // An earlier call's token cancelled the reader, which is now unusable.
            throw new OperationCanceledException(_abort.Token);
        }

        // Blocks after a missing one are useless.
        _failure = _current.Error;
        return _failure;
    }

    /// <summary>Fetches a reclaimed block again. Returns false if the wait for the budget times out.</summary>
    private async ValueTask<bool> TryFetchAsync(CursorStep step)
    {
        var again = new BlockFetch(services, step);
        if (!await again.ReserveAsync(!_isPriming, _abort.Token))
        {
            _failure = RouterError.Busy;
            return false;
        }

        again.Start(fetcher, _abort.Token);
        _currentStep = step;
        _current = await again.TakeAsync();
        return true;
    }

    /// <summary>
    /// Starts fetches until the window is full. Only an empty window waits for a part list or for the budget;
    /// read-ahead is opportunistic.
    /// </summary>
    private async ValueTask FillAsync()
    {
        int blocks = _lostStepBytes is > 0 and < OfferedBlock.StepBytesMax ? 1 : services.Options.ChunksInFlight;
        while (!_ended && _window.Count < (_isCached ? 1 : blocks))
        {
            bool mustWait = _window.Count == 0;
            int bytesMax = _isCached ? CachedStepBytes : int.MaxValue;
            CursorStep step = _stalled ?? await cursor.NextAsync(mustWait, bytesMax, _abort.Token);
            _stalled = null;
            if (step.Kind == CursorStepKind.Pending)
            {
                return;
            }

            if (step.Kind != CursorStepKind.Segment)
            {
                _ended = true;
                _endFailure = step.Error;
                return;
            }

            var fetch = new BlockFetch(services, step);
            if (mustWait ? !await fetch.ReserveAsync(!_isPriming, _abort.Token) : !fetch.TryReserveAhead())
            {
                _stalled = step;
                _ended = mustWait;
                _endFailure = mustWait ? RouterError.Busy : RouterError.None;
                return;
            }

            fetch.Start(fetcher, _abort.Token);
            _window.Enqueue(fetch);
            _isCached = fetch.HasArrived && services.Map.Current.IsSingleNode;
        }
    }
}
