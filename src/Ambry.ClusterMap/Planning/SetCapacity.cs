using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Estimates the bytes of large objects that a disk set can still take. Like its planner, it uses the widest code until
/// too few disks have room for it, then narrower ones, and then copies. Pure and deterministic.
/// </summary>
public static class SetCapacity
{
    /// <summary>The usable part of the tails, and the segment by which the planner is early, as measured.</summary>
    private const int OpenSegments = 2;

    /// <summary>A narrower code gives each disk about two new replicas, each with its headroom and a tail.</summary>
    private const int NewSegments = 4;

    /// <summary>Counts neither silent disks nor fast ones, whose data cools.</summary>
    public static long StillFits(ClusterLayout layout, ClusterCondition condition)
    {
        var space = new SetSpace(layout, condition);
        DiskSpace[] disks = [.. space.Slow.Where(disk => disk.Answers)];
        var sharers = disks.Select(disk => condition.Find(disk.Node)!).Where(node => node.SharesSpace)
            .CountBy(node => node.Device ?? "").ToDictionary();
        Dictionary<DiskSpace, double> room = disks.ToDictionary(disk => disk, ShareOf);

        // Writes go on with fewer copies while disks are away.
        int copies = DiskSetPartitions.CopiesOf(layout, condition);
        copies = Math.Clamp(disks.Length, (copies / 2) + (copies % 2), copies);
        PartitionEntry[] open = [.. PartitionRoom.Open(layout, condition).Where(partition => !partition.IsFast)];

        // A nearly full disk gets no new partition, but fills those that it has.
        var filling = open.Where(partition => partition.Coding is not null
                && partition.Replicas.All(replica => room.GetValueOrDefault(space.DiskOf(replica)) > 0))
            .SelectMany(partition => partition.Replicas.Select(space.DiskOf)).ToHashSet();
        double fits = 0;
        for (double added; (added = FillOnce(Usable())) >= 1; filling.Clear())
        {
            fits += added;
            Array.ForEach(disks, disk => room[disk] = Math.Max(0, room[disk] - SegmentsOf(disk, NewSegments)));
        }

        var rest = room.ToDictionary(disk => (disk.Key.Node, disk.Key.MountPath), disk => disk.Value);
        return (long)(fits + PartitionRoom.Fill(open, condition, rest));

        DiskSpace[] Usable() => [.. disks.Where(disk => room[disk] > (filling.Contains(disk) ? 0 : disk.MarginBytes))];

        double ShareOf(DiskSpace disk) => RoomOf(disk)
            / (1 + (condition.Find(disk.Node)!.Device is { } device ? sharers.GetValueOrDefault(device) : 0));

        double FillOnce(DiskSpace[] usable)
        {
            DiskSpace[][] machines = [.. usable.GroupBy(disk => disk.Machine).Select(machine => machine.ToArray())];
            bool spans = space.Domains.SpansMachines;
            int parity = layout.HardwareLayout.DiskSet!.Parity;
            int width = spans ? machines.Sum(machine => Math.Min(machine.Length, parity)) : usable.Length;
            var code = new ErasureCode(Math.Min(DiskSetPartitions.DataMax, width - parity), parity);
            return code.IsValid
                ? code.Data * Take(room, machines, code.Width, spans ? parity : code.Width)
                : Take(room, machines, copies, spans ? Math.Max(1, copies - 2) : copies);
        }
    }

    private static double SegmentsOf(DiskSpace disk, int count) =>
        count * DiskSetLayout.SegmentBytesFor(disk.SizeBytes);

    /// <summary>The open segments have room that the file system counts as used.</summary>
    private static double RoomOf(DiskSpace disk) =>
        disk.FreeBytes <= 0 ? 0 : disk.FreeBytes + Math.Min(disk.FreeBytes, SegmentsOf(disk, OpenSegments));

    /// <summary>Takes as much as fits on so many disks at once, and returns the bytes of one piece.</summary>
    /// <param name="perMachine">The most pieces of a blob on one machine. A disk has at most one.</param>
    private static double Take(Dictionary<DiskSpace, double> room, DiskSpace[][] machines, int pieces, int perMachine)
    {
        (double low, double high) = (0, room.Values.Sum() / pieces);
        while (high - low > Math.Max(1, high / 1e9))
        {
            double middle = (low + high) / 2;
            bool fits = machines.Sum(machine => Math.Min(OfferOf(machine, middle), perMachine * middle))
                >= pieces * middle * (1 - 1e-12);
            (low, high) = fits ? (middle, high) : (low, middle);
        }

        foreach (DiskSpace[] machine in low > 0 ? machines : [])
        {
            double share = Math.Min(1, perMachine * low / OfferOf(machine, low));
            Array.ForEach(machine, disk => room[disk] -= share * Math.Min(room[disk], low));
        }

        return low;

        double OfferOf(DiskSpace[] machine, double piece) => machine.Sum(disk => Math.Min(room[disk], piece));
    }
}
