namespace Ambry.Router;

/// <summary>
/// Reads a range of a composite through a bounded window: the block being used and a few that are already on their
/// way, in order. Only a block that is being copied, or needed next, holds its memory for good: the others give it back
/// to operations that wait for the budget and are fetched again when they are needed. Not thread safe: one reader, one
/// loop.
/// </summary>
internal sealed class CompositeBlobReader(RouterServices services, BlobFetcher fetcher, CompositeCursor cursor)
    : IBlobReader
{
    private readonly Queue<BlockFetch> _window = new();
    private readonly CancellationTokenSource _abort = new();
    private FetchedBlock? _current;
    private CursorStep _currentStep;
    private LentBlock? _lent;

    // What is left of a block that others took while its client was slow, and how much of it to fetch at a time. Who
    // was slow once gets nothing read ahead.
    private CursorStep _lost;
    private int _lostStepBytes;
    private CursorStep? _stalled;
    private RouterError _failure;

    // What is told when the window is empty: blocks before it are still good.
    private RouterError _endFailure;
    private bool _primed;
    private bool _ended;
    private bool _disposed;

    /// <summary>Fetches the first block, so that its failure is known before anything is promised.</summary>
    public async ValueTask<RouterError> PrimeAsync(CancellationToken token)
    {
        RouterError error = await AdvanceAsync(token);
        _primed = error == RouterError.None;
        return error;
    }

    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        token.ThrowIfCancellationRequested();
        if (TakeLent() is { Length: > 0 } rest)
        {
            return rest;
        }

        RouterError error = _primed ? RouterError.None : await AdvanceAsync(token);
        _primed = false;
        return error == RouterError.None
            ? _current?.Content ?? ReadOnlyMemory<byte>.Empty
            : throw new BlobReadException(error, error == RouterError.Busy
                ? "No memory became free in time for the next block of the blob."
                : "A block of the blob could not be had from any replica.");
    }

    public bool TryLend(int consumedBytes)
    {
        if (_current is not null)
        {
            _lent ??= new LentBlock(_current, services.Time);
            _lent.Lend(consumedBytes);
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

    /// <summary>What is left of the block that was lent; empty when the next one is due.</summary>
    private ReadOnlyMemory<byte> TakeLent()
    {
        if (_lent is not { } lent)
        {
            return ReadOnlyMemory<byte>.Empty;
        }

        if (lent.TryTakeRest(out ReadOnlyMemory<byte> rest))
        {
            return rest;
        }

        // The block may have been a piece of a lost one itself: then the rest of that follows it.
        CursorStep whole = _currentStep with { Length = _currentStep.Length + _lost.Length };
        _lost = Behind(whole, lent.ConsumedBytes);
        _lostStepBytes = lent.NextStepBytes;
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
        _lent = null;
        if (_failure != RouterError.None)
        {
            return _failure;
        }

        // A block that a cancelled call had taken is gone: the next one must not pass for it.
        _abort.Token.ThrowIfCancellationRequested();
        if (_lost.Length > 0)
        {
            CursorStep piece = _lost with { Length = Math.Min(_lost.Length, _lostStepBytes) };
            _lost = Behind(_lost, piece.Length);
            return await TryFetchAsync(piece) ? Judge(token) : _failure;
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
            // What is still on its way would come beside the second one.
            (await head.TakeAsync())?.Dispose();
            return await TryFetchAsync(head.Step) ? Judge(token) : _failure;
        }

        _currentStep = head.Step;
        _current = await head.TakeAsync();
        return Judge(token);
    }

    /// <summary>What became of the block that was to come.</summary>
    private RouterError Judge(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (_current is null)
        {
            // Cancelled by an earlier call's token: the reader is of no use any more.
            throw new OperationCanceledException(_abort.Token);
        }

        // What comes after a gap is of no use.
        _failure = _current.Error;
        return _failure;
    }

    /// <summary>
    /// For a block that was given up while its reader was slow. False when the budget has no room in time.
    /// </summary>
    private async ValueTask<bool> TryFetchAsync(CursorStep step)
    {
        var again = new BlockFetch(services, step);
        if (!await again.ReserveAsync(_abort.Token))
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
    /// Starts fetches until the window is full. Only an empty window waits, for a list of parts or for the budget:
    /// read-ahead is a favour that takes what is free.
    /// </summary>
    private async ValueTask FillAsync()
    {
        int blocks = _lostStepBytes is > 0 and < LentBlock.StepBytesMax ? 1 : services.Options.ChunksInFlight;
        while (!_ended && _window.Count < blocks)
        {
            bool mustWait = _window.Count == 0;
            CursorStep step = _stalled ?? await cursor.NextAsync(mustWait, _abort.Token);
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
            if (mustWait ? !await fetch.ReserveAsync(_abort.Token) : !fetch.TryReserveAhead())
            {
                _stalled = step;
                _ended = mustWait;
                _endFailure = mustWait ? RouterError.Busy : RouterError.None;
                return;
            }

            fetch.Start(fetcher, _abort.Token);
            _window.Enqueue(fetch);
        }
    }
}
