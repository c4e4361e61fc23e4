using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Tracks whether the cluster accepts uploads, so that callers can route them elsewhere. After a put finds no
/// partition, it writes probe blobs of that put's chunk size to detect recovery, since rerouted uploads cannot. One
/// loop runs it; the other members are thread safe.
/// </summary>
internal sealed class WriteWatch(
    RouterServices services, PartitionChoosers chooser, ChunkWriter writer, BackgroundDeleter deleter)
{
    private static readonly TimeSpan TrialPause = TimeSpan.FromSeconds(2);

    /// <summary>The probe blob's TTL, in case the process ends before deleting it.</summary>
    private static readonly TimeSpan TrialLife = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private volatile string? _fault;

    // The chunk size of the failed put; -1 if no probe is needed.
    private int _missedBytes = -1;
    private long _triedAt;

    /// <summary>Why uploads are refused, in one line; null when they are not.</summary>
    public string? Fault => _fault;

    /// <param name="sizeHint">The put's content length, if known.</param>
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

    /// <summary>Call it about every second. Always returns 0.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        RouterError error = chooser.OfThread.Look(services.Map.Current);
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

    /// <summary>Probing continues while a failed put is outstanding or no partition is writable.</summary>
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
