using System.Globalization;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Testing.Simulation.Cluster;

/// <summary>One run; everything follows from the seed and these numbers.</summary>
public sealed record ClusterSimulationOptions(int Seed)
{
    public int Clients { get; init; } = 3;

    /// <summary>Of each client, between two calms.</summary>
    public int Operations { get; init; } = 14;

    /// <summary>Times with faults, each with a calm after it in which the cluster has to recover.</summary>
    public int Epochs { get; init; } = 2;

    /// <summary>An operator adds nodes and partitions, moves replicas and takes nodes away meanwhile.</summary>
    public bool ChangesMap { get; init; }

    /// <summary>Whether partitions are coded. With <see cref="ChangesMap"/> the operator also converts them.</summary>
    public bool IsCoded { get; init; }

    /// <summary>Makes a coded cluster whose map changes a disk set with so many fast disks, from 1 to 3.</summary>
    public int FastDisks { get; init; }

    /// <summary>Replaces all faults: the fast disks are flushed, and one disk is wiped at one step of that.</summary>
    public (int Step, int Disk)? WipeAt { get; init; }

    /// <summary>Plants a fault in the choice of the map's next change.</summary>
    public Func<ClusterLayout, ClusterCondition, LayoutStep>? Planner { get; init; }

    /// <summary>Told every event of the run; null when nobody reads it.</summary>
    public Action<string>? Write { get; init; }

    /// <summary>Plants a fault in every gateway.</summary>
    public Action<RouterOptions>? Router { get; init; }

    /// <summary>Plants a fault between every node and the network.</summary>
    public Func<DataNodeId, IPeerService, IPeerService>? Service { get; init; }

    /// <summary>Plants a fault in the map that every gateway starts with.</summary>
    public Func<ClusterLayout, ClusterLayout>? GatewayMap { get; init; }

    /// <summary>Plants a fault between every gateway and the network.</summary>
    public Func<IPeerClient, IPeerClient>? GatewayClient { get; init; }

    /// <summary>Plants a fault between the replication of every node and the network.</summary>
    public Func<IReplicationClient, IReplicationClient>? NodeClient { get; init; }

    /// <summary>The name of the scenario in tools/ambry-sim.</summary>
    public string Scenario => (IsCoded, ChangesMap) switch
    {
        _ when FastDisks > 0 => "tiers",
        (false, false) => "cluster",
        (false, true) => "maps",
        (true, false) => "coded",
        (true, true) => "conversion",
    };

    /// <summary>The expression that makes these options.</summary>
    public string ToCode() => string.Create(
        CultureInfo.InvariantCulture,
        $"new ClusterSimulationOptions({Seed}) {{ Clients = {Clients}, Operations = {Operations}, "
            + $"Epochs = {Epochs}, ChangesMap = {(ChangesMap ? "true" : "false")}, "
            + $"IsCoded = {(IsCoded ? "true" : "false")}, FastDisks = {FastDisks}, "
        + $"WipeAt = {WipeAt?.ToString() ?? "null"} }}");

    public static ClusterSimulationOptions OfTiers(int seed) =>
        new(seed) { IsCoded = true, ChangesMap = true, FastDisks = 1 + (seed % 3), Epochs = 1 };
}

/// <param name="TraceHash">Over every message, answer, fault and choice of the run: equal for equal seeds.</param>
/// <param name="Steps">Continuations and timers.</param>
/// <param name="Elapsed">Virtual time.</param>
public sealed record ClusterSimulationResult(
    ulong TraceHash,
    int Operations,
    int Failures,
    int Blobs,
    long Messages,
    int Faults,
    int Restarts,
    int Wipes,
    int MapChanges,
    long Steps,
    TimeSpan Elapsed)
{
    /// <summary>The acknowledged blobs and chunks that were found complete in fragments at the end.</summary>
    public int CodedBlobs { get; init; }

    public int Conversions { get; init; }

    public int CooledPartitions { get; init; }

    /// <summary>Machines that never came back, and whose replicas were made anew elsewhere.</summary>
    public int LostMachines { get; init; }
}
