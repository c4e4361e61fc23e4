using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Admits an accepted socket after TLS and the shared-secret handshake, as configured, or otherwise after a first
/// frame. Until then it holds one of a few slots, for seconds at most. Thread safe.
/// </summary>
internal sealed class PeerAdmission
{
    private readonly PeerListenerOptions _options;
    private readonly NetworkServices _services;
    private readonly TlsCredentials? _tls;
    private readonly UnprovenPlaces _places;

    /// <exception cref="System.Security.Cryptography.CryptographicException">A certificate cannot be used.</exception>
    public PeerAdmission(PeerListenerOptions options, NetworkServices services)
    {
        _options = options;
        _services = services;
        _tls = options.Tls is null ? null : TlsCredentials.Load(options.Tls, services, reports: false);
        _places = new UnprovenPlaces(options.MaxUnproven, options.MaxUnprovenOfAddress);
        Refusals = new RefusalLog(services.Logger, services.Time);
    }

    public RefusalLog Refusals { get; }

    /// <summary>The number of connections not yet admitted.</summary>
    public int Waiting => _places.Count;

    /// <summary>Closes the socket and returns null if the peer fails authentication or times out.</summary>
    /// <param name="extraSlots">Slots beyond those of the options.</param>
    public async ValueTask<AdmittedPeer?> AdmitAsync(Socket socket, int extraSlots)
    {
        var address = AddressOf(socket);
        UnprovenPlaces.Visitor visitor = _places.Enter(address, socket, extraSlots);
        using var limit = new CancellationTokenSource(_options.BeginTimeout, _services.Time);
        string refusal = "";
        try
        {
            Stream stream = await SecureAsync(socket, limit.Token).ConfigureAwait(false);
            (AdmittedPeer? peer, refusal) = await BeginAsync(stream, limit.Token).ConfigureAwait(false);
            if (peer is not null)
            {
                return peer;
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            refusal = "its handshake timed out";
        }
        catch (Exception) when (visitor.IsDismissed)
        {
            refusal = "it was silent while others came";
        }
        catch (Exception exception)
        {
            // Refusals are aggregated per address, so that connection attempts cannot flood the log.
            refusal = (exception is AuthenticationException ? exception.GetBaseException() : exception).Message;
        }
        finally
        {
            _places.Leave(visitor);
        }

        if (refusal.Length > 0)
        {
            Refusals.Note(address, refusal);
            _services.Metrics?.ConnectionFailed(NetworkMetrics.Server);
        }

        socket.Dispose();
        return null;
    }

    public void Close() => _places.Close();

    /// <summary>The peer's address, with IPv4-mapped addresses normalized to IPv4.</summary>
    public static IPAddress AddressOf(Socket socket)
    {
        try
        {
            IPAddress address = (socket.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;
            return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        }
        catch (SocketException)
        {
            // The peer has already disconnected.
            return IPAddress.None;
        }
    }

    private async ValueTask<Stream> SecureAsync(Socket socket, CancellationToken token)
    {
        Stream stream = new NetworkStream(socket, ownsSocket: true);
        if (_tls is null)
        {
            return stream;
        }

        var secure = new SslStream(stream, leaveInnerStreamOpen: false);
        try
        {
            await secure.AuthenticateAsServerAsync(_tls.ForListener(), token).ConfigureAwait(false);
            return secure;
        }
        catch
        {
            await secure.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Returns the peer or the reason for refusal; neither if it disconnected before sending a header.
    /// </summary>
    private async ValueTask<(AdmittedPeer? Peer, string Refusal)> BeginAsync(Stream stream, CancellationToken token)
    {
        X509Certificate? certificate = (stream as SslStream)?.RemoteCertificate;
        PeerRoles roles = TlsCredentials.RolesOf(certificate);
        var peer = new AdmittedPeer(stream, IsProven: _tls is not null, roles, certificate);
        if (_tls is not null && _options.Secrets is null)
        {
            return (peer, "");
        }

        byte[] head = new byte[FrameHeader.EncodedLength];
        int count = await stream.ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false, token)
            .ConfigureAwait(false);
        if (count < head.Length)
        {
            return (null, "");
        }

        bool isHello = FrameHeader.TryRead(head, out FrameHeader header) == FrameError.None
            && (MessageType)header.Type == MessageType.Hello;
        if (_options.Secrets is { } secrets && isHello)
        {
            ReceivedFrame hello = await FrameExchange.ReadBodyAsync(stream, header, ProofCodec.MaxBody, token)
                .ConfigureAwait(false);
            (ClusterSecret? secret, string refusal) = await ProofExchange.AnswerAsync(
                stream, secrets, _options.Node, hello, token).ConfigureAwait(false);
            return (secret is null ? null : peer.With(secret), refusal);
        }

        return _options.Secrets is { IsRequired: true }
            ? (null, "it does not prove that it belongs to the cluster")
            : (peer with { Begun = head }, "");
    }
}

/// <summary>A peer that may send requests.</summary>
/// <param name="IsProven">False if it was admitted because authentication is not required.</param>
/// <param name="Roles">The roles that authorize its requests.</param>
/// <param name="Certificate">Null if it presented none.</param>
internal sealed record AdmittedPeer(Stream Stream, bool IsProven, PeerRoles Roles, X509Certificate? Certificate)
{
    /// <summary>The bytes already read from the peer.</summary>
    public ReadOnlyMemory<byte> Begun { get; init; }

    /// <summary>
    /// Marks the peer as authenticated, with the roles that both its certificate and the secret allow.
    /// </summary>
    public AdmittedPeer With(ClusterSecret secret) => this with
    {
        IsProven = true,
        Roles = secret.IsForGateways ? Roles & PeerRoles.Gateway : Roles,
    };
}
