using System.Diagnostics.Metrics;
using Ambry.Host.Admin;
using Ambry.Host.Components;
using Ambry.Host.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Dev;

/// <summary>
/// The lifecycle of `ambry dev`: admin listener, store, S3 listener, ready; then, on SIGTERM or SIGINT, not ready,
/// drain, flush, exit 0. Any failure closes everything, prints one line on stderr and exits with 1; a verbose run logs
/// the details.
/// </summary>
internal static class DevServer
{
    /// <summary>Short, because admin responses are fast.</summary>
    private static readonly TimeSpan AdminDrainLimit = TimeSpan.FromSeconds(1);

    public static Task<int> RunAsync(DevOptions options, CancellationToken token) => ProcessLife.RunAsync(
        stop => ServeAsync(options, stop),
        options.DrainLimit,
        "Run it with --verbose to see where.",
        ignoresSecondTerm: false,
        token);

    /// <summary>False when the drain had to abort requests.</summary>
    private static async Task<bool> ServeAsync(DevOptions options, CancellationToken stop)
    {
        var level = options.Verbose ? LogLevel.Debug : LogLevel.Warning;
        ListenerCertificate? certificate = await ListenerCertificate.TryLoadAsync(options.Tls, stop);
        await using var front = HttpServers.Create(
            options.Listen, S3Component.ConfigureKestrel, level, certificate, S3Component.Places);
        var logs = front.Services.GetRequiredService<ILoggerFactory>();
        var logger = logs.CreateLogger("Ambry.Host");
        try
        {
            return await ServeAsync(options, front, logs, logger, stop);
        }
        catch (Exception fault) when (fault is not OperationCanceledException || !stop.IsCancellationRequested)
        {
            Log.Failed(logger, fault);
            throw;
        }
    }

    private static async Task<bool> ServeAsync(
        DevOptions options, WebApplication front, ILoggerFactory logs, ILogger logger, CancellationToken stop)
    {
        long started = TimeProvider.System.GetTimestamp();
        var readiness = new ReadinessState();
        EmbeddedStore? store = null;
        using var metrics = new MetricsText();
        ListenerCertificate? certificate = await ListenerCertificate.TryLoadAsync(options.AdminTls, stop);
        await using var admin = AdminServer.Create(options.Admin, LogLevel.Warning, certificate);
        AdminAccess access = await AdminAccess.OpenAsync(
            options.Admin, options.AdminToken is { } given ? [AdminTokenSetting.First(given)] : [], stop);
        AdminServer.Serve(admin, DevRoutes.Create(readiness, () => store, metrics), access);
        await HttpServers.StartAsync(admin, options.Admin, "--admin", stop);
        if (!Directory.Exists(options.DataFolder))
        {
            if (Path.Exists(options.DataFolder))
            {
                throw new StartupException($"--data: {options.DataFolder} is a file; it must be a folder.");
            }

            await RequireFreeAsync(options.Listen, stop);
        }

        bool isNewStore = !Path.Exists(Path.Combine(options.DataFolder, DevLayout.FileName));
        bool drained;
        var meters = front.Services.GetRequiredService<IMeterFactory>();
        await using (store = await EmbeddedStore.OpenAsync(ToEmbedded(options), logs, meters, stop))
        {
            if (options.AdminToken is null)
            {
                AdminTokenSetting made = await AdminTokenFile.FindAsync(options.DataFolder, stop);
                access.Use(await AdminTokens.LoadAsync([made], TimeProvider.System, stop));
            }

            front.Run(store.Gateway.InvokeAsync);
            await HttpServers.StartAsync(front, options.Listen, "--listen", stop);
            readiness.SetReady();
            var startup = TimeProvider.System.GetElapsedTime(started);
            await Console.Out.WriteAsync(Banner.Render(
                options, store.Credentials, startup, isTerminal: !Console.IsOutputRedirected, isNewStore));
            await ProcessLife.WaitAsync(stop);
            readiness.SetUnready("draining");
            Log.Draining(logger);
            drained = await HttpServers.DrainAsync(front, options.DrainLimit);
        }

        Log.Stopped(logger);
        await HttpServers.DrainAsync(admin, AdminDrainLimit);
        return drained;
    }

    /// <summary>Checks the address early, so that a failing first start creates no folder or keys.</summary>
    private static async Task RequireFreeAsync(ListenAddress address, CancellationToken stop)
    {
        await using var trial = HttpServers.Create(address with { IsSecure = false }, _ => { }, LogLevel.None);
        await HttpServers.StartAsync(trial, address, "--listen", stop);
    }

    private static EmbeddedOptions ToEmbedded(DevOptions options) => new()
    {
        DataFolder = options.DataFolder,
        Region = options.Region,
        Domains = options.Domains,
        CorsOrigins = options.CorsOrigins,
        Durability = options.Durability,
        SegmentBytes = options.SegmentBytes,
        DeletedRetention = options.DeletedRetention,
        CompactionBytesPerSecond = options.CompactionBytesPerSecond,
        ScrubBytesPerSecond = options.ScrubBytesPerSecond,
        NameCacheBytes = options.NameCacheBytes,
        HardDelete = options.HardDelete,
        AbandonedUploadsAfter = options.AbandonedUploadsAfter,
    };
}
