using System.Diagnostics;
using Ambry.Bench.Engine;

namespace Ambry.Bench.MetadataStore;

/// <summary>
/// The cost of a metadata store after 64 writers committed many keys in scattered order: memory during and after the
/// load, disk space, and open time after a clean shutdown and after SIGKILL under load. Each open runs in a new
/// process, so it includes JIT time like a real node start.
/// </summary>
internal sealed class StartupCase : IMetadataCase
{
    private const double Million = 1e6;
    private const double Mebi = 1 << 20;

    public string Name => "startup";

    public async Task RunAsync(MetadataContext context, CancellationToken token)
    {
        string made = context.NewFolder(Name);
        string keys = $"{context.Keys:N0} names";
        using (var child = Fill(context, made))
        {
            string[] reply = await child.ReceiveAsync(MetadataChildCommand.Filled, token);
            context.Report.Add(Name, $"{keys} committed by 64 writers", "/s", [Child.Number(reply[0])]);
            double peak = Child.Number(reply[1]) / Mebi;
            context.Report.Add(Name, $"{keys}, resident while loading, peak", "MiB", [peak], Target.Below(400));
            context.Report.Add(
                Name, $"{keys}, managed memory after a full collection", "MiB", [Child.Number(reply[2]) / Mebi]);
            await child.KillAsync(token);
        }

        await MeasureAsync(context, made, $"{keys}, kill -9 under load", Target.Below(5), token);
        using (var child = MetadataChildCommand.Start("open", made, context.Shards, 0))
        {
            await child.ReceiveAsync(MetadataChildCommand.Opened, token);
            await child.EndAsync(token);
        }

        await MeasureAsync(context, made, $"{keys}, clean", Target.Below(1), token);
        context.Report.Add(
            Name, $"{keys}, on disk a name", "B", [SingleMember.ShardBytes(made) / (double)context.Keys]);
        Directory.Delete(made, recursive: true);
    }

    private static Child Fill(MetadataContext context, string folder) =>
        MetadataChildCommand.Start("fill", folder, context.Shards, context.Keys);

    private async Task MeasureAsync(
        MetadataContext context, string made, string what, Target target, CancellationToken token)
    {
        List<double> seconds = [], processor = [], heap = [], entries = [];
        for (int round = 0; round < context.Rounds; round++)
        {
            // Opening performs crash recovery, so each measurement needs its own copy.
            string copy = Path.Combine(context.Folder, "copy");
            using (var cp = Process.Start("cp", ["-r", made, copy]))
            {
                await cp.WaitForExitAsync(token);
            }

            await Tools.SyncAsync(token);
            using var child = MetadataChildCommand.Start("open", copy, context.Shards, 0);
            string[] reply = await child.ReceiveAsync(MetadataChildCommand.Opened, token);
            await child.EndAsync(token);
            Directory.Delete(copy, recursive: true);
            seconds.Add(Child.Number(reply[0]) / Million);
            entries.Add(Child.Number(reply[1]));
            heap.Add(Child.Number(reply[2]) / Mebi);
            processor.Add(Child.Number(reply[3]) / Million);
        }

        context.Report.Add(Name, $"{what}: opening", "s", seconds, target);
        context.Report.Add(Name, $"{what}: opening, processor time of the whole process", "s", processor);
        context.Report.Add(Name, $"{what}: changes replayed", "", entries);
        context.Report.Add(Name, $"{what}: managed memory just opened", "MiB", heap);
    }
}
