using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.DiskSets;

/// <summary>
/// The space that coded objects take, and how fast an emptied folder fills again with fragments and with full copies.
/// </summary>
/// <param name="objects">The number of objects in each store.</param>
internal sealed class RefillCase(int objects) : IS3Case
{
    /// <summary>Below the largest `router.codeFrom`, so that the same objects can be replicated.</summary>
    private const int ObjectBytes = (4 << 20) - 1;

    /// <summary>The rate is taken between these shares of the content, without the start and the tail.</summary>
    private const double From = 0.1;

    private const double To = 0.9;

    private static readonly TimeSpan RefillMax = TimeSpan.FromMinutes(10);

    public string Name => "refill";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var coded = new FolderSet("coded", context.Binary, context.NewFolder("coded"));
        await using var full = new FolderSet(
            "replicated", context.Binary, context.NewFolder("replicated"), "--router-code-from", "4MiB");
        double space = await FillAsync(coded, token);
        await FillAsync(full, token);
        context.Report.Add(Name, "space of 2+2 / twice the content", "×", [space / 2], Target.Below(1.02));
        List<(double Coded, double Full)> rates = [];
        for (int round = 0; round < context.Rounds; round++)
        {
            rates.Add((await RefillAsync(coded, token), await RefillAsync(full, token)));
        }

        context.Report.Add(Name, "refill with fragments", "MiB/s", rates.Select(rate => rate.Coded));
        context.Report.Add(Name, "refill with full copies", "MiB/s", rates.Select(rate => rate.Full));
        context.Report.Add(
            Name, "fragments / full copies", "×", rates.Select(rate => rate.Coded / rate.Full), Target.Above(0.5));
    }

    private double Mebibytes => (double)objects * ObjectBytes / (1 << 20);

    /// <summary>Returns the growth of the folders for each byte of content.</summary>
    private async Task<double> FillAsync(FolderSet store, CancellationToken token)
    {
        await store.CreateAsync(token);
        double before = store.Mebibytes;
        var paths = Enumerable.Range(0, objects).Select(number => Names.Of("large", number));
        await Filling.PutAsync(store.Target, paths, S3Loads.Content(ObjectBytes), token, connections: 4);
        await Tools.SyncAsync(token);
        return (store.Mebibytes - before) / Mebibytes;
    }

    /// <summary>Returns MiB per second. It watches the bytes that the server writes, because space is reserved ahead.
    /// </summary>
    private static async Task<double> RefillAsync(FolderSet store, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(RefillMax);
        await store.DisposeAsync();
        double held = FolderSet.MebibytesOf(store.FolderOf(FolderSet.Count));
        Directory.Delete(store.FolderOf(FolderSet.Count), recursive: true);
        Directory.CreateDirectory(store.FolderOf(FolderSet.Count));
        Task started = store.RestartAsync(token);
        long begun = await WaitForAsync(From);
        TimeSpan took = TimeProvider.System.GetElapsedTime(begun, await WaitForAsync(To));
        await started;
        return (To - From) * held / took.TotalSeconds;

        async Task<long> WaitForAsync(double part)
        {
            while (await WrittenMebibytesAsync(store.Subject.ProcessId, limit.Token) < part * held)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(20), limit.Token);
            }

            return TimeProvider.System.GetTimestamp();
        }
    }

    private static async Task<double> WrittenMebibytesAsync(int process, CancellationToken token)
    {
        const string Field = "wchar: ";
        string[] lines = await File.ReadAllLinesAsync($"/proc/{process}/io", token);
        return double.Parse(lines.Single(line => line.StartsWith(Field, StringComparison.Ordinal))[Field.Length..])
            / (1 << 20);
    }
}
