using Ambry.Admin;
using Ambry.Configuration;
using Ambry.Host.Components;
using Ambry.Host.Serving;
using Ambry.Node.DiskSets;
using Ambry.Node.Formation;
using Ambry.Node.Workers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Formation;

/// <summary>The part of a process's life that URLs on the command line add. Immutable.</summary>
/// <param name="Options">With the hosts that the other machines report.</param>
internal sealed record ClusterMachine(
    ServerOptions Options,
    MachineFormation Formation,
    FormationRoute Route,
    Neighbours Neighbours,
    MachinePlace Place,
    ILogger Logger)
{
    private static readonly LoopInterval AskInterval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(1));
    private static readonly LoopInterval Interval =
        LoopInterval.AfterEveryRun(TimeSpan.FromMilliseconds(250)).OrUntilWork();
    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(1);

    /// <summary>Returns once the folders belong to a cluster. Returns null for a process without URLs.</summary>
    /// <param name="level">The log level of the listener that answers the other machines meanwhile.</param>
    /// <exception cref="StartupException">The folders or the S3 port cannot be used.</exception>
    public static async Task<ClusterMachine?> TryStartAsync(
        ServerOptions options,
        ListenerCertificate? certificate,
        LogLevel level,
        bool isOutdated,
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
        var neighbours = new Neighbours(options.Line, exchange, formation);
        var gate = new SeedGate(line, options.JoinFrom, OwnMachine.ResolveAsync, neighbours.CallBackAsync);
        var route = new FormationRoute(formation, exchange, gate, TimeProvider.System, logs);
        using var folders = new MachineFolders(options, formation, logger);
        if (await folders.FindAsync(neighbours, isOutdated, token) is not { } place)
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

        neighbours.Note(place.Disks.Select(disk => disk.Node), self.Host);
        return new(options with { FindHost = neighbours.FindHost }, formation, route, neighbours, place, logger);
    }

    /// <summary>Starts the work of a <see cref="RunningMachine"/>. Dispose it before the node.</summary>
    public BackgroundLoop Run(ServerNode node)
    {
        Neighbours.FindMap = () => node.Maps.Live.Current.Layout;
        Route.Gate.ListMapped = () => ClusterSeeds.AllNodes(node.Maps.Live.Current.Layout).Select(one => one.MachineId);
        return new(
            node.Workers.Add("machine"),
            new RunningMachine(Options, Formation, Place, node, Logger).RunOnceAsync,
            Interval,
            TimeProvider.System,
            Logger);
    }

    /// <summary>Follows the other machines. Dispose it before the node.</summary>
    /// <param name="reopen">Closes the node and starts again, because its folders are outdated.</param>
    public BackgroundLoop Watch(ServerNode node, Action reopen) => new(
        node.Workers.Add("other machines"),
        token => AskAsync(node.Disks!, reopen, token),
        AskInterval,
        TimeProvider.System,
        Logger);

    private async ValueTask<int> AskAsync(RunningSet set, Action reopen, CancellationToken token)
    {
        Neighbour[] others = await Neighbours.AskUnsettledAsync(set.Roster, token);
        foreach (Neighbour other in others.Where(other => !other.IsTwinOf(set.Roster)))
        {
            if (other.State.Epoch > set.Roster.Epoch
                || other.SuccessorsOf(set.Roster).Any(disk => set.Find(disk.Node) is not null))
            {
                Log.Outdated(Logger, other.Machine.Name);
                reopen();
                return 0;
            }

            if (other.State is { Serves: true, Disks: { } disks } && other.State.Epoch == set.Roster.Epoch)
            {
                await set.ChangeRosterAsync(roster => roster.WithOthers(disks));
            }
        }

        return 0;
    }

    private static Task RefuseAsync(HttpContext context) => context.Request.Path.Value == "/minio/health/live"
        ? AdminServer.WriteAsync(context, StatusCodes.Status200OK, "live")
        : LateGateway.RefuseAsync(context);
}
