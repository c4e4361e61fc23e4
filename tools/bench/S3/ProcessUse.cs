using System.Globalization;

namespace Ambry.Bench.S3;

/// <summary>The resource usage of a process and its children so far, from /proc.</summary>
internal readonly record struct ProcessUse(TimeSpan Processor, double ResidentMebibytes)
{
    // /proc always reports times in hundredths of a second.
    private const int TicksPerSecond = 100;
    private const double PagesPerMebibyte = 256;

    // Field indexes after the process name, which is the second field and may contain spaces.
    private const int UserTicks = 11;
    private const int SystemTicks = 12;
    private const int ResidentPages = 21;

    public static ProcessUse Of(int process)
    {
        var sum = Read(process);
        foreach (string child in File.ReadAllText($"/proc/{process}/task/{process}/children")
            .Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var use = Read(int.Parse(child, CultureInfo.InvariantCulture));
            sum = new ProcessUse(sum.Processor + use.Processor, sum.ResidentMebibytes + use.ResidentMebibytes);
        }

        return sum;
    }

    /// <summary>Samples the resident memory until cancelled, and returns its peak in MiB.</summary>
    public static async Task<double> WatchPeakAsync(int process, CancellationToken token)
    {
        double peak = Of(process).ResidentMebibytes;
        while (!token.IsCancellationRequested)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            peak = Math.Max(peak, Of(process).ResidentMebibytes);
        }

        return peak;
    }

    /// <summary>What the process has sent towards its disks.</summary>
    public static long WrittenBytesOf(int process) => IoOf(process, "write_bytes:");

    /// <summary>What the process has passed to its write calls, whatever the kernel makes of it.</summary>
    public static long PassedBytesOf(int process) => IoOf(process, "wchar:");

    private static long IoOf(int process, string field) => (long)Number(File.ReadLines($"/proc/{process}/io")
        .First(line => line.StartsWith(field, StringComparison.Ordinal)).Split(' ')[1]);

    private static ProcessUse Read(int process)
    {
        string text = File.ReadAllText($"/proc/{process}/stat");
        string[] fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
        double ticks = Number(fields[UserTicks]) + Number(fields[SystemTicks]);
        return new ProcessUse(
            TimeSpan.FromSeconds(ticks / TicksPerSecond), Number(fields[ResidentPages]) / PagesPerMebibyte);
    }

    private static double Number(string field) => double.Parse(field, CultureInfo.InvariantCulture);
}
