namespace Ambry.Network;

/// <summary>
/// Checks the timeouts of a client's channels: those with calls at every sweep, the others once a second. A sweep then
/// costs as much as the traffic, however many peers there are. Thread safe; guarded by <c>_gate</c>.
/// </summary>
internal sealed class ChannelSweeps(TcpPeerClientOptions options, TimeProvider time)
{
    /// <summary>An unused channel only has connections to close.</summary>
    private readonly TimeSpan _unusedPeriod = TimeSpan.FromSeconds(Math.Min(1, options.IdleTimeout.TotalSeconds / 4));

    private readonly Lock _gate = new();
    private readonly HashSet<PeerChannel> _used = [];
    private long _sweptAllAt = time.GetTimestamp();

    /// <summary>A channel calls this when its first call begins.</summary>
    public void Watch(PeerChannel channel)
    {
        lock (_gate)
        {
            _used.Add(channel);
        }
    }

    /// <param name="all">Enumerated only when it is due.</param>
    public void Sweep(IEnumerable<PeerChannel> all)
    {
        long now = time.GetTimestamp();
        PeerChannel[] used;
        bool isAllDue;
        lock (_gate)
        {
            // A channel gets one more sweep after its last call, so that old traffic is not progress of the next call.
            used = [.. _used];
            _used.RemoveWhere(static channel => channel.TryEndWatch());
            isAllDue = time.GetElapsedTime(_sweptAllAt, now) >= _unusedPeriod;
            _sweptAllAt = isAllDue ? now : _sweptAllAt;
        }

        foreach (PeerChannel channel in isAllDue ? all : used)
        {
            channel.Sweep(now);
        }
    }
}
