using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// Partitions that need a worker's attention. The worker takes them before it looks at them, so an addition is never
/// lost. Thread safe, under <c>_gate</c>.
/// </summary>
internal sealed class PartitionSet
{
    private readonly Lock _gate = new();
    private HashSet<PartitionId> _items = [];

    public bool IsEmpty
    {
        get
        {
            lock (_gate)
            {
                return _items.Count == 0;
            }
        }
    }

    public void Add(PartitionId partition)
    {
        lock (_gate)
        {
            _items.Add(partition);
        }
    }

    public IReadOnlyCollection<PartitionId> TakeAll()
    {
        lock (_gate)
        {
            if (_items.Count == 0)
            {
                return [];
            }

            HashSet<PartitionId> taken = _items;
            _items = [];
            return taken;
        }
    }
}
