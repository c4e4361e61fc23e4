using System.Diagnostics.Metrics;
using System.Text;
using Ambry.Configuration;
using Ambry.Feed;
using Ambry.Handles;
using Ambry.Host.Connections;
using Ambry.Metadata.Feed;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.WebConsole;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Handles;

/// <summary>The listener of the handle API. Its creator starts, drains and disposes it.</summary>
internal sealed class HandleServer : IAsyncDisposable
{
    /// <summary>Far more than a CDN opens to one origin; each costs some tens of kilobytes.</summary>
    private static readonly ConnectionLimits Places = ConnectionLimits.Of("handles", 10_000);

    /// <summary>Twice the longest signed URL, so that an altered URL is still rejected with a reason.</summary>
    private const int RequestLineBytesMax = 16 * 1024;

    private const int HeadersBytesMax = 32 * 1024;
    private const int HeadersMax = 400;

    /// <summary>How far the blob reader may run ahead of a slow client.</summary>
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

    /// <summary>Reads the files that the options name, and creates the server.</summary>
    /// <param name="fault">Returns why /healthCheck reports BAD; null for GOOD.</param>
    /// <exception cref="StartupException">The options are invalid, or a file is unusable.</exception>
    public static async Task<HandleServer> OpenAsync(
        HandleOptions options,
        IBlobRouter router,
        IIdSource ids,
        ILoggerFactory loggers,
        Func<string?> fault,
        CancellationToken token,
        BlobRecorder? changes = null)
    {
        TimeProvider time = TimeProvider.System;
        SecretFile? file = options.KeyFile is { } path
            ? await SecretFile.LoadAsync(path, HandleOptionsRules.FaultOf, time, token)
            : null;
        ListenerCertificate? certificate = await ListenerCertificate.TryLoadAsync(options.Tls, token);
        return Create(
            options, router, time, ids, loggers, fault, new HandleKeys(options.Keys, file), certificate, changes);
    }

    /// <param name="fault">Returns why /healthCheck reports BAD; null for GOOD.</param>
    /// <param name="keys">Null to use only the keys in the options.</param>
    /// <param name="certificate">Null for a listener without TLS.</param>
    /// <exception cref="StartupException">The options are invalid; the message lists all errors.</exception>
    public static HandleServer Create(
        HandleOptions options,
        IBlobRouter router,
        TimeProvider time,
        IIdSource ids,
        ILoggerFactory loggers,
        Func<string?> fault,
        HandleKeys? keys = null,
        ListenerCertificate? certificate = null,
        BlobRecorder? changes = null)
    {
        var faults = HandleOptionsRules.Validate(options);
        if (faults.Count > 0)
        {
            throw new StartupException(string.Join(' ', faults));
        }

        var app = HttpServers.Create(
            options.Listen, kestrel => Limit(kestrel, options), LogLevel.Warning, certificate, Places);
        var meter = new Meter(HandleMetrics.MeterName);
        var setup = new HandleApiSetup(
            router,
            keys ?? new HandleKeys(options.Keys, null),
            new HandleMetrics(meter),
            RefusalLog.Create(Places.Listener, app, loggers).Note,
            fault)
        {
            OnChanged = changes is null ? null : change =>
                changes.RecordAsync(OriginOf(change), change.Id, change.SizeBytes),
        };
        var api = new HandleApi(options, setup, time, ids, loggers.CreateLogger<HandleApi>());
        app.Run(StoredPages.Confine(api.InvokeAsync, options.ConsoleUrl));
        return new HandleServer(options, app, meter);
    }

    /// <exception cref="StartupException">The port is taken, or the address is not this machine's.</exception>
    public Task StartAsync(CancellationToken token) =>
        HttpServers.StartAsync(App, _options.Listen, "handle.listen", token);

    /// <summary>False when in-flight requests had to be aborted.</summary>
    public Task<bool> DrainAsync(TimeSpan limit) => HttpServers.DrainAsync(App, limit);

    public async ValueTask DisposeAsync()
    {
        await App.DisposeAsync();
        _meter.Dispose();
    }

    private static ChangeOrigin OriginOf(BlobChange change) => new(
        change.Operation switch
        {
            HandleOperation.DeleteBlob => ChangeCause.Delete,
            HandleOperation.Undelete => ChangeCause.Undelete,
            HandleOperation.UpdateTtl => ChangeCause.UpdateTtl,
            _ => ChangeCause.Put,
        },
        Address: change.Address,
        RequestId: change.RequestId);

    private static void Limit(KestrelServerOptions kestrel, HandleOptions options)
    {
        kestrel.AllowSynchronousIO = false;
        CallingSocket.AddTo(kestrel);

        // Map each byte to one character, so that metadata is returned exactly as it was sent.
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
