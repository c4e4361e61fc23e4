using Ambry.Admin.Api;

namespace Ambry.Admin.Status;

/// <summary>
/// The image of the history file: a fine and a coarse ring of samples. A sample's time decides its slot, so no position
/// is stored, and damage or a wrong clock costs only the slots that it touches. Thread safe: <c>_gate</c> guards all.
/// </summary>
internal sealed class HistoryRings
{
    public const int StepSeconds = 5;
    public const int SizeBytes = (1 + FineSlots + CoarseSlots) * HistorySample.SizeBytes;

    private const int FineSlots = 180;
    private const int CoarseSlots = 2016;
    private const int PageBytes = 4096;

    /// <summary>A week in half hours; a plot has no room for more.</summary>
    private const int PointsMax = 336;

    public static readonly TimeSpan SpanMax = TimeSpan.FromDays(7);

    private static readonly Ring Fine = new(1, FineSlots, StepSeconds);
    private static readonly Ring Coarse = new(1 + FineSlots, CoarseSlots, 300);

    private readonly Lock _gate = new();
    private readonly byte[] _image;
    private readonly HashSet<int> _changedPages = [];

    /// <param name="stored">The file's bytes, which this object then owns; null without a file.</param>
    public HistoryRings(byte[]? stored)
    {
        _image = stored is { Length: SizeBytes } && stored.AsSpan().StartsWith(Header) ? stored : new byte[SizeBytes];
        Header.CopyTo(_image);
    }

    private static ReadOnlySpan<byte> Header => "ambry history 1\n"u8;

    public void Add(DateTimeOffset at, HistorySample sample)
    {
        lock (_gate)
        {
            foreach (Ring ring in (Ring[])[Fine, Coarse])
            {
                long start = at.ToUnixTimeSeconds() / ring.Step * ring.Step;
                Span<byte> slot = _image.AsSpan(ring.OffsetOf(start), HistorySample.SizeBytes);
                sample.Plus(HistorySample.TryRead(slot, start)).Write(slot, start);
                _changedPages.Add(ring.OffsetOf(start) / PageBytes);
            }
        }
    }

    public HistoryReport ToReport(DateTimeOffset now, TimeSpan last)
    {
        Ring ring = last.TotalSeconds <= Fine.Slots * Fine.Step ? Fine : Coarse;
        int step = ring.Step * (int)Math.Ceiling(last.TotalSeconds / ring.Step / PointsMax);
        var points = new List<HistoryPoint>();
        long first = (((now - last).ToUnixTimeSeconds() / step) + 1) * step;
        lock (_gate)
        {
            for (long start = first; start <= now.ToUnixTimeSeconds(); start += step)
            {
                HistorySample? sum = null;
                for (long part = start; part < start + step; part += ring.Step)
                {
                    sum = HistorySample.TryRead(_image.AsSpan(ring.OffsetOf(part)), part)?.Plus(sum) ?? sum;
                }

                if (sum is not null)
                {
                    points.Add(sum.ToPoint(DateTimeOffset.FromUnixTimeSeconds(start)));
                }
            }
        }

        return new HistoryReport(now - last, now, step, points);
    }

    /// <summary>Returns copies of the pages that changed since the last call, or of the whole image.</summary>
    public List<(int Offset, byte[] Bytes)> TakeChanges(bool isWhole)
    {
        lock (_gate)
        {
            List<(int, byte[])> changes = isWhole
                ? [(0, _image[..])]
                : [.. _changedPages.Select(page => page * PageBytes)
                    .Select(offset => (offset, _image[offset..Math.Min(offset + PageBytes, SizeBytes)]))];
            _changedPages.Clear();
            return changes;
        }
    }

    private sealed record Ring(int FirstSlot, int Slots, int Step)
    {
        public int OffsetOf(long start) =>
            (FirstSlot + (int)(Math.Abs(start) / Step % Slots)) * HistorySample.SizeBytes;
    }
}
