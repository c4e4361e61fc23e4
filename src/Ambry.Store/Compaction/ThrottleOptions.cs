namespace Ambry.Store.Compaction;

/// <summary>Rate limits for the background work of one disk.</summary>
/// <param name="BytesPerSecondMin">The rate guaranteed under any load, so that space does not run out.</param>
/// <param name="BytesPerSecondMax">The rate on an idle disk; 0 means unlimited.</param>
/// <param name="LatencyMax">The foreground's 95th percentile latency above which the rate drops.</param>
public readonly record struct ThrottleOptions(long BytesPerSecondMin, long BytesPerSecondMax, TimeSpan LatencyMax)
{
    /// <summary>
    /// At most 10 MiB/s: a tenth of a hard disk's sequential rate, or a 128 MiB segment in 13 s. The minimum of 1 MiB/s
    /// and the latency threshold of 20 ms per MiB come from LinkedIn's Ambry.
    /// </summary>
    public static readonly ThrottleOptions Compaction = new(1 << 20, 10 << 20, TimeSpan.FromMilliseconds(20));

    /// <summary>One rate that foreground work does not change.</summary>
    public static ThrottleOptions Fixed(long bytesPerSecond) => new(bytesPerSecond, bytesPerSecond, TimeSpan.MaxValue);

    /// <exception cref="ArgumentException">A value is out of range.</exception>
    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegative(BytesPerSecondMin);
        ArgumentOutOfRangeException.ThrowIfLessThan(BytesPerSecondMax, BytesPerSecondMin);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(LatencyMax, TimeSpan.Zero);
    }
}
