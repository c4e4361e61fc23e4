using System.IO.Pipelines;
using System.Net;
using Ambry.Access;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Ambry.Host.Connections;

/// <summary>
/// A listener's connection slots. Authenticated connections have priority; others must start a request within seconds.
/// When all slots are taken, a new connection evicts an unauthenticated one: from the address that has the most, else
/// the oldest. There is no per-address limit, because all clients of a proxy share one address. Thread safe:
/// <c>_gate</c> guards all state, including that of the slots.
/// </summary>
internal sealed class ConnectionPlaces(ConnectionLimits limits, TimeProvider time, ListenerMetrics metrics)
{
    private readonly Lock _gate = new();

    /// <summary>Unauthenticated connections, oldest first.</summary>
    private readonly LinkedList<ConnectionPlace> _strangers = new();

    private readonly Dictionary<IPAddress, int> _strangersOf = [];

    /// <summary>Authenticated connections beyond their callers' shares. They stay until a slot is needed.</summary>
    private readonly LinkedList<ConnectionPlace> _surplus = new();

    /// <summary>Leaves an eighth of the slots to the root and to connections that can be evicted.</summary>
    private readonly FairShares _shares = new(limits.TrustedMax - (limits.TrustedMax / 8));
    private int _trusted;

    /// <summary>The number of occupied slots.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _trusted + _strangers.Count + _surplus.Count;
            }
        }
    }

    /// <summary>
    /// Holds a slot for the connection's lifetime. Runs outside TLS, so that a handshake needs a slot too.
    /// </summary>
    public async Task AdmitAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (TryEnter(connection) is not { } place)
        {
            metrics.Dropped(limits.Listener, ConnectionEnd.Full);
            return;
        }

        connection.Features.Set(place);
        connection.Features.Set<Gateway.IClientConnection>(place);
        try
        {
            await next(connection);
        }
        finally
        {
            place.StopWaiting();
            Leave(place);
        }
    }

    /// <summary>Waits for the first byte of a request. Runs inside TLS.</summary>
    public static async Task BeginAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        try
        {
            PipeReader input = connection.Transport.Input;

            // Shutdown does not wait for connections that have not started a request.
            CancellationToken stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()
                ?.ConnectionClosedRequested ?? CancellationToken.None;
            await using var stop = stopping.Register(input.CancelPendingRead);
            ReadResult first = await input.ReadAsync(connection.ConnectionClosed);

            // Consume nothing, so that the next reader gets the same bytes.
            input.AdvanceTo(first.Buffer.Start);
            if (first.Buffer.IsEmpty)
            {
                return;
            }
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            // The connection was closed, by either side, before its first byte.
            return;
        }

        connection.Features.Get<ConnectionPlace>()?.StopWaiting();
        await next(connection);
    }

    /// <summary>At the limit of trusted connections, the slot stays unauthenticated.</summary>
    public void Trust(ConnectionPlace place)
    {
        lock (_gate)
        {
            if (_trusted < limits.TrustedMax && RemoveUntrustedLocked(place))
            {
                _trusted++;
                place.IsTrusted = true;
            }
        }
    }

    public void Trust(ConnectionPlace place, CallerId who)
    {
        lock (_gate)
        {
            if (_trusted >= limits.TrustedMax || !RemoveUntrustedLocked(place))
            {
                return;
            }

            place.Share = _shares.TryTake(who);
            place.IsTrusted = place.Share is not null;
            if (place.IsTrusted)
            {
                _trusted++;
            }
            else
            {
                _surplus.AddLast(place.Node);
            }
        }
    }

    private ConnectionPlace? TryEnter(ConnectionContext connection)
    {
        IPAddress address = OriginOf(connection.RemoteEndPoint);
        ConnectionPlace? displaced = null;
        ConnectionPlace place;
        lock (_gate)
        {
            if (_trusted + _strangers.Count + _surplus.Count >= limits.Max)
            {
                displaced = FindDispensableLocked(address) ?? _surplus.First?.Value;
                if (displaced is null)
                {
                    return null;
                }

                RemoveUntrustedLocked(displaced);
            }

            place = new ConnectionPlace(this, connection, address, time.GetTimestamp());
            _strangers.AddLast(place.Node);
            _strangersOf[address] = _strangersOf.GetValueOrDefault(address) + 1;
        }

        displaced?.Close();
        if (displaced is not null)
        {
            metrics.Dropped(limits.Listener, ConnectionEnd.Displaced);
        }

        place.WaitFor(limits.BeginLimit, time, () => metrics.Dropped(limits.Listener, ConnectionEnd.Silent));
        return place;
    }

    /// <summary>Finds a slot to evict; null when the new connection must be rejected.</summary>
    private ConnectionPlace? FindDispensableLocked(IPAddress newcomer)
    {
        if (_strangers.First is not { } oldest)
        {
            return null;
        }

        (IPAddress busiest, int count) = _strangersOf.MaxBy(pair => pair.Value);
        if (count > _strangersOf.GetValueOrDefault(newcomer) + 1)
        {
            while (!oldest.Value.Address.Equals(busiest))
            {
                oldest = oldest.Next!;
            }

            return oldest.Value;
        }

        return time.GetElapsedTime(oldest.Value.Since) >= limits.Grace ? oldest.Value : null;
    }

    private bool RemoveUntrustedLocked(ConnectionPlace place)
    {
        if (place.Node.List is null)
        {
            return false;
        }

        if (place.Node.List == _surplus)
        {
            _surplus.Remove(place.Node);
            return true;
        }

        _strangers.Remove(place.Node);
        int left = _strangersOf[place.Address] - 1;
        if (left == 0)
        {
            _strangersOf.Remove(place.Address);
        }
        else
        {
            _strangersOf[place.Address] = left;
        }

        return true;
    }

    private void Leave(ConnectionPlace place)
    {
        lock (_gate)
        {
            if (!RemoveUntrustedLocked(place) && place.IsTrusted)
            {
                _trusted--;
                place.Share?.Dispose();
            }
        }
    }

    /// <summary>Groups IPv6 addresses by /64, because a client with one address controls the whole prefix.</summary>
    private static IPAddress OriginOf(EndPoint? remote)
    {
        if (remote is not IPEndPoint { Address: var address })
        {
            return IPAddress.None;
        }

        if (address.IsIPv4MappedToIPv6)
        {
            return address.MapToIPv4();
        }

        if (address.AddressFamily != System.Net.Sockets.AddressFamily.InterNetworkV6)
        {
            return address;
        }

        byte[] bytes = address.GetAddressBytes();
        bytes.AsSpan(8).Clear();
        return new IPAddress(bytes);
    }
}
