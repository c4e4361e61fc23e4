using Ambry.Protocol;

namespace Ambry.Replication.Fragments;

/// <summary>
/// The peers that recently gave no answer. Repair asks them last, so that it does not wait for a timeout with each
/// blob. No I/O. Thread safe, under <c>_gate</c>.
/// </summary>
internal sealed class SilentPeers
{
    private static readonly TimeSpan AvoidedFor = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Dictionary<DataNodeId, TimeSpan> _until = [];

    public void Add(DataNodeId peer, TimeSpan now)
    {
        lock (_gate)
        {
            _until[peer] = now + AvoidedFor;
        }
    }

    public bool Contains(DataNodeId peer, TimeSpan now)
    {
        lock (_gate)
        {
            return _until.TryGetValue(peer, out TimeSpan until) && now < until;
        }
    }
}
