using System.Globalization;

namespace Ambry.Bench.Engine;

/// <summary>Describes the machine on which the figures were measured.</summary>
internal static class Machine
{
    private const int IdleWaitSeconds = 60;
    private const double IdleCoresMax = 0.2;

    public static string Describe(string folder)
    {
        var drive = new DriveInfo(folder);
        string memory = (GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / (double)(1L << 30))
            .ToString("F0", CultureInfo.InvariantCulture);
        string warning = drive.DriveFormat == "tmpfs" ? " That is memory, not a disk: choose another --dir." : "";
        return $"Machine: {Environment.ProcessorCount} cores{Processor()}, {memory} GiB, {Environment.OSVersion}, .NET "
            + $"{Environment.Version}; {folder} on {drive.DriveFormat}.{warning} Load average at the start: {Load()}.";
    }

    /// <summary>Waits for a second in which the cores are nearly idle, and notes it if none comes.</summary>
    /// <remarks>The load average cannot tell that, because it still counts the run before this one.</remarks>
    public static async Task WaitUntilIdleAsync(Report report, CancellationToken token)
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        double busyCores = 0;
        for (int second = 0; second < IdleWaitSeconds; second++)
        {
            var before = ReadTicks();
            await Task.Delay(TimeSpan.FromSeconds(1), token);
            var after = ReadTicks();
            busyCores = after.Cores * (after.Busy - before.Busy) / (after.All - before.All);
            if (busyCores <= IdleCoresMax)
            {
                return;
            }
        }

        report.Note(string.Create(
            CultureInfo.InvariantCulture, $"Other work kept {busyCores:F1} cores busy, so the figures are not valid."));
    }

    public static string Load() =>
        File.Exists("/proc/loadavg") ? string.Join(' ', File.ReadAllText("/proc/loadavg").Split(' ')[..3]) : "unknown";

    private static string Processor()
    {
        string[] lines = ReadLines("/proc/cpuinfo", "model name");
        return lines is [var first, ..] ? $" ({first.Split(':', 2)[1].Trim()})" : "";
    }

    private static string[] ReadLines(string path, string start) => File.Exists(path)
        ? [.. File.ReadLines(path).Where(line => line.StartsWith(start, StringComparison.Ordinal))]
        : [];

    /// <summary>proc_stat(5) has the columns: user, nice, system, idle, iowait, irq, softirq, steal.</summary>
    private static (int Cores, double Busy, double All) ReadTicks()
    {
        string[] lines = ReadLines("/proc/stat", "cpu");
        double[] ticks =
        [
            .. lines[0].Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..9]
                .Select(word => double.Parse(word, CultureInfo.InvariantCulture)),
        ];
        return (lines.Length - 1, ticks.Sum() - ticks[3] - ticks[4], ticks.Sum());
    }
}
