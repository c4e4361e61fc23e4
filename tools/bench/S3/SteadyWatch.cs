using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>
/// Samples a loaded process about a hundred times and repeatedly triggers compaction. Read the results after it stops.
/// </summary>
internal sealed class SteadyWatch(SingleNode node, string folder, TimeSpan length)
{
    public const int Quarters = 4;

    private const int Looks = 120;
    private const int LooksALine = 10;
    private const int Compactions = 12;

    private static readonly TimeSpan LookEveryMin = TimeSpan.FromMilliseconds(250);

    private readonly List<Look> _looks = [];

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var admin = new NodeAdmin(node.Admin);
        try
        {
            await await Task.WhenAny(LookAsync(admin, stop), CompactAsync(admin, stop));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            Console.Error.WriteLine("  " + _looks[^1]);
        }
    }

    /// <summary>A counter's increase from the first sample to the last.</summary>
    public double Count(Func<NodeCounters, double> of) => of(_looks[^1].Counters) - of(_looks[0].Counters);

    /// <summary>The median resident memory in a quarter, 0 to 3, in MiB.</summary>
    public double Resident(int quarter) => Median(quarter, look => look.Resident);

    /// <summary>The median disk usage in a quarter, in MiB.</summary>
    public double Disk(int quarter) => Median(quarter, look => look.Disk);

    /// <summary>The mean server time per request in a quarter, in seconds.</summary>
    public double MeanTime(int quarter)
    {
        var first = _looks[Math.Max(0, (_looks.Count * quarter / Quarters) - 1)].Counters;
        var last = Of(quarter)[^1].Counters;
        return (last.RequestSeconds - first.RequestSeconds) / Math.Max(1, last.Requests - first.Requests);
    }

    private double Median(int quarter, Func<Look, double> of) =>
        new Figure("", "", "", [.. Of(quarter).Select(of)], null).Median;

    private List<Look> Of(int quarter)
    {
        int first = _looks.Count * quarter / Quarters;
        int end = _looks.Count * (quarter + 1) / Quarters;
        return _looks[first..Math.Max(end, first + 1)];
    }

    private async Task LookAsync(NodeAdmin admin, CancellationToken stop)
    {
        long start = TimeProvider.System.GetTimestamp();
        var every = length / Looks > LookEveryMin ? length / Looks : LookEveryMin;
        while (true)
        {
            var use = ProcessUse.Of(node.ProcessId);
            double disk = await DiskUse.MebibytesAsync(folder, stop);
            var counters = await admin.ReadAsync(stop);
            var look = new Look(TimeProvider.System.GetElapsedTime(start), use.ResidentMebibytes, disk, counters);
            if (_looks.Count % LooksALine == 0)
            {
                Console.Error.WriteLine("  " + look);
            }

            _looks.Add(look);
            await Task.Delay(every, stop);
        }
    }

    private async Task CompactAsync(NodeAdmin admin, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(length / Compactions, stop);
            await admin.TryCompactAsync(stop);
        }
    }

    /// <param name="Resident">In MiB, like the disk usage.</param>
    private sealed record Look(TimeSpan At, double Resident, double Disk, NodeCounters Counters)
    {
        public override string ToString() =>
            $"{At.TotalSeconds:F0} s: {Counters.Requests:N0} requests, {Resident:N0} MiB resident, {Disk:N0} MiB on "
            + $"disk, {Counters.Compactions:N0} compactions, {Counters.Flushes:N0} flushes";
    }
}
