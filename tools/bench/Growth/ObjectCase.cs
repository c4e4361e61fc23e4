using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Growth;

/// <summary>One large object beside one of a tenth of its size, each in a new process.</summary>
internal sealed class ObjectCase(long sizeBytes) : IS3Case
{
    private const int Parts = 1000;
    private const int PartBytesMin = 5 * 1024 * 1024;

    /// <summary>The free space that an upload leaves.</summary>
    private const long SpareBytes = 8_000_000_000;

    public string Name => "object";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        int partBytes = (int)Math.Clamp(sizeBytes / Parts, PartBytesMin, 1 << 30);
        foreach (long bytes in (long[])[sizeBytes / 10, sizeBytes])
        {
            await MeasureAsync(context, partBytes, (int)Math.Max(1, bytes / partBytes), token);
        }
    }

    private static async Task<double> TimeAsync(Func<Task> run)
    {
        long start = TimeProvider.System.GetTimestamp();
        await run();
        return TimeProvider.System.GetElapsedTime(start).TotalSeconds;
    }

    private async Task MeasureAsync(S3Context context, int partBytes, int parts, CancellationToken token)
    {
        await using var node = await context.StartAsync(Name, token);
        long room = new DriveInfo(context.Folder).AvailableFreeSpace - SpareBytes;
        int uploaded = (int)Math.Clamp(room / partBytes, 1, parts);
        string size = $"{Figure.Show(1e-9 * parts * partBytes)} GB";
        if (uploaded < parts)
        {
            context.Report.Note(
                $"The disk has no room for {size}: {uploaded} parts are uploaded, and {parts - uploaded} are copies.");
        }

        using var watch = CancellationTokenSource.CreateLinkedTokenSource(token);
        var peak = ProcessUse.WatchPeakAsync(node.ProcessId, watch.Token);
        using var large = new LargeObject(node.Target, partBytes, token);
        await large.BeginAsync();
        double upload = await TimeAsync(() => large.UploadAsync(uploaded));
        context.Report.Add(Name, $"{size}, upload", "MB/s", [1e-6 * uploaded * partBytes / upload]);
        await large.CopyAsync(parts - uploaded);
        context.Report.Add(Name, $"{size}, complete", "ms", [1000 * await TimeAsync(large.CompleteAsync)]);
        double read = await TimeAsync(() => large.CompareAsync(parts));
        context.Report.Add(Name, $"{size}, read and compared", "MB/s", [1e-6 * parts * partBytes / read]);
        var ranges = new List<double>();
        for (int round = 0; round < 9; round++)
        {
            ranges.Add(1000 * await TimeAsync(large.ReadEndAsync));
        }

        context.Report.Add(Name, $"{size}, GET of the last 100 bytes", "ms", ranges);
        await watch.CancelAsync();
        context.Report.Add(Name, $"{size}, resident, peak", "MiB", [await peak]);
    }
}
