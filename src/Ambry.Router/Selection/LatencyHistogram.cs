using System.Numerics;

namespace Ambry.Router;

/// <summary>
/// A histogram of recent latencies, with eight buckets per power of two from a microsecond to two minutes, so a
/// quantile is off by at most an eighth. All counts are halved at two thousand samples and every ten seconds, so that
/// old samples decay. Fixed in size. Thread safe without waiting: a sample that meets another one is dropped.
/// </summary>
internal sealed class LatencyHistogram(TimeProvider time)
{
    private const int StepBits = 3;
    private const int Octaves = 27;
    private const int HalveAt = 2000;

    /// <summary>The quantile is recomputed after this many samples.</summary>
    private const int QuantileKept = 16;

    private static readonly TimeSpan HalveEvery = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly int[] _counts = new int[Octaves << StepBits];
    private long _halvedAt = time.GetTimestamp();
    private volatile int _total;
    private int _sinceQuantile = QuantileKept;
    private long _quantileTicks;

    public void Record(TimeSpan latency)
    {
        if (!_gate.TryEnter())
        {
            return;
        }

        try
        {
            if (_total >= HalveAt || time.GetElapsedTime(_halvedAt) >= HalveEvery)
            {
                Halve();
            }

            _counts[IndexOf(latency)]++;
            _total++;
            _sinceQuantile++;
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <summary>The 90th percentile; null while there are too few samples.</summary>
    public TimeSpan? GetNinetieth(int samplesMin)
    {
        if (_total < samplesMin)
        {
            return null;
        }

        if (Volatile.Read(ref _sinceQuantile) >= QuantileKept && _gate.TryEnter())
        {
            Volatile.Write(ref _quantileTicks, FindNinetieth().Ticks);
            _sinceQuantile = 0;
            _gate.Exit();
        }

        return Volatile.Read(ref _quantileTicks) is > 0 and long ticks ? new TimeSpan(ticks) : null;
    }

    private static int IndexOf(TimeSpan latency)
    {
        ulong micros = (ulong)Math.Clamp(latency.TotalMicroseconds, 1, (1L << Octaves) - 1);
        int octave = BitOperations.Log2(micros);
        ulong step = octave >= StepBits ? micros >> (octave - StepBits) : micros << (StepBits - octave);
        return (octave << StepBits) | (int)(step & ((1 << StepBits) - 1));
    }

    /// <summary>The end of a bucket.</summary>
    private static TimeSpan EndOf(int index)
    {
        double start = Math.ScaleB(1, index >> StepBits);
        int step = (index & ((1 << StepBits) - 1)) + 1;
        return TimeSpan.FromMicroseconds(start + (start * step / (1 << StepBits)));
    }

    private TimeSpan FindNinetieth()
    {
        int above = _total - (int)(_total * 0.9);
        int index = _counts.Length;
        while (above > 0 && index > 0)
        {
            above -= _counts[--index];
        }

        return EndOf(index);
    }

    private void Halve()
    {
        _halvedAt = time.GetTimestamp();
        for (int i = 0; i < _counts.Length; i++)
        {
            _counts[i] /= 2;
        }

        _total = _counts.Sum();
    }
}
