using System.Net.Security;
using System.Net.Sockets;
using Ambry.Configuration;
using Ambry.Host.Connections;
using Ambry.Identity.Secrets;
using Ambry.Network;
using Ambry.Sites.Transport;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>
/// The listener for other sites. It accepts any client certificate; the site's service decides by the fingerprint. Its
/// own certificate is in the metadata store, so handshakes fail until that store is available. Thread safe.
/// </summary>
internal sealed class SiteListener : IAsyncDisposable
{
    /// <summary>Callers outside the group cannot take the slots of its members.</summary>
    private static readonly ConnectionLimits Places = new("site", Max: 2048, TrustedMax: 1920);

    /// <summary>Short, because all calls are cancelled first.</summary>
    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stop = new();
    private readonly ServerNode _node;
    private readonly ListenAddress _address;
    private readonly WebApplication _app;
    private volatile SiteCertificate? _certificate;

    /// <param name="logOutput">Null for the console.</param>
    public SiteListener(ListenAddress address, ServerNode node, LogLevel level, ILoggerProvider? logOutput)
    {
        (_address, _node) = (address, node);
        _app = HttpServers.Create(
            address, SiteEndpoint.ConfigureKestrel, level, places: Places, logOutput: logOutput, secure: Secure);
        _app.Run(new SiteEndpoint(() => node.Sites?.Service, TimeProvider.System, _stop.Token).InvokeAsync);
    }

    /// <inheritdoc cref="HttpServers.StartAsync"/>
    public Task StartAsync(string option, CancellationToken token) =>
        HttpServers.StartAsync(_app, _address, option, token);

    /// <summary>Cancels the running calls, which peers repeat, and waits for their end.</summary>
    public async Task DrainAsync()
    {
        if (!_stop.IsCancellationRequested)
        {
            await _stop.CancelAsync();
            await HttpServers.DrainAsync(_app, DrainLimit);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await DrainAsync();
        await _app.DisposeAsync();
        _stop.Dispose();
    }

    private void Secure(ListenOptions listen)
    {
        listen.Protocols = HttpProtocols.Http1;
        listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = PrepareAsync });
    }

    private async ValueTask<SslServerAuthenticationOptions> PrepareAsync(TlsHandshakeCallbackContext handshake)
    {
        if (handshake.Connection.Features.Get<IConnectionSocketFeature>()?.Socket is Socket socket)
        {
            OutboundConnections.UseKeepAlive(socket);
        }

        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = await FindCertificateAsync(handshake.CancellationToken)
                ?? throw new IOException("The site's certificate is not available yet."),
            ClientCertificateRequired = true,
            CertificateChainPolicy = SiteCertificate.CreateOfflinePolicy(),
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
        };
    }

    /// <summary>Only an open gateway creates the certificate, because its key ring has been checked.</summary>
    private async ValueTask<SslStreamCertificateContext?> FindCertificateAsync(CancellationToken token)
    {
        if (_node.MetadataStore.Settings is not { } settings)
        {
            return null;
        }

        SiteCertificate certificate = _certificate ??= new SiteCertificate(new OutboundSecrets(settings, _node.Seal));
        return _node.Sites is null ? await certificate.FindAsync(token) : await certificate.GetAsync(token);
    }
}
