using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Ambry.Configuration;
using Ambry.Network;

namespace Ambry.Sites.Transport;

/// <summary>
/// Calls other sites over HTTP/1.1 with mutual TLS. Each call has a connection to itself, so no flow-control window
/// limits a link with long round trips. Thread safe; <c>_gate</c> guards the pools.
/// </summary>
internal sealed class SiteLink(SiteCertificate certificate, string? ownAddress) : ISiteLink, IDisposable
{
    /// <summary>More than the addresses of a whole group. Only addresses that have changed fill it.</summary>
    private const int PoolsMax = 256;

    /// <summary>Further calls queue.</summary>
    private const int ConnectionsMax = 256;

    private const int RefusalBytesMax = 4096;

    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(5);

    /// <summary>A new connection costs three round trips and a slow start.</summary>
    private static readonly TimeSpan IdleLimit = SiteEndpoint.IdleLimit / 2;

    /// <summary>How soon a busy link follows a change of DNS.</summary>
    private static readonly TimeSpan ConnectionLife = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<(Uri Origin, string Fingerprint), HttpMessageInvoker> _pools = [];
    private bool _isDisposed;

    public string? Address => ownAddress;

    public async ValueTask<string> GetFingerprintAsync(CancellationToken token) =>
        SiteCertificate.FingerprintOf((await certificate.GetAsync(token)).TargetCertificate);

    public async ValueTask<Stream> CallAsync(
        string address, string fingerprint, string operation, byte[] request, CancellationToken token)
    {
        Uri origin = SiteSettings.ToUrl(address)
            ?? throw new IOException($"'{address}' is not HOST:PORT; correct site.address at that site");
        HttpMessageInvoker pool = PoolOf(origin, fingerprint, await certificate.GetAsync(token));
        using var message = new HttpRequestMessage(HttpMethod.Post, new Uri(origin, SiteEndpoint.Prefix + operation))
        {
            Content = new ByteArrayContent(request),
        };
        HttpResponseMessage? response = null;
        try
        {
            response = await pool.SendAsync(message, token);
            Stream body = await response.Content.ReadAsStreamAsync(token);
            if (response.StatusCode != HttpStatusCode.OK)
            {
                throw await ReadRefusalAsync(response.StatusCode, body, token);
            }

            var answer = new SiteAnswerStream(address, response, body);
            response = null;
            return answer;
        }
        catch (Exception fault) when (LinkFaults.IsOfTransport(fault))
        {
            throw LinkFaults.Translate(address, fault, token);
        }
        finally
        {
            response?.Dispose();
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            ClearLocked();
        }
    }

    /// <summary>503 comes from a gateway that starts, stops or has lost its store, so it is no refusal.</summary>
    private static async Task<IOException> ReadRefusalAsync(
        HttpStatusCode status, Stream body, CancellationToken token)
    {
        byte[] text = new byte[RefusalBytesMax];
        int length = await body.ReadAtLeastAsync(text, text.Length, throwOnEndOfStream: false, token);
        string message = length == 0
            ? $"it answers with status {(int)status}; see its log"
            : string.Concat(Encoding.UTF8.GetString(text, 0, length).Select(one => char.IsControl(one) ? ' ' : one));
        return status == HttpStatusCode.ServiceUnavailable
            ? new IOException(message, new HttpRequestException(null, null, status))
            : new SiteRefusedException(message);
    }

    private static HttpMessageInvoker CreatePool(Uri origin, string fingerprint, SslStreamCertificateContext own)
    {
        // A peer or an invitation names the address, so it may be private, but not that of instance metadata.
        var guard = new OutboundGuard([origin.AbsoluteUri], SiteSettings.AddressKey.Name) { IsListedByCall = true };
        SocketsHttpHandler handler = OutboundConnections.CreateHandler(guard, ConnectLimit);
        OutboundConnections.UseKeepAlive(handler);
        handler.PooledConnectionLifetime = ConnectionLife;
        handler.PooledConnectionIdleTimeout = IdleLimit;
        handler.MaxConnectionsPerServer = ConnectionsMax;
        handler.ActivityHeadersPropagator = null;
        handler.SslOptions = new SslClientAuthenticationOptions
        {
            ClientCertificateContext = own,
            CertificateChainPolicy = SiteCertificate.CreateOfflinePolicy(),
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = (_, presented, _, _) => RequirePinned(presented, fingerprint),
        };
        return new HttpMessageInvoker(handler);
    }

    /// <summary>Throws instead of returning false, so that the caller can tell this cause from others.</summary>
    private static bool RequirePinned(X509Certificate? presented, string fingerprint)
    {
        bool isPinned = presented is not null && SiteCertificate.FingerprintOf(presented) == fingerprint;
        return isPinned ? isPinned : throw new AuthenticationException(LinkFaults.WrongCertificate);
    }

    private HttpMessageInvoker PoolOf(Uri origin, string fingerprint, SslStreamCertificateContext own)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                throw new IOException("this process is stopping");
            }

            if (!_pools.TryGetValue((origin, fingerprint), out HttpMessageInvoker? pool))
            {
                if (_pools.Count >= PoolsMax)
                {
                    ClearLocked();
                }

                _pools[(origin, fingerprint)] = pool = CreatePool(origin, fingerprint, own);
            }

            return pool;
        }
    }

    /// <summary>Calls that have a connection keep it until they end.</summary>
    private void ClearLocked()
    {
        foreach (HttpMessageInvoker pool in _pools.Values)
        {
            pool.Dispose();
        }

        _pools.Clear();
    }
}
