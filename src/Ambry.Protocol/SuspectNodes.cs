using System.Collections.Concurrent;

namespace Ambry.Protocol;

/// <summary>
/// The nodes that one layer asks last: those of silent machines, and those that have failed this layer. Other layers do
/// not share the second kind, because a node with a hung disk still answers some of them. Thread safe.
/// </summary>
public sealed class SuspectNodes(MachineLiveness machines)
{
    private readonly ConcurrentDictionary<DataNodeId, long> _failedAt = new();

    public void Add(DataNodeId node) => _failedAt[node] = machines.Time.GetTimestamp();

    public void Remove(DataNodeId node) => _failedAt.TryRemove(node, out _);

    public bool Contains(DataNodeId node) => Contains(node, TimeSpan.MaxValue);

    /// <param name="failedWithin">An older failure of the node does not count.</param>
    public bool Contains(DataNodeId node, TimeSpan failedWithin) => machines.IsSilent(node)
        || (_failedAt.TryGetValue(node, out long at) && machines.Time.GetElapsedTime(at) < failedWithin);
}
