using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// Orders a node's replicas by their last change, so that an answer costs time only for those that changed. Callers
/// note a change after it is visible. A peer takes a mark before it pulls, so any change that its pull missed comes
/// after that mark. Thread safe, under <c>_gate</c>.
/// </summary>
internal sealed class ChangeFeed(Guid epoch, ProcessActivity? activity = null)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<(PartitionId Partition, long Count)> _order = new();
    private readonly Dictionary<PartitionId, LinkedListNode<(PartitionId Partition, long Count)>> _nodes = [];
    private long _count;
    private long _allAt;

    public void Note(PartitionId partition)
    {
        activity?.Note();
        lock (_gate)
        {
            if (_nodes.TryGetValue(partition, out LinkedListNode<(PartitionId, long)>? node))
            {
                _order.Remove(node);
                node.Value = (partition, ++_count);
                _order.AddLast(node);
            }
            else
            {
                _nodes[partition] = _order.AddLast((partition, ++_count));
            }
        }
    }

    public void NoteAll()
    {
        activity?.Note();
        lock (_gate)
        {
            _allAt = ++_count;
            _order.Clear();
            _nodes.Clear();
        }
    }

    public ChangedPartitionsResponse Since(ChangeMark since)
    {
        lock (_gate)
        {
            bool isKnown = since.Epoch == epoch && since.Count >= _allAt && since.Count <= _count;
            return new ChangedPartitionsResponse(
                PeerError.None, new ChangeMark(epoch, _count), isKnown ? ListLocked(since.Count) : null);
        }
    }

    /// <summary>Null if they are too many for one answer.</summary>
    private List<PartitionId>? ListLocked(long after)
    {
        var changed = new List<PartitionId>();
        for (var node = _order.Last; node is not null && node.Value.Count > after; node = node.Previous)
        {
            if (changed.Count == PeerLimits.MaxChangedPartitions)
            {
                return null;
            }

            changed.Add(node.Value.Partition);
        }

        return changed;
    }
}
