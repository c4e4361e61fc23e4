using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Serves blob and metadata store requests over TCP. A request for a service that it lacks is a bad request. The
/// options bound all its resources; at a limit it stops reading. Thread safe.
/// </summary>
public sealed class PeerListener : IPeerListener
{
    /// <summary>Linux's default maximum. Members connect once for each shard when they start.</summary>
    private const int Backlog = 4096;

    /// <summary>Two small and the bulk connections each for blobs and for metadata, and two for audits.</summary>
    private const int ConnectionsPerNode = (2 * (2 + TcpPeerClientOptions.BulkConnectionsMax)) + 2;

    /// <summary>The timeout resolution, and how often a drain checks for completion.</summary>
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>The delay after accept fails for lack of resources, so that the loop does not spin.</summary>
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly PeerListenerOptions _options;
    private readonly NetworkServices _services;
    private readonly PeerAdmission _admission;
    private readonly ByteGate _gate;
    private readonly ListenerServices _listener;
    private readonly RequestDispatcher _dispatcher;
    private readonly Socket _socket;
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<ServerConnection, Task> _connections = new();
    private readonly SweepTimer _sweeps;
    private Task _accepting = Task.CompletedTask;
    private int _open;
    private bool _isFull;
    private int _isDisposed;
    private volatile bool _isDraining;

    /// <summary>
    /// The deny list version that open connections were last checked against. Only the sweep uses it.
    /// </summary>
    private object? _refusedEdition;

    /// <exception cref="System.Security.Cryptography.CryptographicException">A certificate cannot be used.</exception>
    public PeerListener(PeerListenerOptions options, IPeerService? service, NetworkServices services)
        : this(options, service, null, services)
    {
    }

    /// <param name="blobs">Null for a node without disks.</param>
    /// <param name="metadataStore">Null for a node that is not a metadata replica.</param>
    /// <exception cref="System.Security.Cryptography.CryptographicException">A certificate cannot be used.</exception>
    public PeerListener(
        PeerListenerOptions options, IPeerService? blobs, IMetadataService? metadataStore, NetworkServices services)
    {
        _options = options;
        _services = services;
        _admission = new PeerAdmission(options, services);
        _gate = new ByteGate(options.MaxBytesInFlight);
        _listener = new ListenerServices(blobs, metadataStore, options.MaxStreams, _admission.Refusals)
        {
            Reporter = options.Reporter,
            Auditor = options.Auditor,
        };
        _dispatcher = new RequestDispatcher(_listener, _gate, services, _stopping.Token);
        _socket = new Socket(options.Listen.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        _sweeps = new SweepTimer(services, SweepPeriod, Sweep);
    }

    /// <summary>Where it listens, once it was started.</summary>
    public IPEndPoint LocalEndPoint => (IPEndPoint)_socket.LocalEndPoint!;

    /// <summary>Content held in memory for all connections; never above the option's bound.</summary>
    internal long BytesInFlight => _gate.Held;

    /// <summary>The number of connections that are streams.</summary>
    internal int StreamCount => _listener.Streams;

    /// <summary>The number of open, admitted connections.</summary>
    internal int ConnectionCount => _connections.Count;

    /// <summary>The number of connections not yet admitted.</summary>
    internal int WaitingCount => _admission.Waiting;

    public IReadOnlyCollection<IPAddress> UnprovenPeers => _connections.Keys
        .Where(connection => !connection.IsProven).Select(connection => connection.Address).ToHashSet();

    private int MaxConnections =>
        _options.MaxConnections + (ConnectionsPerNode * _options.NodeCount()) + _listener.StreamsNeeded;

    /// <summary>Binds and starts serving.</summary>
    /// <exception cref="SocketException">The address is in use.</exception>
    public void Start()
    {
        if (_options.Listen.Address.Equals(IPAddress.IPv6Any))
        {
            // This stands for all addresses, also those of IPv4.
            _socket.DualMode = true;
        }

        _socket.Bind(_options.Listen);
        _socket.Listen(Backlog);
        Log.Listening(_services.Logger, LocalEndPoint);
        _accepting = AcceptAsync();
    }

    /// <summary>
    /// Stops accepting connections, sends GoAway, and finishes running requests for at most
    /// <see cref="PeerListenerOptions.DrainTimeout"/>. Then closes the remaining connections.
    /// </summary>
    public async Task DrainAsync(CancellationToken token)
    {
        _isDraining = true;
        _socket.Dispose();
        await _accepting.ConfigureAwait(false);
        Log.Draining(_services.Logger, _connections.Count);
        foreach ((ServerConnection connection, _) in _connections)
        {
            connection.SendAway();
        }

        // Peers close after their last response, because only they know that no request is in flight.
        Task drained = Task.WhenAll(_connections.Values);
        try
        {
            await drained.WaitAsync(_options.DrainTimeout, _services.Time, token).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            Log.DrainOverdue(_services.Logger, _connections.Count);
        }

        await DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Closes everything at once. Call <see cref="DrainAsync"/> first for a graceful stop.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        _isDraining = true;
        _socket.Dispose();
        await _accepting.ConfigureAwait(false);
        await _sweeps.DisposeAsync().ConfigureAwait(false);
        await _stopping.CancelAsync().ConfigureAwait(false);
        foreach ((ServerConnection connection, _) in _connections)
        {
            connection.Dispose();
        }

        _admission.Close();
        await Task.WhenAll(_connections.Values).ConfigureAwait(false);
    }

    private async Task AcceptAsync()
    {
        while (!_isDraining)
        {
            try
            {
                _ = ServeAsync(await _socket.AcceptAsync().ConfigureAwait(false));
            }
            catch (Exception) when (_isDraining)
            {
                return;
            }
            catch (Exception exception)
            {
                Log.AcceptFailed(_services.Logger, exception);
                await Task.Delay(AcceptPause, _services.Time).ConfigureAwait(false);
            }
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        try
        {
            SocketSettings.Apply(socket);
            if (await _admission.AdmitAsync(socket, _listener.StreamsNeeded).ConfigureAwait(false) is { } peer)
            {
                await TakeAsync(socket, peer).ConfigureAwait(false);
            }
        }
        catch (Exception exception)
        {
            Log.ConnectionBroken(_services.Logger, exception, null);
        }
        finally
        {
            socket.Dispose();
        }
    }

    /// <summary>Serves an admitted peer, unless the connection limit is reached.</summary>
    private async Task TakeAsync(Socket socket, AdmittedPeer peer)
    {
        if (Interlocked.Increment(ref _open) > MaxConnections)
        {
            // Logs the overload once, not for every connection.
            if (!Interlocked.Exchange(ref _isFull, true))
            {
                Log.TooManyConnections(_services.Logger, socket.RemoteEndPoint, MaxConnections);
            }

            await peer.Stream.DisposeAsync().ConfigureAwait(false);
            Release();
            return;
        }

        _services.Metrics?.Opened(NetworkMetrics.Server);
        try
        {
            await ServeAsync(socket, peer).ConfigureAwait(false);
        }
        finally
        {
            Release();
            _services.Metrics?.Closed(NetworkMetrics.Server);
        }
    }

    private void Release()
    {
        if (Interlocked.Decrement(ref _open) <= MaxConnections / 2)
        {
            Volatile.Write(ref _isFull, false);
        }
    }

    private async Task ServeAsync(Socket socket, AdmittedPeer peer)
    {
        using var connection = new ServerConnection(peer, socket, _options, _listener, _dispatcher, _gate, _services);
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _connections[connection] = ended.Task;
        try
        {
            // The connection may have arrived while the others were being drained or closed.
            if (_isDraining)
            {
                connection.SendAway();
            }

            if (Volatile.Read(ref _isDisposed) != 0)
            {
                return;
            }

            await connection.RunAsync().ConfigureAwait(false);
        }
        finally
        {
            _connections.TryRemove(connection, out _);
            ended.SetResult();
        }
    }

    private void Sweep()
    {
        try
        {
            long now = _services.Time.GetTimestamp();
            object? refused = _options.Tls?.Refused?.Edition;
            foreach ((ServerConnection connection, _) in _connections)
            {
                connection.Sweep(now);
                if (refused != _refusedEdition && _options.Tls!.Refused!.Has(connection.Certificate))
                {
                    _admission.Refusals.Note(connection.Address, "its certificate is refused by now");
                    connection.Dispose();
                }
            }

            _refusedEdition = refused;

            _admission.Refusals.Sweep(now);
        }
        catch (Exception exception)
        {
            Log.SweepFailed(_services.Logger, exception);
        }
    }
}
