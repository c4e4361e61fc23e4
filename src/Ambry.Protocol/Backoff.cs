namespace Ambry.Protocol;

/// <summary>
/// Exponential back-off with 25 % jitter either way, so that nodes that lost the same peer do not retry at the same
/// time. Immutable.
/// </summary>
public sealed class Backoff(TimeSpan min, TimeSpan max, IIdSource ids)
{
    private const int JitterSteps = 1000;

    /// <summary>Doubles a pause some times, up to a maximum and without jitter.</summary>
    public static TimeSpan Doubled(TimeSpan pause, TimeSpan max, int times = 1) =>
        TimeSpan.FromTicks((long)Int128.Min((Int128)pause.Ticks << Math.Clamp(times, 0, 63), max.Ticks));

    public TimeSpan After(int failures) => Spread(Doubled(min, max, failures - 1));

    public TimeSpan Spread(TimeSpan pause) => pause * (0.75 + (0.5 * ids.NextInt(JitterSteps) / JitterSteps));
}
