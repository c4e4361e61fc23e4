using System.Globalization;
using Ambry.ClusterMap;
using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Testing.Simulation.Cluster;

/// <summary>
/// What a run's cluster looks like: three to six nodes in one or two data centres, each in a rack, up to three replicas
/// of a partition in each data centre. Follows from the random source. Immutable.
/// </summary>
internal sealed class ClusterShape
{
    public const string MountPath = "/disk";

    public const long ReplicaBytes = 16L << 20;

    public const long DiskBytes = 16 * ReplicaBytes;
    private const int Port = 6001;
    private const int ReplicasPerDataCenter = 3;

    private ClusterShape(ClusterLayout layout, DurabilityMode durability)
    {
        Layout = layout;
        Durability = durability;
    }

    public ClusterLayout Layout { get; }

    public DurabilityMode Durability { get; }

    /// <summary>The code of the coded partitions and of conversions; null if there are none.</summary>
    public ErasureCode? Code { get; private init; }

    public int NodesPerMachine { get; private init; } = 1;

    public IReadOnlyList<DatacenterLayout> DataCenters => Layout.HardwareLayout.Datacenters;

    public static ClusterShape Of(Random random)
    {
        int[] nodes = random.Next(5) switch
        {
            0 or 1 => [3],
            2 => [4 + random.Next(3)],
            3 => [3, 2],
            _ => [3, 3],
        };
        var centers = new List<DatacenterLayout>();
        for (int i = 0; i < nodes.Length; i++)
        {
            string name = string.Create(CultureInfo.InvariantCulture, $"dc{i + 1}");
            centers.Add(new DatacenterLayout(
                name, (byte)(i + 1), [.. Enumerable.Range(0, nodes[i]).Select(at => NodeOf(name, at))]));
        }

        PartitionEntry[] partitions =
            [.. Enumerable.Range(0, 2 + random.Next(2)).Select(id => PartitionOf((uint)id, centers, random))];
        var layout = new ClusterLayout(
            new HardwareLayout("simulated", 1, centers), new PartitionLayout("simulated", 1, partitions));
        return new ClusterShape(layout, random.Next(5) == 0 ? DurabilityMode.Interval : DurabilityMode.Group);
    }

    /// <summary>
    /// One data centre without racks: 2+1 on three machines, 2+2 on four, or 4+2 on three machines of two nodes or on
    /// six. It has coded partitions and replicated ones.
    /// </summary>
    /// <param name="converts">Adds a replicated partition, and the spare machine that a conversion needs.</param>
    public static ClusterShape OfCoded(Random random, bool converts)
    {
        (ErasureCode code, int perMachine) = random.Next(6) switch
        {
            0 => (new ErasureCode(2, 1), 1),
            1 or 2 => (new ErasureCode(2, 2), 1),
            3 or 4 => (new ErasureCode(4, 2), 2),
            _ => (new ErasureCode(4, 2), 1),
        };
        int machines = code.Width / perMachine;
        machines += converts && machines == 3 ? 1 : 0;
        DataNodeLayout[][] all =
            [.. Enumerable.Range(0, machines).Select(number => MachineOf("dc1", number * perMachine, perMachine))];
        var partitions = new List<PartitionEntry>();
        for (int left = converts ? 1 : 1 + random.Next(2); left > 0; left--)
        {
            DataNodeLayout[] nodes = [.. Shuffled(all).Take(code.Width / perMachine).SelectMany(machine => machine)];
            Add(Shuffled(nodes).Select((node, number) => PlaceOn(node) with { Fragment = number }), code);
        }

        for (int left = converts ? 2 : 1; left > 0; left--)
        {
            Add(Shuffled(all).Take(ReplicasPerDataCenter).Select(machine => PlaceOn(Shuffled(machine)[0])), null);
        }

        DatacenterLayout center = new("dc1", 1, [.. all.SelectMany(machine => machine)]);
        var layout = new ClusterLayout(
            new HardwareLayout("simulated", 1, [center]), new PartitionLayout("simulated", 1, partitions));
        return new ClusterShape(layout, DurabilityMode.Group) { Code = code, NodesPerMachine = perMachine };

        T[] Shuffled<T>(T[] items)
        {
            T[] order = [.. items];
            random.Shuffle(order);
            return order;
        }

        void Add(IEnumerable<ReplicaEntry> replicas, ErasureCode? coding) => partitions.Add(
            new((uint)partitions.Count, "default", PartitionState.ReadWrite, ReplicaBytes, [.. replicas])
            {
                Coding = coding,
            });
    }

    /// <summary>A disk set of 2+1 or 2+2 with a slow disk in each machine. Some machines have fast disks too.</summary>
    public static ClusterShape OfTiers(Random random, ClusterSimulationOptions options)
    {
        var code = new ErasureCode(2, options.WipeAt is null ? 1 + random.Next(2) : 2);
        int sharers = options.WipeAt is null && random.Next(4) == 0 ? 2 : 1;
        DataNodeLayout[] slow = [.. Enumerable.Range(0, code.Width).SelectMany(at => MachineOf("dc1", at, 1))];
        IEnumerable<DataNodeLayout> fast = MachineOf("dc1", code.Width, options.FastDisks)
            .Select((node, at) => node with { IsFast = true, MachineId = slow[at / sharers].MachineId });
        var hardware = new HardwareLayout("simulated", 1, [new("dc1", 1, [.. slow, .. fast])])
        {
            DiskSet = new DiskSet(code.Parity) { Tiers = TierPolicy.Default with { BytesPerSecond = 8192 } },
        };
        PartitionEntry copies = new(0, "default", PartitionState.ReadWrite, DiskBytes, [.. slow[..3].Select(PlaceOn)]);
        PartitionEntry coded = copies with
        {
            Id = 1,
            Coding = code,
            Replicas = [.. slow.Select((node, number) => PlaceOn(node) with { Fragment = number })],
        };
        return new(new(hardware, new("simulated", 1, [copies, coded])), DurabilityMode.Group) { Code = code };
    }

    /// <summary>The nodes of one more machine, in no rack.</summary>
    public static DataNodeLayout[] MachineOf(string center, int firstNumber, int nodes) =>
    [
        .. Enumerable.Range(firstNumber, nodes).Select(number => NodeOf(center, number) with
        {
            RackId = "",
            MachineId = string.Create(CultureInfo.InvariantCulture, $"{center}m{firstNumber}"),
        }),
    ];

    /// <summary>One more of a data centre's nodes.</summary>
    public static DataNodeLayout NodeOf(string center, int number) => new(
        string.Create(CultureInfo.InvariantCulture, $"{center}n{number}"),
        Port,
        string.Create(CultureInfo.InvariantCulture, $"rack{number % 3}"),
        HardwareState.Available,
        [new DiskLayout(MountPath, DiskBytes, HardwareState.Available)]);

    private static ReplicaEntry PlaceOn(DataNodeLayout node) => new(node.Hostname, node.Port, MountPath);

    private static PartitionEntry PartitionOf(uint id, List<DatacenterLayout> centers, Random random)
    {
        var replicas = new List<ReplicaEntry>();
        foreach (DatacenterLayout center in centers)
        {
            DataNodeLayout[] order = [.. center.DataNodes];
            random.Shuffle(order);
            replicas.AddRange(order.DistinctBy(node => node.RackId).Take(ReplicasPerDataCenter)
                .Select(PlaceOn));
        }

        return new PartitionEntry(id, "default", PartitionState.ReadWrite, ReplicaBytes, replicas);
    }
}
