using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Connects to nodes by their routes, with the mutual authentication that the options require. Thread safe.
/// </summary>
internal sealed class PeerDialer
{
    private static readonly TimeSpan HandshakeMin = TimeSpan.FromSeconds(1);

    private readonly NetworkServices _services;
    private readonly TimeSpan _connectTimeout;
    private readonly TimeSpan _handshakeTimeout;
    private readonly FrozenDictionary<DataNodeId, DataNodeId> _routes;
    private readonly Func<DataNodeId, DataNodeId>? _locate;
    private readonly Func<DataNodeId, DataNodeId> _redirect;
    private readonly Func<DataNodeId, ValueTask<bool>>? _mayDial;
    private readonly ConcurrentDictionary<string, HostAddresses> _hosts = new();
    private readonly TlsCredentials? _tls;
    private readonly PeerSecrets? _secrets;

    /// <summary>The last authentication result per node, so that only changes are logged.</summary>
    private readonly ConcurrentDictionary<DataNodeId, ProofOutcome> _outcomes = new();

    public PeerDialer(TcpPeerClientOptions options, NetworkServices services)
    {
        _services = services;
        _connectTimeout = options.ConnectTimeout;
        _handshakeTimeout = 2 * _connectTimeout > HandshakeMin ? 2 * _connectTimeout : HandshakeMin;
        _routes = options.Routes.ToFrozenDictionary(route => route.To, route => route.Via);
        _locate = options.Locate;
        _redirect = options.Redirect ?? (address => address);
        _mayDial = options.MayDialAsync;
        _tls = options.Tls is null ? null : TlsCredentials.Load(options.Tls, services, reports: true);
        _secrets = options.Secrets;
    }

    /// <summary>Checks for a renewed or expiring certificate, even without new connections.</summary>
    public void Sweep() => _tls?.Look();

    /// <summary>Returns null if the node is unreachable or fails authentication.</summary>
    public async Task<ClientConnection?> DialAsync(DataNodeId node) =>
        await DialSocketAsync(node).ConfigureAwait(false) is { } made
            ? new ClientConnection(node, made.Stream, made.Socket, _services)
            : null;

    /// <summary>Like <see cref="DialAsync"/>, but returns the stream before any request is sent.</summary>
    public async Task<Stream?> DialStreamAsync(DataNodeId node) =>
        (await DialSocketAsync(node).ConfigureAwait(false))?.Stream;

    /// <summary>Connects and authenticates once, only to learn the outcome. Returns null if both succeed.</summary>
    public async Task<DialFault?> DiagnoseAsync(DataNodeId node)
    {
        try
        {
            using Stream stream = (await OpenAsync(node).ConfigureAwait(false)).Stream;
            using var limit = new CancellationTokenSource(_handshakeTimeout, _services.Time);
            ProofOutcome outcome = _secrets is null
                ? ProofOutcome.Proven
                : await ProofExchange.OfferAsync(stream, _secrets.Own, node, limit.Token).ConfigureAwait(false);
            return outcome switch
            {
                ProofOutcome.Proven => _mayDial is null || await _mayDial(node).ConfigureAwait(false)
                    ? null
                    : new DialFault("does not reach this process under its node's name"),
                ProofOutcome.Refused => new DialFault("rejects the secret", true),
                ProofOutcome.NotAsked => new DialFault("has no secret, or another name in the cluster map", true),
                _ => new DialFault("does not prove that it has the secret", true),
            };
        }
        catch (AuthenticationException fault)
        {
            return new DialFault($"fails the TLS handshake ({fault.GetBaseException().Message})", true);
        }
        catch (SocketException fault)
        {
            return new DialFault($"is unreachable ({fault.Message})");
        }
        catch (OperationCanceledException)
        {
            return new DialFault("does not answer in time");
        }
        catch (IOException)
        {
            return new DialFault("ends the handshake: it may be stopping, be no node, or have other TLS settings");
        }
    }

    private async Task<DialledPeer?> DialSocketAsync(DataNodeId node)
    {
        try
        {
            if (_mayDial is not null && !await _mayDial(node).ConfigureAwait(false))
            {
                return null;
            }

            DialledPeer peer = await OpenAsync(node).ConfigureAwait(false);
            if (_secrets is null || await ProveAsync(peer.Stream, node, _secrets).ConfigureAwait(false))
            {
                return peer;
            }

            // This connection has carried frames, and only a fresh one can become a stream.
            await peer.Stream.DisposeAsync().ConfigureAwait(false);
            return _secrets.IsRequired ? null : await OpenAsync(node).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            Log.ConnectFailed(_services.Logger, exception, node);
            _services.Metrics?.ConnectionFailed(NetworkMetrics.Client);
            return null;
        }
    }

    private async Task<DialledPeer> OpenAsync(DataNodeId node)
    {
        // A route leads to a host under its own name. A located host has a new name, also in its certificate.
        DataNodeId named = _locate is null || _routes.ContainsKey(node) ? node : _locate(node);
        Socket socket = await ConnectAsync(_redirect(_routes.GetValueOrDefault(node, named))).ConfigureAwait(false);
        try
        {
            Stream stream = new NetworkStream(socket, ownsSocket: true);
            if (_tls is not null)
            {
                stream = await HandshakeAsync(stream, named.Host).ConfigureAwait(false);
            }

            return new DialledPeer(stream, socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Returns whether both ends have the secret. A broken connection is not an authentication result.
    /// </summary>
    private async Task<bool> ProveAsync(Stream stream, DataNodeId node, PeerSecrets secrets)
    {
        using var limit = new CancellationTokenSource(_handshakeTimeout, _services.Time);
        ProofOutcome outcome;
        try
        {
            outcome = await ProofExchange.OfferAsync(stream, secrets.Own, node, limit.Token).ConfigureAwait(false);
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        Report(node, outcome, secrets.IsRequired);
        return outcome == ProofOutcome.Proven;
    }

    private void Report(DataNodeId node, ProofOutcome outcome, bool isRequired)
    {
        ProofOutcome before = _outcomes.GetValueOrDefault(node, ProofOutcome.Proven);
        _outcomes[node] = outcome;
        if (outcome == before)
        {
            return;
        }

        if (outcome == ProofOutcome.Proven)
        {
            Log.PeerBelongs(_services.Logger, node);
        }
        else if (isRequired)
        {
            Log.PeerNotBelonging(_services.Logger, node, outcome);
        }
        else
        {
            Log.PeerUnproven(_services.Logger, node, outcome);
        }
    }

    /// <summary>Tries the host's addresses in turn. Each has the whole connect timeout.</summary>
    private async Task<Socket> ConnectAsync(DataNodeId address)
    {
        IPAddress[] found = await _hosts.GetOrAdd(address.Host, host => new HostAddresses(host, _services))
            .FindAsync().ConfigureAwait(false);
        for (int i = 0; ; i++)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            try
            {
                SocketSettings.Apply(socket);
                using var limit = new CancellationTokenSource(_connectTimeout, _services.Time);
                await socket.ConnectAsync(found[i], address.Port, limit.Token).ConfigureAwait(false);
                return socket;
            }
            catch
            {
                socket.Dispose();
                if (i == found.Length - 1)
                {
                    throw;
                }
            }
        }
    }

    private async Task<Stream> HandshakeAsync(Stream stream, string host)
    {
        using var limit = new CancellationTokenSource(_handshakeTimeout, _services.Time);
        var secure = new SslStream(stream, leaveInnerStreamOpen: false);
        await secure.AuthenticateAsClientAsync(_tls!.ForClient(host), limit.Token).ConfigureAwait(false);
        return secure;
    }
}

/// <summary>A connection that has carried no request yet.</summary>
/// <param name="Socket">The underlying socket, owned by the stream.</param>
internal sealed record DialledPeer(Stream Stream, Socket Socket);
