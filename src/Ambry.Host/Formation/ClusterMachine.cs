using Ambry.Admin;
using Ambry.Configuration;
using Ambry.Host.Components;
using Ambry.Host.Serving;
using Ambry.Network;
using Ambry.Node.Formation;
using Ambry.Node.Workers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Formation;

/// <summary>The part of a process's life that URLs on the command line add. Immutable.</summary>
/// <param name="Options">With the routes to the nodes that are not named after their machine.</param>
internal sealed record ClusterMachine(
    ServerOptions Options, MachineFormation Formation, FormationRoute Route, MachinePlace Place, ILogger Logger)
{
    private static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromMilliseconds(250));
    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(1);

    /// <summary>Returns once the folders belong to a cluster. Returns null for a process without URLs.</summary>
    /// <param name="level">The log level of the listener that answers the other machines meanwhile.</param>
    /// <exception cref="StartupException">The folders or the S3 port cannot be used.</exception>
    public static async Task<ClusterMachine?> TryStartAsync(
        ServerOptions options,
        ListenerCertificate? certificate,
        LogLevel level,
        ILoggerFactory logs,
        CancellationToken token)
    {
        if (options.Line is not var (line, self))
        {
            return null;
        }

        ILogger logger = logs.CreateLogger("Ambry.Host.Formation");
        string KeyOf(string variable) => options.Variables(variable)?.Trim() ?? "";
        var exchange = new RootKeyExchange(
            KeyOf(RootCredentials.AccessKeyVariable), KeyOf(RootCredentials.SecretKeyVariable));
        var formation = new MachineFormation(line, self);
        var route = new FormationRoute(formation, exchange, TimeProvider.System, logger);
        using var folders = new MachineFolders(options, formation, logger);
        if (await folders.FindAsync() is not { } place)
        {
            ListenAddress listen = options.S3!.Listen;
            await using WebApplication app =
                HttpServers.Create(listen, S3Component.ConfigureKestrel, level, certificate, S3Component.Places);
            app.Run(context =>
                FormationRoute.Claims(context.Request) ? route.InvokeAsync(context) : RefuseAsync(context));
            await HttpServers.StartAsync(app, listen, options.NameOf(S3Settings.Listen), token);
            using var client = new FormationClient(line, exchange);
            place = await folders.FormAsync(client.AskAsync, token);
            await HttpServers.DrainAsync(app, DrainLimit);
        }

        // The map of a former single machine does not name that machine yet.
        IEnumerable<PeerRoute> routes = options.Routes
            .Concat(ClusterSeeds.RoutesOf(place.Layout).Select(one => new PeerRoute(one.Node, one.Address)))
            .Concat(place.Disks.Select(disk => new PeerRoute(disk.Node, disk.Node with { Host = self.Host })));
        return new ClusterMachine(
            options with { Routes = [.. routes.Where(one => one.To != one.Via).DistinctBy(one => one.To)] },
            formation,
            route,
            place,
            logger);
    }

    /// <summary>Starts the work of a <see cref="RunningMachine"/>. Dispose it before the node.</summary>
    public BackgroundLoop Run(ServerNode node) => new(
        node.Workers.Add("machine"),
        new RunningMachine(Options, Formation, Place, node, Logger).RunOnceAsync,
        Interval,
        TimeProvider.System,
        Logger);

    private static Task RefuseAsync(HttpContext context) => context.Request.Path.Value == "/minio/health/live"
        ? AdminServer.WriteAsync(context, StatusCodes.Status200OK, "live")
        : LateGateway.RefuseAsync(context);
}
