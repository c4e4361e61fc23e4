using System.Collections.Concurrent;
using System.Net;
using Ambry.Admin.Api;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Status;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>
/// Accesses the nodes of a running cluster through their admin listeners. One address is given; the others come from
/// the map.
/// </summary>
internal sealed class ClusterNodes(DataNodeId entry, AdminClient client, ControlStreams io) : IMapSource
{
    /// <summary>The maximum number of concurrent requests.</summary>
    private const int MaxAtOnce = 16;

    /// <summary>A node that hangs does not hold up those that answer.</summary>
    private static readonly TimeSpan OthersLimit = TimeSpan.FromSeconds(5);

    private IReadOnlyList<DataNodeId> _known = [];

    /// <summary>Admin listeners of nodes that had an older map when it was last read.</summary>
    private HashSet<DataNodeId> _behind = [];

    /// <summary>A fork's host for each host in its map, which is that of the original.</summary>
    private ILookup<string, string>? _forkHosts;

    public AdminClient Client => client;

    ClusterNodes? IMapSource.Nodes => this;

    /// <summary>
    /// Reads the newest map of any node. A restarted node may briefly have an older map, and editing that would create
    /// a second map with an existing version.
    /// </summary>
    public async Task<ClusterLayout> ReadAsync(CancellationToken token)
    {
        ClusterLayout newest = await ReadAnyAsync(token);
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxAtOnce, CancellationToken = token };
        var others = new ConcurrentDictionary<DataNodeId, ClusterLayout>();
        IEnumerable<DataNodeId> rest = AdminsOf(newest).Values.Distinct().Where(admin => admin != entry);
        await Parallel.ForEachAsync(rest, options, async (admin, stop) =>
        {
            AdminAnswer answer = await client.SendAsync(admin, ClusterApi.GetMap, new(), OthersLimit, stop);
            if (answer.IsSuccess && ClusterLayout.Parse(answer.Body).Layout is { } map)
            {
                others[admin] = map;
            }
        });
        others[entry] = newest;
        newest = others.Values.MaxBy(map => map.Version)!;
        _behind = [.. others.Where(pair => pair.Value.Version < newest.Version).Select(pair => pair.Key)];
        _known = [.. AdminsOf(newest).Values.Distinct()];
        return newest;
    }

    /// <summary>
    /// Sends the new map to every node of both maps that has an admin listener, sequentially until one accepts it. That
    /// node rejects all but one of any concurrent edits, and the losers stop.
    /// </summary>
    public async Task<bool> WriteAsync(ClusterLayout from, ClusterLayout to, CancellationToken token)
    {
        byte[] map = to.ToJson();
        if (from.HardwareLayout.DiskSet is not null)
        {
            return await WriteToEntryAsync(from, to, token);
        }

        var notTaken = new ConcurrentDictionary<DataNodeId, string>();
        List<DataNodeId> nodes = [.. AdminsOf(to).Keys.Union(AdminsOf(from).Keys)];
        Dictionary<DataNodeId, DataNodeId> admins = AdminsOf(from).Concat(AdminsOf(to))
            .GroupBy(pair => pair.Key).ToDictionary(group => group.Key, group => group.Last().Value);
        int next = 0;
        bool isTaken = false;
        while (next < nodes.Count && !isTaken)
        {
            DataNodeId node = nodes[next++];
            AdminAnswer answer = await client.PutMapAsync(admins[node], map, from.Version, token);
            isTaken = answer.IsSuccess;
            if (answer.Status is HttpStatusCode.Conflict or HttpStatusCode.PreconditionFailed
                && !_behind.Contains(admins[node])
                && from.HardwareLayout.Datacenters.Any(d => d.DataNodes.Any(n => IdOf(n) == node)))
            {
                io.Error.WriteLine(
                    $"ambryctl: the map was changed by someone else meanwhile; nothing was done: {node}: "
                    + answer.Problem);
                return false;
            }

            if (!isTaken)
            {
                notTaken[node] = answer.Problem;
            }
        }

        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxAtOnce, CancellationToken = token };
        await Parallel.ForEachAsync(nodes.Skip(next), options, async (node, stop) =>
        {
            AdminAnswer answer = await client.PutMapAsync(admins[node], map, from.Version, stop);
            if (!answer.IsSuccess)
            {
                notTaken[node] = answer.Problem;
            }
        });
        return await ReportAsync(to, nodes, notTaken, isTaken);
    }

    /// <summary>Returns the status, or the error, of each node with an admin listener.</summary>
    public async Task<IReadOnlyDictionary<DataNodeId, NodeAnswer>> AskAsync(
        IEnumerable<DataNodeId> nodes, ClusterLayout layout, CancellationToken token)
    {
        Dictionary<DataNodeId, DataNodeId> admins = AdminsOf(layout);
        var answers = new ConcurrentDictionary<DataNodeId, NodeAnswer>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxAtOnce, CancellationToken = token };
        await Parallel.ForEachAsync(nodes.Distinct(), options, async (node, stop) =>
            answers[node] = admins.TryGetValue(node, out DataNodeId admin)
                ? await AskAsync(admin, NameOf(node, layout), stop)
                : new NodeAnswer(null, "has no adminPort in the map"));
        return answers;
    }

    /// <summary>The admin listener that answers for each node. In a disk set the given one answers for all.</summary>
    public Dictionary<DataNodeId, DataNodeId> AdminsOf(ClusterLayout layout) => layout.HardwareLayout.DiskSet is null
        ? ListenersOf(layout).ToDictionary(
            node => node.Key,
            node => node.Value with { Host = _forkHosts?[node.Value.Host].FirstOrDefault() ?? node.Value.Host })
        : layout.HardwareLayout.Datacenters[0].DataNodes.ToDictionary(IdOf, _ => entry);

    /// <summary>The address of the admin listener by node, in the order of the layout.</summary>
    public static Dictionary<DataNodeId, DataNodeId> ListenersOf(ClusterLayout layout) =>
        layout.HardwareLayout.Datacenters
            .SelectMany(d => d.DataNodes)
            .Where(n => n.AdminPort > 0)
            .ToDictionary(IdOf, n => new DataNodeId(n.Hostname, n.AdminPort));

    /// <summary>Names a node in a request to an admin listener that the nodes of a disk set share; else null.</summary>
    public static string? NameOf(DataNodeId node, ClusterLayout layout) =>
        layout.HardwareLayout.DiskSet is null ? null : node.ToString();

    public static DataNodeId IdOf(DataNodeLayout node) => new(node.Hostname, node.Port);

    public void Dispose() => client.Dispose();

    /// <summary>Reads the map from the given node or, if that is down and a map is known, from any other.</summary>
    private async Task<ClusterLayout> ReadAnyAsync(CancellationToken token)
    {
        AdminAnswer answer = await client.SendAsync(entry, ClusterApi.GetMap, new(), token);
        foreach (DataNodeId other in _known.Where(_ => !answer.IsSuccess))
        {
            AdminAnswer second = await client.SendAsync(other, ClusterApi.GetMap, new(), OthersLimit, token);
            if (second.IsSuccess)
            {
                answer = second;
            }
        }

        if (!answer.IsSuccess)
        {
            throw new IOException($"the cluster map of {entry}: {answer.Problem}");
        }

        _forkHosts = answer.ForkHosts.Split(',').Select(pair => pair.Split('='))
            .ToLookup(pair => pair[0], pair => pair[^1]);
        ClusterLayoutResult result = ClusterLayout.Parse(answer.Body);
        return result.Layout
            ?? throw new IOException($"what {entry} answers is no cluster map: {Faults.Text(result.Faults)}");
    }

    /// <summary>The metadata store passes the map of a disk set on, and other admin listeners may be private.</summary>
    private async Task<bool> WriteToEntryAsync(ClusterLayout from, ClusterLayout to, CancellationToken token)
    {
        AdminAnswer answer = await client.PutMapAsync(entry, to.ToJson(), from.Version, token);
        if (!answer.IsSuccess)
        {
            io.Error.WriteLine($"ambryctl: {entry} did not take the map: {answer.Problem}");
            return false;
        }

        io.Result.Set("version", to.Version);
        io.Output.WriteLine($"map: {EditText.Summary(to)}");
        return true;
    }

    private async Task<NodeAnswer> AskAsync(DataNodeId admin, string? node, CancellationToken token)
    {
        AdminAnswer answer = await client.SendAsync(admin, ClusterApi.GetStatus, new(node), token);
        if (!answer.IsSuccess)
        {
            return new NodeAnswer(null, answer.Problem);
        }

        return NodeStatus.TryParse(answer.Body) is { } status
            ? new NodeAnswer(status, null)
            : new NodeAnswer(null, "its answer is no status");
    }

    private async Task<bool> ReportAsync(
        ClusterLayout layout,
        IReadOnlyList<DataNodeId> nodes,
        IReadOnlyDictionary<DataNodeId, string> notTaken,
        bool isTaken)
    {
        foreach (DataNodeId node in nodes.Where(notTaken.ContainsKey))
        {
            await io.Error.WriteLineAsync($"ambryctl: {node} did not take the map: {notTaken[node]}");
        }

        if (!isTaken)
        {
            await io.Error.WriteLineAsync(nodes.Count == 0
                ? "ambryctl: no node of the map has an adminPort; nothing was done."
                : "ambryctl: no node took the map; nothing was done.");
            return false;
        }

        string others = notTaken.Count > 0 ? "; the others learn it from them" : "";
        io.Result.Set("version", layout.Version);
        io.Result.Set("notTakenBy", nodes.Where(notTaken.ContainsKey).Select(node => node.ToString()).ToList());
        await io.Output.WriteLineAsync($"map: {EditText.Summary(layout)}");
        await io.Output.WriteLineAsync($"taken by {nodes.Count - notTaken.Count} of {nodes.Count} nodes{others}");
        return true;
    }
}

/// <param name="Fault">Why there is no status.</param>
internal sealed record NodeAnswer(NodeStatus? Status, string? Fault);
