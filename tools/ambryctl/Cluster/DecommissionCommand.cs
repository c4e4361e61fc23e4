using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>
/// `ambryctl cluster decommission`: moves every replica of a node elsewhere and takes the node out of the map. May be
/// interrupted and run again.
/// </summary>
internal static class DecommissionCommand
{
    private static readonly Argument<string> Name = new("NODE")
    {
        Description = "HOST:PORT of a data node, as the map has it. In a disk set also a machine.",
    };

    private static readonly Option<bool> Plan = new("--plan")
    {
        Description = "Change nothing. Show the bytes to move and the outcome, or with an own map each move.",
    };

    private static readonly Option<bool> Gone = new("--gone")
    {
        Description = "The node is lost for good: do not wait for what only it may have.",
    };

    private static readonly Option<bool> Keep = new("--keep")
    {
        Description = "Leave the node in the map, without replicas.",
    };

    private static readonly Option<bool> Cancel = new("--cancel")
    {
        Description = "Keep a disk or machine of a disk set that is being retired or replaced.",
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "decommission",
            "Retire a disk, a machine or a node: move all its data to the others, and take it out of the map. The "
            + "command shows the progress, and may be interrupted and run again. In a disk set and a cluster from "
            + "URLs, a disk that does not answer counts as lost. In a cluster with its own map, a node with a metadata "
            + "replica is refused until another has taken its place there.")
        {
            Name, ClusterOptions.Map, ClusterOptions.Admin, ClusterOptions.Token, Plan, Gone, Keep, Cancel,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        var faults = new Faults();
        string name = parsed.GetValue(Name)!;
        using IMapSource source = ClusterOptions.Source(parsed, io, faults);
        bool isPlan = parsed.GetValue(Plan);
        if (source.Nodes is null && !isPlan)
        {
            faults.Add("a decommission needs a running cluster: --admin, or --plan with a file.");
        }

        faults.ThrowIfAny();
        ClusterLayout layout = await source.ReadAsync(token);
        if (layout.HardwareLayout.DiskSet is not null)
        {
            return source.Nodes is null || parsed.GetValue(Keep)
                ? throw new UsageException("the servers of a disk set plan this: give --admin, and no --keep.")
                : await RetireAsync(parsed, io, new RetireRequest(name, isPlan), token);
        }

        if (parsed.GetValue(Cancel))
        {
            throw new UsageException("--cancel is for a disk set. With an own map, use `cluster cancel-moves`.");
        }

        DataNodeId node = ClusterArguments.Node(name, "NODE", faults) ?? default;
        faults.ThrowIfAny();

        if (isPlan)
        {
            MovePlan plan = MovePlanner.Decommission(layout, node);
            bool isPossible = await MoveText.PrintAsync(io, layout, plan);
            bool mayGo = source.Nodes is null || await MayGoAsync(io, source.Nodes, layout, node, token);
            return isPossible && mayGo ? 0 : ControlLine.Failed;
        }

        // Check first that the removal can finish. Skip that for a lost node: re-replicating is urgent.
        bool isAsked = !parsed.GetValue(Gone) && !parsed.GetValue(Keep);
        if (isAsked && !await MayGoAsync(io, source.Nodes!, layout, node, token))
        {
            return ControlLine.Failed;
        }

        var run = new MoveRun(io, source.Nodes!) { Gone = parsed.GetValue(Gone) ? node : null };
        bool isEmpty = (run.Gone is null || await GiveUpAsync(io, source.Nodes!, run, node, token))
            && await EmptyAsync(io, source.Nodes!, run, node, token);
        return isEmpty && (parsed.GetValue(Keep) || await RemoveAsync(io, source.Nodes!, run, node, token))
            ? 0
            : ControlLine.Failed;
    }

    private static async Task<int> RetireAsync(
        ParseResult parsed, ControlStreams io, RetireRequest request, CancellationToken token)
    {
        using AdminTarget target = AdminTarget.Of(parsed.GetValue(ClusterOptions.Admin)!, parsed, io);
        if (parsed.GetValue(Gone))
        {
            io.Error.WriteLine("ambryctl: --gone has no effect in a disk set. To give up a disk that still "
                + "answers, unmount it, then retire it.");
        }

        bool isCancel = parsed.GetValue(Cancel);
        var operation = isCancel ? LayoutApi.CancelRetirement : LayoutApi.Retire;
        LayoutEdit edit = await LayoutVerbs.ForecastAndSendAsync(io, request.DryRun, async isDryRun =>
            (await target.CallAsync(operation, request with { DryRun = isDryRun }, token)).Value);
        await LayoutVerbs.PrintLostAsync(io, edit);
        await LayoutVerbs.PrintAsync(io, edit, request.DryRun);
        if (request.DryRun || isCancel)
        {
            return 0;
        }

        int code = await LayoutVerbs.WatchDepartureAsync(io, target, request.Name, token);
        io.Result.Set("mayBeStopped", code == 0);
        return code;
    }

    /// <summary>Rejects a node that the metadata store needs.</summary>
    private static async Task<bool> MayGoAsync(
        ControlStreams io, ClusterNodes nodes, ClusterLayout layout, DataNodeId node, CancellationToken token)
    {
        MetadataMembership hold = await MetadataHolds.FindAsync(nodes, layout, node, token);
        if (hold is MetadataMembership.None or MetadataMembership.Unknown)
        {
            return true;
        }

        io.Error.WriteLine(
            $"ambryctl: {MetadataHolds.NextStep(node, hold)}, and decommission it again. Nothing was changed.");
        return false;
    }

    /// <summary>
    /// Marks a node as out of use in the map; until then new replicas wait for data that only it may have. First checks
    /// that all its replicas can be placed, so that a rejected request changes nothing.
    /// </summary>
    private static async Task<bool> GiveUpAsync(
        ControlStreams io, ClusterNodes nodes, MoveRun run, DataNodeId node, CancellationToken token)
    {
        while (true)
        {
            ClusterLayout layout = await nodes.ReadAsync(token);
            DataNodeLayout? known = layout.HardwareLayout.Datacenters.SelectMany(center => center.DataNodes)
                .FirstOrDefault(one => ClusterNodes.IdOf(one) == node);
            if (known is not { HardwareState: HardwareState.Available })
            {
                return true;
            }

            ClusterLayoutResult without = ClusterPlanner.SetHardwareState(
                layout, node, mountPath: null, HardwareState.Unavailable);
            if (MovePlanner.Decommission(without.Layout ?? layout, node).Faults is { Count: > 0 } faults)
            {
                io.Error.WriteLine($"ambryctl: {Faults.Text(faults)}");
                return false;
            }

            if (!await run.ApplyAsync(layout, without, token))
            {
                return false;
            }
        }
    }

    /// <summary>Repeats until the node is empty: new partitions may have been placed there meanwhile.</summary>
    private static async Task<bool> EmptyAsync(
        ControlStreams io, ClusterNodes nodes, MoveRun run, DataNodeId node, CancellationToken token)
    {
        while (true)
        {
            ClusterLayout layout = await nodes.ReadAsync(token);
            MovePlan plan = MovePlanner.Decommission(layout, node);
            if (plan.Faults.Count > 0)
            {
                io.Error.WriteLine($"ambryctl: {Faults.Text(plan.Faults)}");
                return false;
            }

            bool isBegun = ReplicaMoves.InProgress(layout).Any(move => move.From == node);
            if (plan.Moves.Count == 0 && !isBegun)
            {
                return true;
            }

            if (plan.Moves.Count > 0)
            {
                await MoveText.PrintAsync(io, layout, plan);
                if (!await run.ApplyAsync(layout, ReplicaMoves.Begin(layout, plan.Moves), token))
                {
                    return false;
                }
            }

            if (!await run.FinishAsync(move => move.From == node, token))
            {
                return false;
            }
        }
    }

    /// <summary>
    /// Removes the node once it has released all replicas; until then it may still have folders to delete.
    /// </summary>
    private static async Task<bool> RemoveAsync(
        ControlStreams io, ClusterNodes nodes, MoveRun run, DataNodeId node, CancellationToken token)
    {
        while (true)
        {
            ClusterLayout layout = await nodes.ReadAsync(token);
            if (layout.HardwareLayout.Datacenters.All(d => d.DataNodes.All(n => ClusterNodes.IdOf(n) != node)))
            {
                MetadataMembership hold = await MetadataHolds.FindAsync(nodes, layout, node, token);
                string? next = MetadataHolds.NextStep(node, hold);
                io.Result.Set("mayBeStopped", next is null);
                io.Output.WriteLine(next is not null
                    ? $"{node} is out of the map, but {next}"
                    : $"{node} is out of the map and may be stopped");
                return true;
            }

            NodeAnswer? answer = run.Gone is null ? (await nodes.AskAsync([node], layout, token))[node] : null;
            if (answer is null || answer.Status is { Replicas.Count: 0 })
            {
                if (!await run.ApplyAsync(layout, ClusterPlanner.RemoveNode(layout, node), token))
                {
                    return false;
                }
            }
            else
            {
                await run.ReportAsync(answer.Status is { } status
                    ? $"{node} is still dropping {Formats.Count(status.Replicas.Count, "replica")}"
                    : $"{node} does not report that it has dropped its replicas ({answer.Fault}); --gone does not ask");
                await run.PauseAsync(token);
            }
        }
    }
}
