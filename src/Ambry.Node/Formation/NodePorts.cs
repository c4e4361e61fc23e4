using Ambry.ClusterMap;
using Ambry.Configuration;

namespace Ambry.Node.Formation;

/// <summary>
/// Chooses the ports of a machine's new nodes, one for each folder. Machines with one S3 port have different addresses,
/// so they use the same numbers. Machines with different S3 ports may share a host, so they get different numbers, and
/// each computes the same ones from the line without asking. Pure.
/// </summary>
internal static class NodePorts
{
    /// <summary>From the S3 port to the first node's: 19000 for 9000.</summary>
    public const int Distance = 10_000;

    /// <summary>Leaves room for the nodes of many processes below the highest port.</summary>
    private const int FirstMax = 64_000;

    /// <param name="existing">The nodes in the cluster map. Their ports are never chosen again for their host.</param>
    /// <param name="count">How many ports this machine needs.</param>
    /// <exception cref="StartupException">The ports would exceed 65535.</exception>
    public static int[] Choose(LineOptions options, IReadOnlyList<DataNodeLayout> existing, int count)
    {
        // Each port with the S3 port of the machines that may use it. The admin listener follows the S3 port.
        Dictionary<int, int> users = [];
        foreach (LineMachine machine in options.Line.Machines)
        {
            (users[machine.Port], users[machine.Port + 1]) = (0, 0);
        }

        foreach (DataNodeLayout node in existing)
        {
            users.TryAdd(node.Port, LineMachine.FromName(node.MachineId)?.Port ?? 0);
        }

        foreach (LineMachine machine in options.Line.Machines.TakeWhile(one => one.Port != options.Self.Port))
        {
            Take(machine, machine.Folders.Count - existing.Count(node => node.MachineId == machine.Name));
        }

        return Take(options.Self, count);

        int[] Take(LineMachine machine, int needed)
        {
            List<int> ports = [];
            int port = machine.Port + (machine.Port + Distance <= FirstMax ? Distance : -Distance);
            for (; ports.Count < needed; port++)
            {
                bool isOwn = existing.Any(
                    node => node.Port == port && (node.Hostname == machine.Host || node.MachineId == machine.Name));
                if (!isOwn && (users.TryAdd(port, machine.Port) || users[port] == machine.Port))
                {
                    ports.Add(port <= ushort.MaxValue
                        ? port
                        : throw new StartupException($"the S3 port {machine.Port} leaves too few node ports."));
                }
            }

            return [.. ports];
        }
    }
}
