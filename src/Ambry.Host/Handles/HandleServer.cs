using System.Diagnostics.Metrics;
using System.Text;
using Ambry.Handles;
using Ambry.Host.Connections;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Handles;

/// <summary>The listener of the handle API. Who creates it starts it, drains it and disposes it.</summary>
internal sealed class HandleServer : IAsyncDisposable
{
    /// <summary>Far more than a CDN opens to one origin; each costs some tens of kilobytes.</summary>
    private static readonly ConnectionLimits Places = ConnectionLimits.Of("handles", 10_000);

    /// <summary>Twice the longest URL that is signed here, so that what was changed is refused with a reason.</summary>
    private const int RequestLineBytesMax = 16 * 1024;

    private const int HeadersBytesMax = 32 * 1024;
    private const int HeadersMax = 400;

    /// <summary>What a slow client is ahead of the reader.</summary>
    private const long ResponseBufferBytesMax = 128 * 1024;

    private readonly HandleOptions _options;

    private readonly Meter _meter;

    private HandleServer(HandleOptions options, WebApplication app, Meter meter)
    {
        _options = options;
        App = app;
        _meter = meter;
    }

    public WebApplication App { get; }

    /// <summary>Reads the files that the options name, and creates it.</summary>
    /// <param name="fault">Why /healthCheck says BAD; null while it says GOOD.</param>
    /// <exception cref="StartupException">The options have faults, or a file cannot be used.</exception>
    public static async Task<HandleServer> OpenAsync(
        HandleOptions options,
        IBlobRouter router,
        IIdSource ids,
        ILoggerFactory loggers,
        Func<string?> fault,
        CancellationToken token)
    {
        TimeProvider time = TimeProvider.System;
        SecretFile? file = options.KeyFile is { } path
            ? await SecretFile.LoadAsync(path, HandleOptionsRules.FaultOf, time, token)
            : null;
        ListenerCertificate? certificate = await ListenerCertificate.TryLoadAsync(options.Tls, token);
        return Create(options, router, time, ids, loggers, fault, new HandleKeys(options.Keys, file), certificate);
    }

    /// <param name="fault">Why /healthCheck says BAD; null while it says GOOD.</param>
    /// <param name="keys">Null for those of the options alone.</param>
    /// <param name="certificate">Null for a listener without TLS.</param>
    /// <exception cref="StartupException">The options have faults; all of them stand in its message.</exception>
    public static HandleServer Create(
        HandleOptions options,
        IBlobRouter router,
        TimeProvider time,
        IIdSource ids,
        ILoggerFactory loggers,
        Func<string?> fault,
        HandleKeys? keys = null,
        ListenerCertificate? certificate = null)
    {
        var faults = HandleOptionsRules.Validate(options);
        if (faults.Count > 0)
        {
            throw new StartupException(string.Join(' ', faults));
        }

        var app = HttpServers.Create(
            options.Listen, kestrel => Limit(kestrel, options), LogLevel.Warning, certificate, Places);
        var meter = new Meter(HandleMetrics.MeterName);
        var parts = new HandleApiParts(
            router,
            keys ?? new HandleKeys(options.Keys, null),
            new HandleMetrics(meter),
            RefusalLog.Create(Places.Listener, app, loggers).Note,
            fault);
        var api = new HandleApi(options, parts, time, ids, loggers.CreateLogger<HandleApi>());
        app.Run(api.InvokeAsync);
        return new HandleServer(options, app, meter);
    }

    /// <exception cref="StartupException">The port is taken, or the address is not this machine's.</exception>
    public Task StartAsync(CancellationToken token) =>
        HttpServers.StartAsync(App, _options.Listen, "handle.listen", token);

    /// <summary>False when requests under way had to be cut off.</summary>
    public Task<bool> DrainAsync(TimeSpan limit) => HttpServers.DrainAsync(App, limit);

    public async ValueTask DisposeAsync()
    {
        await App.DisposeAsync();
        _meter.Dispose();
    }

    private static void Limit(KestrelServerOptions kestrel, HandleOptions options)
    {
        kestrel.AllowSynchronousIO = false;

        // Bytes go through as they are, one character each, so that metadata comes back as it was sent.
        kestrel.RequestHeaderEncodingSelector = _ => Encoding.Latin1;
        kestrel.ResponseHeaderEncodingSelector = _ => Encoding.Latin1;
        var limits = kestrel.Limits;
        limits.MaxRequestBodySize = null;
        limits.MaxRequestLineSize = RequestLineBytesMax;
        limits.MaxRequestHeaderCount = HeadersMax;
        limits.MaxRequestHeadersTotalSize = HeadersBytesMax;
        limits.MaxResponseBufferSize = ResponseBufferBytesMax;
        limits.MinRequestBodyDataRate = new MinDataRate(options.BodyBytesPerSecondMin, options.BodyRateGracePeriod);
    }
}
