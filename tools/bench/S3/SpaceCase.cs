using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>
/// Puts, lists, overwrites and deletes a million small objects. Then compacts until no garbage is left and checks that
/// the space is reclaimed.
/// </summary>
internal sealed class SpaceCase : IS3Case
{
    private const string Folder = "space";
    private const int BodyBytes = 4 << 10;

    /// <summary>The target time for reclaiming: a user with a full disk is waiting for the space.</summary>
    private const double BackSeconds = 600;

    /// <summary>After this time the space counts as not reclaimed.</summary>
    private static readonly TimeSpan BackMax = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(2);

    public string Name => "space";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        string folder = context.NewFolder(Name);
        await using var node =
            await SingleNode.StartAsync(context.Binary, folder, token, "--deleted-retention", "0s");
        await Buckets.CreateAsync(node.Target, S3Context.Bucket, token);
        double least = await ReportDiskAsync(context, folder, "empty", token);

        byte[] content = S3Loads.Content(BodyBytes);
        string[] paths = [.. Enumerable.Range(0, context.Keys).Select(number => Names.Of(Folder, number))];
        await TimeAsync(context, "put", () => Filling.PutAsync(node.Target, paths, content, token));
        await ReportDiskAsync(context, folder, "put", token);
        await TimeAsync(context, "listed", () => ListAsync(node.Target, context.Keys, token));
        await TimeAsync(context, "overwritten", () => Filling.PutAsync(node.Target, paths, content, token));
        await ReportDiskAsync(context, folder, "overwritten", token);
        await TimeAsync(context, "deleted", () => Filling.DeleteAsync(node.Target, paths, token));
        await ListAsync(node.Target, 0, token);
        double most = await ReportDiskAsync(context, folder, "deleted", token);

        var back = await GiveBackAsync(node, folder, most, token);
        double left = await ReportDiskAsync(context, folder, "compacted", token);
        context.Report.Add(Name, "space back after", "s", [back.TotalSeconds], Target.Below(BackSeconds));
        double kept = (left - least) / Math.Max(1, most - least);
        context.Report.Add(Name, "share that did not come back", "×", [kept], Target.Below(0.1));
    }

    private static async Task ListAsync(S3Target target, int keys, CancellationToken token)
    {
        int count = await Listing.CountAsync(target, S3Context.Bucket, token);
        if (count != keys)
        {
            throw new InvalidOperationException($"The bucket has {keys} objects and lists {count}.");
        }
    }

    /// <summary>
    /// Compacts until a round that started at the current disk usage frees nothing. Returns the time until usage
    /// stopped falling.
    /// </summary>
    private static async Task<TimeSpan> GiveBackAsync(
        SingleNode node, string folder, double before, CancellationToken token)
    {
        using var admin = new NodeAdmin(node.Admin);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(BackMax);
        long start = TimeProvider.System.GetTimestamp();
        var fell = TimeSpan.Zero;
        try
        {
            while (true)
            {
                double atStart = before;
                var round = admin.TryCompactAsync(limit.Token);
                do
                {
                    await Task.Delay(LookEvery, limit.Token);
                    double now = await DiskUse.MebibytesAsync(folder, limit.Token);
                    var elapsed = TimeProvider.System.GetElapsedTime(start);
                    if (now < before - 1)
                    {
                        Console.Error.WriteLine($"  {elapsed.TotalSeconds:F0} s: {now:N0} MiB");
                        (before, fell) = (now, elapsed);
                    }
                }
                while (!round.IsCompleted);

                if (await round == 0 && atStart - before < 1)
                {
                    return fell;
                }
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return BackMax;
        }
    }

    private async Task TimeAsync(S3Context context, string what, Func<Task> run)
    {
        long start = TimeProvider.System.GetTimestamp();
        await run();
        double rate = context.Keys / TimeProvider.System.GetElapsedTime(start).TotalSeconds;
        context.Report.Add(Name, $"{context.Keys:N0} objects of 4 KiB {what}", "/s", [rate]);
    }

    private async Task<double> ReportDiskAsync(
        S3Context context, string folder, string after, CancellationToken token)
    {
        double use = await DiskUse.MebibytesAsync(folder, token);
        context.Report.Add(Name, $"disk, {after}", "MiB", [use]);
        return use;
    }
}
