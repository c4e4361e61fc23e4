namespace Ambry.Router;

/// <summary>
/// Lets as many chunks of large uploads be on their way at once as keep links and disks busy. More would take no less
/// time together, and everybody who comes behind them would wait for all. One that takes long gives its place up: a
/// partition that hangs holds up nobody else. Thread safe.
/// </summary>
internal sealed class WritePermits(TimeProvider time) : IDisposable
{
    /// <summary>Of 4 MiB each: what a fast link carries in a hundredth of a second.</summary>
    private const int Places = 3;

    /// <summary>Smaller ones go by: they are soon done.</summary>
    private const int LargeBytes = 256 * 1024;

    private static readonly TimeSpan KeptMax = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _places = new(Places);

    /// <summary>Dispose it when the chunk is where it should be.</summary>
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
