using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Whether uploads find a place, for those who send them elsewhere when not. A put that found none raises the
/// suspicion; then blobs of this class's own, as large as that put's chunks, say when there is one again: whoever obeys
/// sends no uploads meanwhile that could. Runs as one loop; the rest is thread safe.
/// </summary>
internal sealed class WriteWatch(
    RouterServices services, PartitionChooser chooser, ChunkWriter writer, BackgroundDeleter deleter)
{
    private static readonly TimeSpan TrialPause = TimeSpan.FromSeconds(5);

    /// <summary>Should the process end before it deletes the blob.</summary>
    private static readonly TimeSpan TrialLife = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private volatile string? _fault;

    // Of the put that found no place; -1 when there is none to ask for.
    private int _missedBytes = -1;
    private long _triedAt;

    /// <summary>Why uploads are refused, in one line; null when they are not.</summary>
    public string? Fault => _fault;

    /// <param name="sizeHint">What the put was to store, where that was known.</param>
    public void Report(RouterError outcome, long? sizeHint, long storedBytes)
    {
        lock (_gate)
        {
            if (outcome is RouterError.InsufficientCapacity or RouterError.Unavailable)
            {
                int bytes = (int)Math.Min(sizeHint ?? 0, services.Options.ChunkSizeBytes);
                _missedBytes = Math.Max(_missedBytes, bytes);
            }
            else if (outcome == RouterError.None && storedBytes >= _missedBytes)
            {
                _missedBytes = -1;
                _fault = null;
            }
        }
    }

    /// <summary>To be called every second or so. Always 0.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        RouterError error = chooser.Look(services.Map.Current);
        int bytes = GetMissedBytes(error);
        if (error == RouterError.None && bytes < 0)
        {
            _fault = null;
            return 0;
        }

        if (error == RouterError.None)
        {
            if (_triedAt != 0 && services.Time.GetElapsedTime(_triedAt) < TrialPause)
            {
                return 0;
            }

            _triedAt = services.Time.GetTimestamp();
            error = await TryAsync(bytes, token);
        }

        Report(error, bytes, bytes);
        _fault = error switch
        {
            RouterError.InsufficientCapacity => "uploads are refused: no partition has room for new objects",
            RouterError.Unavailable => "uploads are refused: too few replicas of any partition take writes",
            RouterError.None => null,
            _ => _fault,
        };
        return 0;
    }

    /// <summary>Trials go on as long as a put missed its place, or no partition has all it needs.</summary>
    private int GetMissedBytes(RouterError error)
    {
        lock (_gate)
        {
            return _missedBytes < 0 && error != RouterError.None ? 0 : _missedBytes;
        }
    }

    private async ValueTask<RouterError> TryAsync(int bytes, CancellationToken token)
    {
        ChunkBuffer? buffer = await ChunkBuffer.RentAsync(services.Budget, services.Pool, bytes, token);
        if (buffer is null)
        {
            return RouterError.Busy;
        }

        buffer.Memory.Span.Clear();
        buffer.Length = bytes;
        var options = new PutBlobOptions(
            0, 0, ReadOnlyMemory<byte>.Empty, ExpiresAt: services.Time.GetUtcNow() + TrialLife);
        ChunkResult result = await writer.WriteAsync(options, BlobKind.Simple, options.UserMetadata, buffer);
        if (result.Error == RouterError.None)
        {
            deleter.Enqueue(result.Id);
        }

        return result.Error;
    }
}
