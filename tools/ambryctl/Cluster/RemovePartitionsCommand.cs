using System.CommandLine;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>
/// `ambryctl cluster remove-partitions`: removes empty partitions from the map. It first closes them to new blobs,
/// waits for in-flight puts and checks again; if a blob has arrived, the previous state is kept.
/// </summary>
internal static class RemovePartitionsCommand
{
    /// <summary>How long a gateway may still send puts that it began before a partition was closed.</summary>
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan PollPause = TimeSpan.FromSeconds(1);
    private const int Polls = 30;

    private static readonly Argument<uint[]> Partitions = new("PARTITION")
    {
        Description = "The id of a partition; one or more.",
        Arity = ArgumentArity.OneOrMore,
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "remove-partitions",
            "Take partitions that hold no blobs out of the map, as those that were added by mistake.")
        {
            Partitions, ClusterOptions.Admin, ClusterOptions.Token, ClusterOptions.DryRun,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        var faults = new Faults();
        if (parsed.GetValue(ClusterOptions.Admin) is not { } admin)
        {
            throw new UsageException("only a running cluster knows what its partitions hold: give --admin HOST:PORT.");
        }

        using ClusterNodes nodes = ClusterOptions.Cluster(admin, parsed, io, faults);
        faults.ThrowIfAny();
        PartitionId[] ids = [.. parsed.GetValue(Partitions)!.Distinct().Select(id => new PartitionId(id))];
        ClusterLayout layout = await nodes.ReadAsync(token);
        ClusterLayoutResult removed = ClusterPlanner.RemovePartitions(layout, ids);
        if (removed.Layout is null || parsed.GetValue(ClusterOptions.DryRun))
        {
            return await EditCommand.ApplyAsync(io, nodes, layout, removed, isDryRun: true, token)
                ? 0
                : ControlLine.Failed;
        }

        var removal = new Removal(io, nodes, ids);
        return await removal.AreEmptyAsync(layout, token) && await removal.RunAsync(layout, token)
            ? 0
            : ControlLine.Failed;
    }

    /// <summary>One run. Not thread safe.</summary>
    private sealed class Removal(ControlStreams io, ClusterNodes nodes, PartitionId[] ids)
    {
        public async Task<bool> RunAsync(ClusterLayout layout, CancellationToken token)
        {
            PartitionId[] open = [.. layout.PartitionLayout.Partitions
                .Where(p => ids.Contains(new PartitionId(p.Id)) && p.PartitionState == PartitionState.ReadWrite)
                .Select(p => new PartitionId(p.Id))];
            if (open.Length > 0 && !await SetStateAsync(layout, open, PartitionState.ReadOnly, token))
            {
                return false;
            }

            layout = await nodes.ReadAsync(token);
            if (!await IsFollowedAsync(layout, token) || !await AreEmptyAsync(layout, token))
            {
                await SetStateAsync(await nodes.ReadAsync(token), open, PartitionState.ReadWrite, token);
                return false;
            }

            return await EditCommand.ApplyAsync(
                io, nodes, layout, ClusterPlanner.RemovePartitions(layout, ids), isDryRun: false, token);
        }

        /// <summary>
        /// Returns false and prints a line for each partition that is not empty or cannot be queried.
        /// </summary>
        public async Task<bool> AreEmptyAsync(ClusterLayout layout, CancellationToken token)
        {
            bool areEmpty = true;
            foreach (PartitionEntry partition in PartitionsOf(layout))
            {
                if (await FaultOfAsync(partition, layout, token) is { } fault)
                {
                    areEmpty = false;
                    io.Error.WriteLine($"ambryctl: partition {partition.Id}: {fault}");
                }
            }

            return areEmpty;
        }

        private IEnumerable<PartitionEntry> PartitionsOf(ClusterLayout layout) =>
            layout.PartitionLayout.Partitions.Where(p => ids.Contains(new PartitionId(p.Id)));

        private async Task<string?> FaultOfAsync(
            PartitionEntry partition, ClusterLayout layout, CancellationToken token)
        {
            Dictionary<DataNodeId, DataNodeId> admins = nodes.AdminsOf(layout);
            DataNodeId[] places = [.. partition.Replicas.Select(r => new DataNodeId(r.Hostname, r.Port))];
            if (Array.Find(places, node => !admins.ContainsKey(node)) is { Host: not null } silent)
            {
                return $"what {silent} holds of it cannot be asked: it has no adminPort in the map";
            }

            try
            {
                var comparison = new PartitionComparison(
                    nodes.Client,
                    new PartitionId(partition.Id),
                    [.. places.Select(node => admins[node])],
                    withContent: false,
                    PartitionComparison.MaxIds)
                {
                    Names = [.. places.Select(node => ClusterNodes.NameOf(node, layout))],
                };
                await comparison.CompareAsync(io.Time.GetUtcNow(), token);
                return comparison.LiveBlobs > 0 ? $"holds {Formats.Count(comparison.LiveBlobs, "blob")}" : null;
            }
            catch (IOException fault)
            {
                return $"what it holds cannot be asked: {fault.Message}";
            }
        }

        private async Task<bool> SetStateAsync(
            ClusterLayout layout, PartitionId[] partitions, PartitionState state, CancellationToken token) =>
            partitions.Length == 0 || await EditCommand.ApplyAsync(
                io, nodes, layout, ClusterPlanner.SetPartitionState(layout, partitions, state), isDryRun: false, token);

        /// <summary>Waits until all of the partitions' nodes have closed them and in-flight puts have ended.</summary>
        private async Task<bool> IsFollowedAsync(ClusterLayout layout, CancellationToken token)
        {
            DataNodeId[] places = [.. PartitionsOf(layout)
                .SelectMany(p => p.Replicas.Select(r => new DataNodeId(r.Hostname, r.Port))).Distinct()];
            IReadOnlyDictionary<DataNodeId, NodeAnswer> answers = await nodes.AskAsync(places, layout, token);
            for (int i = 0; i < Polls && answers.Values.Any(IsBehind); i++)
            {
                await Task.Delay(PollPause, io.Time, token);
                answers = await nodes.AskAsync(places, layout, token);
            }

            foreach ((DataNodeId node, NodeAnswer answer) in answers.Where(pair => IsBehind(pair.Value)))
            {
                io.Error.WriteLine(
                    $"ambryctl: {node} has not closed them: {answer.Fault ?? "it follows an older map"}");
            }

            await Task.Delay(Settle, io.Time, token);
            return !answers.Values.Any(IsBehind);

            bool IsBehind(NodeAnswer answer) => answer.Status is not { } status || status.MapVersion < layout.Version;
        }
    }
}
