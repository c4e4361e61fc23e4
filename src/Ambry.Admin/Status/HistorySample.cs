using System.Buffers.Binary;
using Ambry.Admin.Api;
using Ambry.Admin.Metrics;
using Ambry.Protocol;

namespace Ambry.Admin.Status;

/// <summary>
/// The counts of a span of time, and the capacity at its end. It keeps the histogram of the durations, so that the
/// percentiles of merged samples are right. Immutable; layout: docs/formats.md, "History".
/// </summary>
internal sealed record HistorySample
{
    public const int SizeBytes = 128;

    /// <summary>Part of the format, like the bounds in <see cref="MetricSeries.Bounds"/>.</summary>
    public const int BucketCount = 16;

    private const int BucketsOffset = 60;
    private const int ChecksumOffset = 124;

    public static readonly HistorySample Empty = new();

    public long Milliseconds { get; init; }

    public long ClientErrors { get; init; }

    public long ServerErrors { get; init; }

    public long WrittenBytes { get; init; }

    public long ReadBytes { get; init; }

    public StoreCapacity? Capacity { get; init; }

    public long[] Durations { get; init; } = new long[BucketCount];

    /// <summary>Returns null if the slot is damaged, or holds another time.</summary>
    public static HistorySample? TryRead(ReadOnlySpan<byte> slot, long start)
    {
        if (Wide(slot, 0) != start || Narrow(slot, ChecksumOffset) != Crc32C.Compute(slot[..ChecksumOffset]))
        {
            return null;
        }

        var durations = new long[BucketCount];
        for (int i = 0; i < BucketCount; i++)
        {
            durations[i] = Narrow(slot, BucketsOffset + (4 * i));
        }

        return new HistorySample
        {
            WrittenBytes = Wide(slot, 8),
            ReadBytes = Wide(slot, 16),
            Capacity = Wide(slot, 24) == 0 ? null : new StoreCapacity(Wide(slot, 24), Wide(slot, 32), Wide(slot, 40)),
            Milliseconds = Narrow(slot, 48),
            ClientErrors = Narrow(slot, 52),
            ServerErrors = Narrow(slot, 56),
            Durations = durations,
        };
    }

    public void Write(Span<byte> slot, long start)
    {
        (long total, long used, long stored) = Capacity ?? new StoreCapacity(0, 0, 0);
        int offset = 0;
        foreach (long value in (long[])[start, WrittenBytes, ReadBytes, total, used, stored])
        {
            BinaryPrimitives.WriteInt64LittleEndian(slot[offset..], value);
            offset += 8;
        }

        foreach (long value in (long[])[Milliseconds, ClientErrors, ServerErrors, .. Durations])
        {
            BinaryPrimitives.WriteUInt32LittleEndian(slot[offset..], uint.CreateSaturating(value));
            offset += 4;
        }

        BinaryPrimitives.WriteUInt32LittleEndian(slot[ChecksumOffset..], Crc32C.Compute(slot[..ChecksumOffset]));
    }

    /// <summary>Adds the counts of an earlier sample.</summary>
    public HistorySample Plus(HistorySample? earlier) => earlier is null ? this : Combine(earlier, 1);

    public HistorySample Minus(HistorySample earlier) => Combine(earlier, -1);

    public HistoryPoint ToPoint(DateTimeOffset at) => new(
        at,
        Milliseconds / 1000.0,
        Durations.Sum(),
        ClientErrors,
        ServerErrors,
        WrittenBytes,
        ReadBytes,
        QuantileOf(0.5),
        QuantileOf(0.99),
        Capacity);

    private static long Wide(ReadOnlySpan<byte> slot, int at) => BinaryPrimitives.ReadInt64LittleEndian(slot[at..]);

    private static uint Narrow(ReadOnlySpan<byte> slot, int at) => BinaryPrimitives.ReadUInt32LittleEndian(slot[at..]);

    private HistorySample Combine(HistorySample earlier, int sign) => new()
    {
        Milliseconds = Milliseconds + (sign * earlier.Milliseconds),
        ClientErrors = ClientErrors + (sign * earlier.ClientErrors),
        ServerErrors = ServerErrors + (sign * earlier.ServerErrors),
        WrittenBytes = WrittenBytes + (sign * earlier.WrittenBytes),
        ReadBytes = ReadBytes + (sign * earlier.ReadBytes),
        Capacity = Capacity ?? earlier.Capacity,
        Durations = [.. Durations.Zip(earlier.Durations, (own, other) => own + (sign * other))],
    };

    /// <summary>Interpolates within a bucket, as Prometheus does.</summary>
    private double? QuantileOf(double share)
    {
        double[] bounds = MetricSeries.Bounds;
        double rank = share * Durations.Sum();
        if (rank == 0)
        {
            return null;
        }

        for (int i = 0; i < bounds.Length; i++)
        {
            if (rank <= Durations[i])
            {
                double lower = i == 0 ? 0 : bounds[i - 1];
                return Math.Round(lower + ((bounds[i] - lower) * rank / Durations[i]), 6);
            }

            rank -= Durations[i];
        }

        return bounds[^1];
    }
}
