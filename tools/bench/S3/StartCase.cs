using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>The start time on an empty folder, and the memory use before the first request.</summary>
internal sealed class StartCase : IS3Case
{
    private const int StartsARound = 5;

    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(3);

    public string Name => "start";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        var starts = new List<double>();
        var processor = new List<double>();
        for (int number = 0; number < context.Rounds * StartsARound; number++)
        {
            await using var node = await SingleNode.StartAsync(context.Binary, context.NewFolder(Name), token);
            starts.Add(node.Start.TotalSeconds);
            processor.Add(ProcessUse.Of(node.ProcessId).Processor.TotalSeconds);
        }

        context.Report.Add(Name, "start on an empty folder", "s", starts, Target.Below(1));
        context.Report.Add(Name, "processor time of that", "s", processor);

        await using var idle = await SingleNode.StartAsync(context.Binary, context.NewFolder(Name), token);
        await Task.Delay(Rest, token);
        context.Report.Add(Name, "resident at rest", "MiB", [ProcessUse.Of(idle.ProcessId).ResidentMebibytes]);
    }
}
