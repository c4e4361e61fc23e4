using System.Security.Cryptography;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Identity.Secrets;
using Ambry.Node.DiskSets;
using Ambry.Protocol;

namespace Ambry.Node.Formation;

/// <summary>Creates the seed of a new cluster, and finds a machine's part in a seed. Stateless.</summary>
internal static class ClusterSeeds
{
    /// <param name="makesRing">False when the configuration supplies the key ring.</param>
    /// <exception cref="StartupException">The disks make no cluster map.</exception>
    public static ClusterSeed Create(
        IReadOnlyList<(LineMachine Machine, IReadOnlyList<OfferedDisk> Disks)> machines,
        int? parity,
        Func<ClusterLayout, int> shardsFor,
        bool makesRing)
    {
        SetDisk[][] disks =
        [
            .. machines.Select(one => one.Disks
                .Select(disk => new SetDisk(new(one.Machine.Host, disk.Port), one.Machine.Name, disk.CapacityBytes)
                {
                    IsFast = disk.IsFast,
                })
                .ToArray()),
        ];
        var id = new Guid(RandomNumberGenerator.GetBytes(16));
        ClusterLayoutResult made =
            DiskSetLayout.Create([.. disks.SelectMany(own => own)], parity, $"ambry-{id.ToString()[..8]}");
        ClusterLayout layout = made.Layout
            ?? throw new StartupException($"the cluster cannot be created: {string.Join("; ", made.Faults)}.");
        string[] members = [.. MemberPlanner.First(layout).Select(member => member.ToString())];
        return new ClusterSeed(id, layout.ToJson(), members, shardsFor(layout), NewSecretText())
        {
            KeyRing = makesRing
                ? "# Opens the access keys and encrypted objects here and in backups. Keep a copy elsewhere.\n"
                    + $"{KeyRing.NewKey()}\n"
                : null,
        };
    }

    public static string NewSecretText() =>
        $"# The machines of the cluster authenticate each other with this.\n{ClusterSecret.NewText()}\n";

    public static ClusterSeed ToWire(StoreSeed seed) => new(
        seed.StoreId,
        seed.Layout.ToJson(),
        [.. seed.Members.Select(member => member.ToString())],
        seed.Shards,
        seed.ClusterSecret!)
    {
        KeyRing = seed.KeyRing,
        HasData = seed.Exists,
        Epoch = seed.Epoch,
        Generation = seed.Generation,
        Fork = seed.Fork,
        OffRoot = seed.OffRoot is [] ? null : seed.OffRoot,
    };

    /// <exception cref="StartupException">The seed is of a newer release.</exception>
    public static StoreSeed ToStore(ClusterSeed seed)
    {
        ClusterLayoutResult read = ClusterLayout.Parse(seed.Map);
        ClusterLayout layout = read.Layout ?? throw Unreadable(string.Join("; ", read.Faults));
        DataNodeId[] members =
        [
            .. seed.Members.Select(name => LineMachine.FromName(name) ?? throw Unreadable($"'{name}' is no node"))
                .Select(member => new DataNodeId(member.Host, member.Port)),
        ];
        return new StoreSeed(seed.StoreId, layout, members, seed.Shards, seed.KeyRing, seed.ClusterSecret)
        {
            Exists = seed.HasData,
            Epoch = seed.Epoch,
            Generation = seed.Generation,
            Fork = seed.Fork,
            OffRoot = seed.OffRoot ?? [],
        };

        static StartupException Unreadable(string cause) =>
            new($"this release cannot read the description of the cluster ({cause}). Run the cluster's release here.");
    }

    /// <summary>Names a node for each folder: those that the map has for the machine, then new ones.</summary>
    /// <exception cref="StartupException">The map has more nodes than the machine has folders.</exception>
    public static DataNodeId[] NodesOf(LineOptions options, ClusterLayout layout)
    {
        LineMachine self = options.Self;
        DataNodeLayout[] all = AllNodes(layout);
        DataNodeId[] known = [.. all.Where(node => node.MachineId == self.Name).Select(IdOf)];
        if (known.Length > self.Folders.Count)
        {
            throw new StartupException(
                $"{self.Name} has {known.Length} disks in the cluster, but its URLs name {self.Folders.Count}. Name as "
                + "many folders, or start it under a new name and run 'ambryctl cluster replace'.");
        }

        int[] ports = NodePorts.Choose(options, all, self.Folders.Count - known.Length);
        return [.. known, .. ports.Select(port => new DataNodeId(self.Host, port))];
    }

    public static DataNodeLayout[] AllNodes(ClusterLayout layout) =>
        [.. layout.HardwareLayout.Datacenters.SelectMany(datacenter => datacenter.DataNodes)];

    /// <summary>The names that the map has for the machine of these nodes, if it had URLs.</summary>
    public static IEnumerable<string> MachinesOf(ClusterLayout layout, IEnumerable<DataNodeId> nodes) =>
        AllNodes(layout).IntersectBy(nodes, IdOf).Select(node => node.MachineId)
            .Where(name => LineMachine.FromName(name) is not null).Distinct();

    public static DataNodeId IdOf(DataNodeLayout node) => new(node.Hostname, node.Port);
}
