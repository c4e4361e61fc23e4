using System.Diagnostics.Metrics;
using Ambry.Admin;
using Ambry.Admin.Metrics;
using Ambry.Admin.Minio;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host.Components;
using Ambry.Host.Dev;
using Ambry.Host.Formation;
using Ambry.Host.Minio;
using Ambry.Host.Telemetry;
using Ambry.Node;
using Ambry.Node.Workers;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>
/// The life cycle of `ambry server` and `ambry dev`: admin listener, node, client listeners, ready; then, at the stop,
/// not ready, drain clients and peers, close the node.
/// </summary>
internal sealed class ServerProcess(ServerOptions options)
{
    /// <summary>Short, because admin responses are fast.</summary>
    private static readonly TimeSpan AdminDrainLimit = TimeSpan.FromSeconds(1);

    /// <summary>Completes when the node must open anew: for a restart, a restore elsewhere, or a mirror.</summary>
    private TaskCompletionSource _outdated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isReopened;
    private volatile bool _restarts;

    /// <summary>Null if `mc admin service restart` does not apply.</summary>
    public RestartCheck? RestartCheck { get; set; }

    /// <summary>See <see cref="Machine.Layer"/>.</summary>
    public Func<IFolderDisk, IDisk> Layer { get; init; } = disk => disk;

    /// <summary>Chooses among the instruments of several servers in one process; null takes all.</summary>
    public Func<Instrument, bool>? IsOwn { get; init; }

    /// <summary>Called once clients are served, with the duration of the start. Null logs the addresses.</summary>
    public Func<ServerNode, TimeSpan, Task>? OnReady { get; init; }

    /// <summary>Serves until SIGTERM or SIGINT, and returns the exit code.</summary>
    public Task<int> RunAsync(CancellationToken token) => ProcessLife.RunAsync(
        ServeAsync,
        options.DrainLimit,
        !options.Plan.HasOwnMap ? "Run it with --verbose to see where." : "Set logLevel to debug to see where.",
        ignoresSecondTerm: options.Plan.HasPeers,
        token);

    /// <summary>Serves until cancelled. Handles no signals, so another program can host the server.</summary>
    /// <returns>False when the drain had to abort requests.</returns>
    /// <exception cref="StartupException">A resource is unusable or cannot be opened.</exception>
    public async Task<bool> ServeAsync(CancellationToken stop)
    {
        while (true)
        {
            bool drained = await ServeOnceAsync(stop);
            if (!_outdated.Task.IsCompleted || stop.IsCancellationRequested)
            {
                return drained;
            }

            if (_restarts)
            {
                throw new StartupException($"cannot restart: {OwnProgram.Execute(OwnProgram.ReadArguments())}");
            }

            (_isReopened, _outdated) = (true, new(TaskCreationOptions.RunContinuationsAsynchronously));
        }
    }

    private async Task<bool> ServeOnceAsync(CancellationToken stop)
    {
        LogLevel level = ToLevel(options.LogLevel);
        ListenerCertificate? s3Certificate = await ListenerCertificate.TryLoadAsync(options.S3?.Tls, stop);
        ListenerCertificate? adminCertificate = await ListenerCertificate.TryLoadAsync(options.AdminTls, stop);
        await using var admin = AdminEndpoint.Create(options.Admin, level, adminCertificate);
        var logs = admin.Services.GetRequiredService<ILoggerFactory>();
        try
        {
            return await ServeAsync(admin, s3Certificate, logs, stop);
        }
        catch (Exception fault) when (fault is not OperationCanceledException || !stop.IsCancellationRequested)
        {
            Log.Failed(logs.CreateLogger("Ambry.Host"), fault);
            throw;
        }
    }

    private static LogLevel ToLevel(LogVerbosity verbosity) => verbosity switch
    {
        LogVerbosity.Debug => LogLevel.Debug,
        LogVerbosity.Information => LogLevel.Information,
        LogVerbosity.Warning => LogLevel.Warning,
        _ => LogLevel.Error,
    };

    private async Task<bool> ServeAsync(
        WebApplication admin, ListenerCertificate? s3Certificate, ILoggerFactory logs, CancellationToken stop)
    {
        long started = TimeProvider.System.GetTimestamp();
        ILogger logger = logs.CreateLogger("Ambry.Host");
        var readiness = new ReadinessState();
        using var metrics = new MetricsText(IsOwn);
        using var telemetry = TelemetryExport.TryStart(options.Variables, logger);
        AdminAccess access = await OpenAccessAsync(stop);
        access.WatchPort(options.DataFolder, logger);
        var view = new ProcessView(readiness, metrics, TimeProvider.System);
        metrics.WatchReadiness(() => view.UnreadyCause);
        view.RestartAsync = RestartCheck is null ? view.RestartAsync : isDryRun => RestartAsync(readiness, isDryRun);
        var dispatcher = new AdminDispatcher(AdminHandler.FindAll(), view, logs);
        using var console = ConsoleComponent.TryAdd(admin, options, dispatcher, access.Port, logs);
        AdminEndpoint.Serve(admin, dispatcher, access);
        await HttpServers.StartAsync(admin, options.Admin, options.NameOf(ServerSettings.Admin), stop);
        if (options.Plan == NodePlan.OneDisk)
        {
            DevFolder.CheckFirstStart(options);
        }

        bool drained;
        var meters = admin.Services.GetRequiredService<IMeterFactory>();
        var machine = await ClusterMachine.TryStartAsync(
            options, s3Certificate, ToLevel(options.LogLevel), _isReopened, logs, stop);
        await using (var node = await OpenNodeAsync(machine?.Options ?? options, logs, meters, stop))
        {
            node.StartMonitor(view);
            await UseGeneratedTokenAsync(access, node, logger, stop);
            await using BackgroundLoop? pool =
                ProcessRuntime.Pool?.Watch(() => node.ReadsMayBlock, node.Workers, logger);
            await using BackgroundLoop? maintenance = await StartMaintenanceAsync(node, machine, logger, stop);
            await using BackgroundLoop? watch = machine?.Watch(node, () => _outdated.TrySetResult());
            await using BackgroundLoop? move = await DriveStart.MoveAsync(options, node, logger, stop);
            var minio = new MinioAdminEndpoint(view, dispatcher, logs);
            await using var listeners = new GatewayListeners(ToLevel(options.LogLevel), s3Certificate)
            {
                ServesInline = ProcessRuntime.ServesInline,
                Middleware = FindMiddleware(node, view, minio, machine),
            };
            await listeners.StartAsync(options, node, logs, () => readiness.Reason, stop);
            console?.Use(() => ConsoleComponent.FindBackend(options, node, view, minio));
            readiness.SetReady();
            await AnnounceAsync(node, TimeProvider.System.GetElapsedTime(started), logger);
            Task stopping = ServiceManager.ReportUntilStopAsync(options.Variables, node.Gateway, logger, stop);
            await WaitAsync(node, stopping);
            readiness.SetUnready("draining");
            Log.Draining(logger);
            Task<bool> pages = console?.DrainAsync(options.DrainLimit) ?? Task.FromResult(true);
            drained = await listeners.DrainAsync(options.DrainLimit) & await pages;
            await node.DrainPeersAsync();
            await node.Local.Process.ThrowIfRefusedAsync();
        }

        Log.Stopped(logger);
        await HttpServers.DrainAsync(admin, AdminDrainLimit);
        return drained;
    }

    private async Task WaitAsync(ServerNode node, Task stopping)
    {
        Task disks = node.Disks?.Outdated ?? stopping;
        await await Task.WhenAny(stopping, _outdated.Task, node.Local.Process.Refusal.Task, disks);
        if (node.Disks is { Outdated.IsCompleted: true })
        {
            _outdated.TrySetResult();
        }
    }

    private Task<ServerNode> OpenNodeAsync(
        ServerOptions formed, ILoggerFactory logs, IMeterFactory meters, CancellationToken stop) =>
        ServiceManager.ExtendWhileReadingAsync(
            watch => ServerNode.OpenAsync(
                formed, Machine.Real with { Layer = disk => Layer(watch(disk)) }, logs, meters, stop),
            options.Variables,
            TimeProvider.System,
            logs.CreateLogger("Ambry.Host"));

    private async Task<BackgroundLoop?> StartMaintenanceAsync(
        ServerNode node, ClusterMachine? machine, ILogger logger, CancellationToken stop) =>
        options is { Minio: null } or { DiskSet: not null }
            ? machine?.Run(node)
            : await new FolderBuckets(options.DataFolder, node, logger).StartAsync(stop);

    /// <summary>The process is unready before it answers, so a wait ends only with the next one.</summary>
    private async Task<string?> RestartAsync(ReadinessState readiness, bool isDryRun)
    {
        string? fault = await RestartCheck!.FindFaultAsync();
        if (fault is null && !isDryRun)
        {
            _restarts = true;
            readiness.SetUnready("draining");
            _outdated.TrySetResult();
        }

        return fault;
    }

    private async Task UseGeneratedTokenAsync(
        AdminAccess access, ServerNode node, ILogger logger, CancellationToken stop)
    {
        if (options.AdminTokens is not [])
        {
            return;
        }

        try
        {
            AdminTokenSetting generated = await (node.Disks is { } set
                ? AdminTokenFile.FindAsync(set, stop)
                : AdminTokenFile.FindAsync(options.DataFolder, stop));
            access.Use(await AdminTokens.LoadAsync([generated], TimeProvider.System, stop));
        }
        catch (Exception fault) when (options.Plan.HasOwnMap && fault is IOException or StartupException)
        {
            // Such a node needs the token only behind a proxy, and must also start on a full disk.
            Log.NoAdminToken(logger, fault.Message);
        }
    }

    private GatewayMiddleware? FindMiddleware(
        ServerNode node, ProcessView view, MinioAdminEndpoint admin, ClusterMachine? machine)
    {
        if (options.Minio is null)
        {
            return null;
        }

        var minio = new GatewayMiddleware(MinioRoutes.Claims, new MinioRoutes(options, node, view, admin).InvokeAsync);
        return machine?.Route.Before(minio) ?? minio;
    }

    /// <summary>MinIO gives the other users of its machine no rights, so `ambry server DIR` gives none.</summary>
    private Task<AdminAccess> OpenAccessAsync(CancellationToken stop) => options is { Minio: not null, AdminTokens: [] }
        ? Task.FromResult(new AdminAccess(opensToThisMachine: false))
        : AdminAccess.OpenAsync(options.Admin, options.AdminTokens, stop);

    private Task AnnounceAsync(ServerNode node, TimeSpan startup, ILogger logger)
    {
        if (OnReady is not null)
        {
            return OnReady(node, startup);
        }

        string?[] addresses =
        [
            options.PeerListen is { } peers ? $"peers {peers.Host}:{peers.Port}" : null,
            options.S3 is { } s3 ? $"S3 {s3.Listen.Url}" : null,
            options.Identity.Listen is { } iam ? $"IAM and STS {iam.Url}" : null,
            options.Website.Listen is { } website ? $"websites {website.Url}" : null,
            options.Site.Address is { } site ? $"sites {site}" : null,
            options.Handle is { } handles ? $"handles {handles.Listen.Url}" : null,
            options.Console.LinkAt(options.Admin) is { } link ? $"console {link}" : null,
        ];
        Log.Ready(logger, string.Join(", ", addresses.OfType<string>()));
        return Task.CompletedTask;
    }
}
