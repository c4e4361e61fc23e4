using System.Net;
using Ambry.Access;
using Ambry.Gateway;
using Microsoft.AspNetCore.Connections;

namespace Ambry.Host.Connections;

/// <summary>
/// One connection slot. <see cref="ConnectionPlaces"/> guards its bookkeeping; the rest is thread safe.
/// </summary>
internal sealed class ConnectionPlace : IClientConnection
{
    private readonly ConnectionPlaces _places;
    private readonly ConnectionContext _connection;
    private ITimer? _patience;
    private volatile bool _isTrusted;

    public ConnectionPlace(ConnectionPlaces places, ConnectionContext connection, IPAddress address, long since)
    {
        _places = places;
        _connection = connection;
        Address = address;
        Since = since;
        Node = new LinkedListNode<ConnectionPlace>(this);
    }

    public IPAddress Address { get; }

    /// <summary>The timestamp at which the connection arrived.</summary>
    public long Since { get; }

    /// <summary>The slot's node in the list of unauthenticated or of surplus connections.</summary>
    public LinkedListNode<ConnectionPlace> Node { get; }

    /// <summary>Null unless the slot is trusted for a caller with a key.</summary>
    public FairShares.Share? Share { get; set; }

    public bool IsTrusted
    {
        get => _isTrusted;
        set => _isTrusted = value;
    }

    /// <inheritdoc/>
    public void Trust()
    {
        if (!_isTrusted)
        {
            _places.Trust(this);
        }
    }

    /// <inheritdoc/>
    public void Trust(Principal who)
    {
        if (!_isTrusted)
        {
            _places.Trust(this, CallerId.Of(who));
        }
    }

    /// <summary>Closes the connection if it stays silent for the given time.</summary>
    public void WaitFor(TimeSpan limit, TimeProvider time, Action passed) => _patience = time.CreateTimer(
        _ =>
        {
            passed();
            Close();
        },
        null,
        limit,
        Timeout.InfiniteTimeSpan);

    public void StopWaiting() => _patience?.Dispose();

    public void Close() => _connection.Abort(new ConnectionAbortedException("The place is needed for others."));
}
