namespace Ambry.ClusterMap.Planning;

/// <summary>Resolves the name that an operator gives for a disk or a machine. Pure.</summary>
public static class NodeNames
{
    /// <summary>Returns no node if the name is unknown or ambiguous.</summary>
    /// <param name="name">A node's HOST:PORT, a machine's id, or a host that has one machine.</param>
    public static IReadOnlyList<DataNodeLayout> Find(ClusterLayout layout, string name)
    {
        var domains = new NodeDomains(layout);
        DataNodeLayout[] nodes = [.. layout.HardwareLayout.Datacenters.SelectMany(datacenter => datacenter.DataNodes)];
        Func<DataNodeLayout, string>[] names =
        [
            node => ClusterPlanner.IdOf(node).ToString(),
            node => node.MachineId,
            node => node.MachineId[..Math.Max(0, node.MachineId.LastIndexOf(':'))].Trim('[', ']'),
            node => node.Hostname,
        ];
        DataNodeLayout[] found = names
            .Select(nameOf => nodes.Where(node => name.Length > 0 && nameOf(node) == name).ToArray())
            .FirstOrDefault(matches => matches.Length > 0, []);
        return found.DistinctBy(node => domains.MachineOf(ClusterPlanner.IdOf(node))).Count() == 1 ? found : [];
    }

    /// <summary>The fault for a name that <see cref="Find"/> does not resolve.</summary>
    public static string Unknown(ClusterLayout layout, string name) =>
        $"'{name}' names no node and no single machine of the cluster map, which has " + string.Join(
            ", ",
            layout.HardwareLayout.Datacenters.SelectMany(datacenter => datacenter.DataNodes)
                .Select(node => node.MachineId.Length > 0 ? node.MachineId : ClusterPlanner.IdOf(node).ToString())
                .Distinct().Take(20));
}
