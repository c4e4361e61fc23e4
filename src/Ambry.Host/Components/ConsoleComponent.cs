using Ambry.Admin;
using Ambry.Admin.Minio;
using Ambry.Configuration;
using Ambry.Host.Serving;
using Ambry.WebConsole;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Components;

/// <summary>Puts the web console on the admin listener, and connects it to the node's gateway.</summary>
internal static class ConsoleComponent
{
    /// <summary>Call it before the admin routes are set. Returns null if the process has no console.</summary>
    public static ConsoleServer? TryAdd(
        WebApplication admin,
        ServerOptions options,
        AdminDispatcher dispatcher,
        PublishedPort? port,
        ILoggerFactory logs)
    {
        if (!options.Console.IsEnabled)
        {
            return null;
        }

        var console = new ConsoleServer(options, dispatcher, TimeProvider.System, logs) { Port = port };
        admin.Use(console.InvokeAsync);
        return console;
    }

    /// <summary>Returns null until the gateway is open.</summary>
    public static ConsoleBackend? FindBackend(
        ServerOptions options, ServerNode node, ProcessView view, MinioAdminEndpoint minio) =>
        node is { Gateway.S3: { } s3, Iam: { } iam, MetadataStore.Store: { } store, Secrets: var keys }
            ? new(options.S3!, s3.Gateway, s3.Query, keys.Credentials!, keys.SessionKeys, keys.Accounts!.Iam, store)
            {
                AccessLog = node.AccessLog,
                HasPeers = options.Plan.HasPeers,
                Services = iam,
                Access = keys.Access!,
                MinioAdmin = http => minio.InvokeAsync(http, s3.Gateway, iam, keys.Accounts.RootKeys.AccessKey),
                Machines = view.Monitor.Relay,
            }
            : null;
}
