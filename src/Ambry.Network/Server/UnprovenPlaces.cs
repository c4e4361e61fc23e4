using System.Net;

namespace Ambry.Network;

/// <summary>
/// Slots for connections not yet admitted, limited in total and per address. A new connection always gets one, if
/// necessary by evicting the oldest of the address with the most. Legitimate peers need only a moment, so silent
/// connections block none. Thread safe; state guarded by <c>_gate</c>.
/// </summary>
internal sealed class UnprovenPlaces(int max, int maxOfAddress)
{
    private readonly Lock _gate = new();

    // In arrival order.
    private readonly LinkedList<Visitor> _visitors = new();
    private readonly Dictionary<IPAddress, int> _counts = [];
    private bool _isClosed;

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _visitors.Count;
            }
        }
    }

    /// <summary>Takes a slot, which the caller must release.</summary>
    /// <param name="connection">Disposed if it is evicted.</param>
    /// <param name="extra">Raises both limits.</param>
    public Visitor Enter(IPAddress address, IDisposable connection, int extra = 0)
    {
        var visitor = new Visitor(address, connection);
        Visitor? leaving;
        lock (_gate)
        {
            visitor.Node = _visitors.AddLast(visitor);
            int ofAddress = _counts[address] = _counts.GetValueOrDefault(address) + 1;
            leaving = _isClosed ? visitor
                : ofAddress > maxOfAddress + extra ? RemoveOldestLocked(address)
                : _visitors.Count > max + extra ? RemoveOldestLocked(_counts.MaxBy(entry => entry.Value).Key)
                : null;
        }

        leaving?.Dismiss();
        return visitor;
    }

    public void Leave(Visitor visitor)
    {
        lock (_gate)
        {
            RemoveLocked(visitor);
        }
    }

    /// <summary>Evicts all current and future connections.</summary>
    public void Close()
    {
        Visitor[] all;
        lock (_gate)
        {
            _isClosed = true;
            all = [.. _visitors];
        }

        foreach (Visitor visitor in all)
        {
            visitor.Dismiss();
        }
    }

    private Visitor RemoveOldestLocked(IPAddress address)
    {
        Visitor oldest = _visitors.First(visitor => visitor.Address.Equals(address));
        RemoveLocked(oldest);
        return oldest;
    }

    private void RemoveLocked(Visitor visitor)
    {
        if (visitor.Node is not { } node)
        {
            return;
        }

        visitor.Node = null;
        _visitors.Remove(node);
        int left = _counts[visitor.Address] - 1;
        if (left == 0)
        {
            _counts.Remove(visitor.Address);
        }
        else
        {
            _counts[visitor.Address] = left;
        }
    }

    /// <summary>A connection that holds a slot.</summary>
    internal sealed class Visitor(IPAddress address, IDisposable connection)
    {
        private volatile bool _isDismissed;

        public IPAddress Address => address;

        /// <summary>Whether the connection was evicted, which explains any later failure on it.</summary>
        public bool IsDismissed => _isDismissed;

        /// <summary>Guarded by the owner's lock; null once the slot is released.</summary>
        public LinkedListNode<Visitor>? Node { get; set; }

        public void Dismiss()
        {
            _isDismissed = true;
            connection.Dispose();
        }
    }
}
