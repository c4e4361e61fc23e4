using System.Numerics;

namespace Ambry.Store.Compaction;

/// <summary>
/// A histogram of recent client read and write latencies, used to throttle background work. Any thread records without
/// blocking; one throttle reads. It has 64 buckets, two per power of two microseconds.
/// </summary>
public sealed class ForegroundLatency
{
    private const int Buckets = 64;
    private const double Percentile = 0.95;
    private const long BytesPerUnit = 1024 * 1024;

    private readonly int[] _counts = new int[Buckets];

    /// <summary>
    /// Records one operation. Latencies of operations above 1 MiB are scaled to 1 MiB, as in LinkedIn's Ambry, because
    /// large operations are slow even on an idle disk.
    /// </summary>
    public void Record(TimeSpan elapsed, long bytes)
    {
        long units = Math.Max(1, (bytes + BytesPerUnit - 1) / BytesPerUnit);
        Interlocked.Increment(ref _counts[BucketOf(Math.Max(0, (long)elapsed.TotalMicroseconds) / units)]);
    }

    /// <summary>Returns the 95th percentile since the last call, or zero without samples.</summary>
    public TimeSpan TakePercentile()
    {
        Span<int> counts = stackalloc int[Buckets];
        long total = 0;
        for (int i = 0; i < Buckets; i++)
        {
            counts[i] = Interlocked.Exchange(ref _counts[i], 0);
            total += counts[i];
        }

        if (total == 0)
        {
            return TimeSpan.Zero;
        }

        long below = 0;
        int bucket = -1;
        do
        {
            bucket++;
            below += counts[bucket];
        }
        while (below < total * Percentile);

        return TimeSpan.FromMicroseconds(EndOf(bucket));
    }

    private static int BucketOf(long microseconds)
    {
        if (microseconds < 2)
        {
            return (int)microseconds;
        }

        int octave = BitOperations.Log2((ulong)microseconds);
        int half = (int)(microseconds >> (octave - 1)) & 1;
        return Math.Min(Buckets - 1, (2 * octave) + half);
    }

    /// <summary>The upper bound of a bucket.</summary>
    private static long EndOf(int bucket) =>
        bucket < 2 ? bucket : (3L + (bucket & 1)) << ((bucket / 2) - 1);
}
