using System.Diagnostics.Metrics;
using Ambry.Disks;
using Ambry.Host.Admin;
using Ambry.Host.Configuration;
using Ambry.Host.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>
/// The lifecycle of `ambry server`: admin listener, storage, peer listener, client listeners, ready; then, on SIGTERM
/// or SIGINT, not ready, drain clients and peers, persist positions and state, exit 0.
/// </summary>
internal static class ServerProcess
{
    /// <summary>Short, because admin responses are fast.</summary>
    private static readonly TimeSpan AdminDrainLimit = TimeSpan.FromSeconds(1);

    /// <param name="layer">See <see cref="ServerCommand.Create"/>.</param>
    public static Task<int> RunAsync(
        ServerOptions options, Func<FileDisk, IDisk> layer, CancellationToken token) => ProcessLife.RunAsync(
        stop => ServeAsync(options, layer, stop),
        options.DrainLimit,
        "Set logLevel to debug to see where.",
        ignoresSecondTerm: true,
        token);

    /// <summary>False when the drain had to abort requests.</summary>
    private static async Task<bool> ServeAsync(
        ServerOptions options, Func<FileDisk, IDisk> layer, CancellationToken stop)
    {
        var level = ToLevel(options.LogLevel);
        ListenerCertificate? certificate = await ListenerCertificate.TryLoadAsync(options.AdminTls, stop);
        await using var admin = AdminServer.Create(options.Admin, level, certificate);
        var logs = admin.Services.GetRequiredService<ILoggerFactory>();
        var logger = logs.CreateLogger("Ambry.Host");
        try
        {
            return await ServeAsync(options, layer, admin, logs, logger, stop);
        }
        catch (Exception fault) when (fault is not OperationCanceledException || !stop.IsCancellationRequested)
        {
            Log.Failed(logger, fault);
            throw;
        }
    }

    private static async Task<bool> ServeAsync(
        ServerOptions options,
        Func<FileDisk, IDisk> layer,
        WebApplication admin,
        ILoggerFactory logs,
        ILogger logger,
        CancellationToken stop)
    {
        var readiness = new ReadinessState();
        ServerNode? node = null;
        using var metrics = new MetricsText();
        AdminAccess access = await AdminAccess.OpenAsync(options.Admin, options.AdminTokens, stop);
        AdminServer.Serve(admin, ServerRoutes.Create(readiness, () => node, metrics), access);
        await HttpServers.StartAsync(admin, options.Admin, ServerSettings.Admin.Name, stop);
        bool drained;
        var meters = admin.Services.GetRequiredService<IMeterFactory>();
        await using (node = await ServerNode.OpenAsync(options, layer, logs, meters, stop))
        {
            await using var fronts = new GatewayListeners(ToLevel(options.LogLevel));
            await fronts.StartAsync(options, node, logs, () => readiness.Reason, stop);
            readiness.SetReady();
            Log.Ready(logger, string.Join(", ", node.Places.Concat(fronts.Places)));
            await ProcessLife.WaitAsync(stop);
            readiness.SetUnready("draining");
            Log.Draining(logger);
            drained = await fronts.DrainAsync(options.DrainLimit);
            await node.DrainPeersAsync();
        }

        Log.Stopped(logger);
        await HttpServers.DrainAsync(admin, AdminDrainLimit);
        return drained;
    }

    private static LogLevel ToLevel(LogVerbosity verbosity) => verbosity switch
    {
        LogVerbosity.Debug => LogLevel.Debug,
        LogVerbosity.Information => LogLevel.Information,
        LogVerbosity.Warning => LogLevel.Warning,
        _ => LogLevel.Error,
    };
}
