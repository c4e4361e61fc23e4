using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Tests.Router;

/// <summary>Routers over one coded partition, in which node n has fragment n, and one replicated partition.</summary>
internal static class CodedWorld
{
    public static readonly PartitionId Coded = new(0);

    public static readonly PartitionId Replicated = new(1);

    /// <param name="nodesPerMachine">The replicated partition has the first node of three machines.</param>
    public static RouterWorld Create(
        ErasureCode code,
        int nodesPerMachine = 1,
        bool hasReplicated = true,
        Action<RouterOptions>? configure = null) => new(
        code.Width,
        configure: options =>
        {
            options.CodeFromBytes = 1000;
            configure?.Invoke(options);
        },
        view: nodes => ViewOf(
            nodes,
            nodesPerMachine,
            [
                Entry(Coded, nodes.Select((node, number) => Place(node) with { Fragment = number }), code),
                .. hasReplicated
                    ? [Entry(Replicated, Enumerable.Range(0, 3).Select(n => Place(nodes[n * nodesPerMachine])), null)]
                    : Array.Empty<PartitionEntry>(),
            ]));

    public static ReplicaEntry Place(DataNodeId node) => new(node.Host, node.Port, "/mnt/0");

    public static PartitionEntry Entry(PartitionId id, IEnumerable<ReplicaEntry> replicas, ErasureCode? code) =>
        new(id.Value, "default", PartitionState.ReadWrite, 1L << 30, [.. replicas]) { Coding = code };

    public static ClusterView ViewOf(DataNodeId[] nodes, int nodesPerMachine, PartitionEntry[] partitions)
    {
        DiskLayout[] disks = [new("/mnt/0", 1L << 40, HardwareState.Available)];
        var layouts = nodes.Select((node, n) => new DataNodeLayout(node.Host, node.Port, "", default, disks)
        {
            MachineId = $"machine{n / nodesPerMachine}",
        });
        return new ClusterView(
            new ClusterLayout(
                new HardwareLayout("test", 1, [new DatacenterLayout("dc", 1, [.. layouts])]),
                new PartitionLayout("test", 1, partitions)),
            new DataCenterId(1));
    }

    /// <summary>Makes nodes answer every call with an error.</summary>
    public static void Fail(this RouterWorld world, PeerError error, params int[] nodes) =>
        world.Peers.FaultBefore = call => nodes.Contains(Array.IndexOf(world.Nodes, call.Node)) ? error : default;
}
