namespace Ambry.Router;

/// <summary>
/// Limits the large chunks in flight to the number that saturates links and disks. More would add no throughput and
/// would delay later requests. A slow write loses its permit, so that a hung partition blocks no other writes. Thread
/// safe.
/// </summary>
/// <param name="scale">See <see cref="RouterOptions.Scale"/>.</param>
internal sealed class WritePermits(TimeProvider time, int scale) : IDisposable
{
    /// <summary>At 4 MiB each, these take a fast link about 10 ms.</summary>
    private const int Places = 3;

    /// <summary>Smaller chunks need no permit, because they finish quickly.</summary>
    private const int LargeBytes = 256 * 1024;

    private static readonly TimeSpan KeptMax = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _places = new(Places * scale);

    /// <summary>Takes a permit. Dispose it once the chunk is stored.</summary>
    public async ValueTask<IDisposable?> TakeAsync(int bytes)
    {
        if (bytes < LargeBytes)
        {
            return null;
        }

        await _places.WaitAsync();
        return new Permit(_places, time);
    }

    public void Dispose() => _places.Dispose();

    private sealed class Permit : IDisposable
    {
        private readonly ITimer _timer;
        private SemaphoreSlim? _places;

        public Permit(SemaphoreSlim places, TimeProvider time)
        {
            _places = places;
            _timer = time.CreateTimer(static state => ((Permit)state!).End(), this, KeptMax, Timeout.InfiniteTimeSpan);
        }

        public void Dispose()
        {
            _timer.Dispose();
            End();
        }

        private void End() => Interlocked.Exchange(ref _places, null)?.Release();
    }
}
