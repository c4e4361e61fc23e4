using Ambry.Admin;
using Ambry.Configuration;
using Ambry.Host.Components;
using Ambry.Host.Connections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>The admin listener and its connection limits.</summary>
internal static class AdminEndpoint
{
    /// <summary>
    /// Slots for a few operators and scrapers, and more for health probes and for browsers, which open six each: a
    /// flood here must not starve S3 clients. A new connection is always admitted, so idle ones never block a probe.
    /// </summary>
    private static readonly ConnectionLimits Places = new("admin", 1_000, 100)
    {
        BeginLimit = TimeSpan.FromSeconds(10),
        Grace = TimeSpan.Zero,
    };

    private static readonly TimeSpan HeadLimit = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Creates the app. Its services, such as logging, work before <see cref="Serve"/> sets the routes.
    /// </summary>
    /// <param name="certificate">Null for a listener without TLS.</param>
    public static WebApplication Create(
        ListenAddress address, LogLevel level, ListenerCertificate? certificate = null)
    {
        WebApplication app = HttpServers.Create(address, Limit, level, certificate, Places, hasRouting: true);
        app.Use(new WrongPort(app.Services.GetRequiredService<ILogger<WrongPort>>()).InvokeAsync);
        return app;
    }

    public static void Serve(WebApplication app, AdminDispatcher dispatcher, AdminAccess access)
    {
        var logs = app.Services.GetRequiredService<ILoggerFactory>();
        new AdminServer(dispatcher, access, RefusalLog.Create(Places.Listener, app, logs).Note, logs).MapTo(app);
    }

    private static void Limit(KestrelServerOptions kestrel)
    {
        // The console's requests carry S3's keys and headers.
        S3Component.ConfigureKestrel(kestrel);
        kestrel.Limits.MaxRequestBodySize = 0;
        kestrel.Limits.RequestHeadersTimeout = HeadLimit;
        CallingSocket.AddTo(kestrel);
    }
}
