using Ambry.Protocol;

namespace Ambry.Metadata.Placement;

/// <summary>The hosts of one plan, with their failure domains and their replicas. Not thread safe.</summary>
internal sealed class HostTable
{
    private readonly Dictionary<DataNodeId, HostSlot> _slots = [];
    private readonly Dictionary<(int Level, string Name), HostDomain> _domains = [];

    public HostTable(IEnumerable<ShardHost> hosts) => Staying = [.. hosts.Select(Add).Where(slot => slot.Host.Stays)];

    public IReadOnlyList<HostSlot> Staying { get; }

    public HostSlot this[DataNodeId node] =>
        _slots.GetValueOrDefault(node) ?? Add(new ShardHost(node) { Stays = false, Accepts = false });

    /// <summary>Whether a majority of the members is left without any one machine.</summary>
    public static bool SurvivesMachine(HostSlot[] members) =>
        members.CountBy(slot => slot.Machine).All(machine => members.Length - machine.Value > members.Length / 2);

    public HostSlot[] Of(IEnumerable<DataNodeId> nodes) => [.. nodes.Select(node => this[node])];

    private HostSlot Add(ShardHost host)
    {
        string[] names = [host.Machine, host.Device ?? $"{host.Node}", host.DataCenter, host.Rack ?? host.Machine];
        return _slots[host.Node] = new HostSlot(host, [.. names.Index().Select(DomainOf)]);
    }

    private HostDomain DomainOf((int Level, string Name) key) =>
        _domains.TryGetValue(key, out var known) ? known : _domains[key] = new HostDomain();
}

/// <summary>A failure domain, compared by reference.</summary>
internal sealed class HostDomain
{
    public int Load { get; set; }
}

/// <param name="domains">The machine comes first, and weighs most.</param>
internal sealed class HostSlot(ShardHost host, HostDomain[] domains)
{
    private readonly HostDomain[] _domains = domains;

    public ShardHost Host => host;

    public DataNodeId Node => host.Node;

    public HostDomain Machine => _domains[0];

    /// <summary>Its replicas once the planned moves have ended.</summary>
    public int Load { get; private set; }

    public bool IsBusy { get; set; }

    public void AddLoad(int replicas)
    {
        Load += replicas;
        Machine.Load += replicas;
    }

    /// <summary>Lower is better: the others in each of its domains, and last whether it is slow.</summary>
    public long CostBeside(HostSlot[] others)
    {
        long cost = 0;
        for (int level = 0; level < _domains.Length; level++)
        {
            cost <<= 8;
            foreach (HostSlot other in others)
            {
                cost += other != this && other._domains[level] == _domains[level] ? 1 : 0;
            }
        }

        return (cost << 1) + (host.IsFast ? 0 : 1);
    }
}
