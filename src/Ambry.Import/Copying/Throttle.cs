namespace Ambry.Import.Copying;

/// <summary>A bandwidth that several readers share. Idle time earns no credit. Thread safe, under its lock.</summary>
internal sealed class Throttle(long bytesPerSecond, TimeProvider time)
{
    /// <summary>Shorter waits are too imprecise.</summary>
    private static readonly TimeSpan WaitMin = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private long _freeAt;

    /// <summary>A reader that takes no more at once is never silent for long, even beside many others.</summary>
    public int StepBytes { get; } = (int)Math.Clamp(bytesPerSecond / 16, 1024, 4 << 20);

    public Task SpendAsync(int bytes, CancellationToken token)
    {
        TimeSpan wait;
        lock (_gate)
        {
            long now = time.GetTimestamp();
            _freeAt = Math.Max(_freeAt, now) + (long)((double)bytes / bytesPerSecond * time.TimestampFrequency);
            wait = time.GetElapsedTime(now, _freeAt);
        }

        return wait < WaitMin ? Task.CompletedTask : Task.Delay(wait, time, token);
    }
}
