using System.CommandLine;
using System.Text;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>`ambryctl cluster show`: prints the map and, for a running cluster, each node's status.</summary>
internal static class ShowCommand
{
    private static readonly Option<bool> Json = new("--json")
    {
        Description = "The map itself, as a file that --map reads.",
    };

    private static readonly Option<bool> Status = new("--status")
    {
        Description = "Of a running cluster, only the nodes' status: one JSON object a node and line.",
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "show",
            "Show nodes, disks, partitions and where their replicas are. Without --map, also their state; "
            + $"--admin then defaults to {AdminTarget.DefaultAddress}. Exit 1 when a node does not answer.")
        {
            ClusterOptions.Map, ClusterOptions.Admin, ClusterOptions.Token, Json, Status,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        var faults = new Faults();
        using IMapSource source = (parsed.GetValue(ClusterOptions.Map) ?? parsed.GetValue(ClusterOptions.Admin)) is null
            ? ClusterOptions.Cluster(AdminTarget.DefaultAddress, parsed, io, faults)
            : ClusterOptions.Source(parsed, io, faults);
        bool isStatus = parsed.GetValue(Status);
        if (isStatus && (source.Nodes is null || parsed.GetValue(Json)))
        {
            faults.Add("--status goes with --admin, and not with --json.");
        }

        faults.ThrowIfAny();
        ClusterLayout layout = await source.ReadAsync(token);
        if (parsed.GetValue(Json))
        {
            io.Output.WriteLine(Encoding.UTF8.GetString(layout.ToJson()));
            return 0;
        }

        if (!isStatus)
        {
            await ShowText.PrintMapAsync(io.Output, layout);
            await EditText.PrintWarningsAsync(layout, io.Error);
        }

        return source.Nodes is null ? 0 : await PrintLiveAsync(io, source.Nodes, layout, isStatus, token);
    }

    private static async Task<int> PrintLiveAsync(
        ControlStreams io, ClusterNodes nodes, ClusterLayout layout, bool isStatus, CancellationToken token)
    {
        DataNodeId[] all = [.. layout.HardwareLayout.Datacenters
            .SelectMany(d => d.DataNodes).Select(ClusterNodes.IdOf)];
        IReadOnlyDictionary<DataNodeId, NodeAnswer> answers = await nodes.AskAsync(all, layout, token);
        if (isStatus)
        {
            foreach (DataNodeId node in all)
            {
                io.Output.WriteLine(answers[node].Status is { } status
                    ? Encoding.UTF8.GetString(status.ToJsonLine())
                    : Formats.ToJson(new { Node = node.ToString(), answers[node].Fault }));
            }
        }
        else
        {
            await ShowText.PrintLiveAsync(io.Output, layout, answers);
        }

        return answers.Values.All(answer => answer.Status is not null) ? 0 : ControlLine.Failed;
    }
}
