using System.CommandLine;
using System.Net;
using Ambry.Admin.Api;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>The verbs that make a single change to the map.</summary>
internal static class EditVerbs
{
    private static readonly Argument<string> NewNode = new("NODE")
    {
        Description = $"The new node: {ClusterArguments.NodeSyntax}.",
    };

    private static readonly Option<byte?> DatacenterId = new("--dc-id")
    {
        Description = "The id of its data centre, when that is new; otherwise the lowest free one.",
        HelpName = "ID",
    };

    private static readonly Option<string> Disk = new("--disk")
    {
        Description = "The new disk.",
        HelpName = "MOUNT:SIZE",
        Required = true,
    };

    private static readonly Option<string> OneDisk = new("--disk")
    {
        Description = "Only this disk of the node.",
        HelpName = "MOUNT",
    };

    private static readonly Option<bool> WholeMachine = new("--machine")
    {
        Description = "All nodes of the node's machine.",
    };

    private static readonly Option<string> EmptyDisk = new("--disk")
    {
        Description = "The disk's mount path in the map.",
        HelpName = "MOUNT",
        Required = true,
    };

    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Even when partitions are left with fewer replicas than a write needs.",
    };

    private static readonly Argument<string> OnOff = CreateOnOff();

    private static readonly Argument<uint[]> Partitions = new("PARTITION")
    {
        Description = "The id of a partition; one or more.",
        Arity = ArgumentArity.OneOrMore,
    };

    private static readonly Option<string> OnNode = new("--node")
    {
        Description = "Only the replicas on this node.",
        HelpName = "HOST:PORT",
    };

    private static readonly Argument<string> Datacenter = new("DC")
    {
        Description = "The name of the data centre.",
    };

    private static readonly Option<int> Replicas = new("--replicas")
    {
        Description = "Replicas of each partition in it.",
        HelpName = "N",
        DefaultValueFactory = _ => PartitionOptions.DefaultReplicas,
    };

    public static IEnumerable<Command> Create(ControlStreams io) => [.. CreateGrowing(io), .. CreateRunning(io)];

    private static IEnumerable<Command> CreateGrowing(ControlStreams io) =>
    [
        EditCommand.Create(
            io,
            "add-node",
            "Add a data node, and its data centre when that is new. Replicas stay where they are: new partitions go "
            + "there first (add-partitions), or move some (rebalance).",
            ReadAddNode,
            NewNode,
            DatacenterId),
        EditCommand.Create(
            io,
            "add-disk",
            "Add a disk to a data node. Replicas stay where they are.",
            ReadAddDisk,
            CheckDiskAsync,
            ClusterOptions.Node,
            Disk),
        EditCommand.Create(
            io,
            "remove-disk",
            "Take a disk that holds no replica away from a data node, as one that was added by mistake.",
            ReadRemoveDisk,
            ClusterOptions.Node,
            EmptyDisk),
        EditCommand.Create(
            io,
            "add-partitions",
            "Make partitions, on the emptiest disks. Those there are stay where they are.",
            ReadAddPartitions,
            PartitionOptions.Count,
            PartitionOptions.Replicas,
            PartitionOptions.Coding,
            PartitionOptions.Capacity,
            PartitionOptions.Class),
        EditCommand.Create(
            io,
            "add-replicas",
            "Give every partition replicas in a data centre where it has fewer, as after that data centre was added.",
            ReadAddReplicas,
            Datacenter,
            Replicas),
    ];

    private static IEnumerable<Command> CreateRunning(ControlStreams io) =>
    [
        EditCommand.Create(
            io,
            "maintenance",
            "Declare a node or disk out of use for a while (on) or back (off). Its replicas get no requests meanwhile.",
            ReadMaintenance,
            OnOff,
            ClusterOptions.Node,
            OneDisk,
            WholeMachine,
            Force),
        EditCommand.Create(
            io, "seal", "Close partitions for new blobs.", SetState(PartitionState.ReadOnly), Partitions),
        EditCommand.Create(
            io, "unseal", "Open partitions for new blobs again.", SetState(PartitionState.ReadWrite), Partitions),
        EditCommand.Create(
            io,
            "disable",
            "Take replicas of partitions out of service: they get no requests and stay on the disk.",
            SetInService(false),
            Partitions,
            OnNode),
        EditCommand.Create(
            io,
            "enable",
            "Take replicas of partitions into service again.",
            SetInService(true),
            Partitions,
            OnNode),
        EditCommand.Create(
            io,
            "cancel-moves",
            "Take back the moves of replicas from or to a node that are not finished.",
            ReadCancel,
            ClusterOptions.Node),
    ];

    private static Func<ClusterLayout, ClusterLayoutResult> ReadAddNode(ParseResult parsed, Faults faults)
    {
        NewNode? node = ClusterArguments.NewNode(parsed.GetValue(NewNode)!, faults);
        byte? id = parsed.GetValue(DatacenterId);
        return layout => ClusterPlanner.AddNode(layout, node!.Datacenter, node.Node, id);
    }

    private static Func<ClusterLayout, ClusterLayoutResult> ReadAddDisk(ParseResult parsed, Faults faults)
    {
        DataNodeId? node = ClusterArguments.Node(parsed.GetValue(ClusterOptions.Node)!, "NODE", faults);
        DiskLayout? disk = ClusterArguments.Disk(parsed.GetValue(Disk)!, "--disk", faults);
        return layout => ClusterPlanner.AddDisk(layout, node!.Value, disk!);
    }

    /// <summary>
    /// Asks the node whether the folder exists. A node that is down or runs an older release gives no result.
    /// </summary>
    private static async Task<string?> CheckDiskAsync(
        ParseResult parsed, ClusterNodes nodes, ClusterLayout from, CancellationToken token)
    {
        var faults = new Faults();
        DataNodeId node = ClusterArguments.Node(parsed.GetValue(ClusterOptions.Node)!, "NODE", faults)!.Value;
        DiskLayout disk = ClusterArguments.Disk(parsed.GetValue(Disk)!, "--disk", faults)!;
        if (!nodes.AdminsOf(from).TryGetValue(node, out DataNodeId admin))
        {
            return null;
        }

        AdminAnswer answer = await nodes.Client.SendAsync(admin, StorageApi.CheckDisk, new(disk.MountPath), token);
        return answer.Status == HttpStatusCode.Conflict ? $"node {node}: {answer.Text}" : null;
    }

    private static Func<ClusterLayout, ClusterLayoutResult> ReadRemoveDisk(ParseResult parsed, Faults faults)
    {
        DataNodeId? node = ClusterArguments.Node(parsed.GetValue(ClusterOptions.Node)!, "NODE", faults);
        return layout => ClusterPlanner.RemoveDisk(layout, node!.Value, parsed.GetValue(EmptyDisk)!);
    }

    private static Func<ClusterLayout, ClusterLayoutResult> ReadAddPartitions(ParseResult parsed, Faults faults)
    {
        PartitionOptions.Read(parsed, replicasThere: null, faults);
        return layout => ClusterPlanner.AddPartitions(
            layout, PartitionOptions.Read(parsed, ClusterPlanner.ReplicasPerDatacenter(layout), faults)!);
    }

    private static Func<ClusterLayout, ClusterLayoutResult> ReadAddReplicas(ParseResult parsed, Faults faults)
    {
        int replicas = parsed.GetValue(Replicas);
        if (replicas is < 1 or > ClusterLayoutRules.MaxReplicasPerPartition)
        {
            faults.Add($"--replicas: must be 1 to {ClusterLayoutRules.MaxReplicasPerPartition}.");
        }

        return layout => ClusterPlanner.AddReplicas(layout, parsed.GetValue(Datacenter)!, replicas);
    }

    private static Func<ClusterLayout, ClusterLayoutResult> ReadMaintenance(ParseResult parsed, Faults faults)
    {
        DataNodeId? node = ClusterArguments.Node(parsed.GetValue(ClusterOptions.Node)!, "NODE", faults);
        string? mount = parsed.GetValue(OneDisk);
        bool isForced = parsed.GetValue(Force);
        bool isMachine = parsed.GetValue(WholeMachine);
        if (isMachine && mount is not null)
        {
            faults.Add("--machine and --disk exclude each other.");
        }

        HardwareState state = parsed.GetValue(OnOff) == "on" ? HardwareState.Unavailable : HardwareState.Available;
        return layout =>
        {
            ClusterLayoutResult result = isMachine
                ? ClusterPlanner.SetMachineState(layout, node!.Value, state)
                : ClusterPlanner.SetHardwareState(layout, node!.Value, mount, state);
            if (result.Layout is not { } changed || isForced)
            {
                return result;
            }

            IReadOnlyList<string> lost = ClusterPlanner.WritesLost(layout, changed);
            return lost.Count > 0 ? new ClusterLayoutResult(null, [.. lost, "--force does it all the same"]) : result;
        };
    }

    private static Func<ClusterLayout, ClusterLayoutResult> ReadCancel(ParseResult parsed, Faults faults)
    {
        DataNodeId? node = ClusterArguments.Node(parsed.GetValue(ClusterOptions.Node)!, "NODE", faults);
        return layout => ReplicaMoves.InProgress(layout)
            .Where(move => move.From == node || move.To == node).ToList() is { Count: > 0 } ours
                ? ReplicaMoves.Cancel(layout, ours)
                : new ClusterLayoutResult(null, [$"node {node}: no replica is being moved from or to it"]);
    }

    private static EditCommand.Reader SetState(PartitionState state) => (parsed, _) => layout =>
        ClusterPlanner.SetPartitionState(layout, Ids(parsed), state);

    private static EditCommand.Reader SetInService(bool isInService) => (parsed, faults) =>
    {
        DataNodeId? node = parsed.GetValue(OnNode) is { } text ? ClusterArguments.Node(text, "--node", faults) : null;
        return layout => ClusterPlanner.SetInService(layout, Ids(parsed), node, isInService);
    };

    private static PartitionId[] Ids(ParseResult parsed) =>
        [.. parsed.GetValue(Partitions)!.Select(id => new PartitionId(id))];

    private static Argument<string> CreateOnOff()
    {
        var word = new Argument<string>("on|off") { Description = "on: it goes away. off: it is back." };
        return word.AcceptOnlyFromAmong("on", "off");
    }
}
