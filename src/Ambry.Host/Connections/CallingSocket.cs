using System.Net;
using Ambry.Disks.Processes;
using Ambry.Gateway;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Ambry.Host.Connections;

/// <summary>
/// Finds the program at the other end of a loopback connection, because HAProxy and newer releases of nginx forward a
/// request without a trace. It looks once for each connection, and only on Linux. Thread safe.
/// </summary>
internal sealed class CallingSocket(IPEndPoint own, IPEndPoint caller) : ICallingSocket
{
    private const string NoOwner = "no program of this machine has the calling socket";

    /// <summary>The kernel's table can skip a row while other sockets close.</summary>
    private const int ReadsMax = 3;

    /// <summary>The beginnings of the names of programs that add no header unless they are configured to.</summary>
    private static readonly string[] SilentProxies =
    [
        "nginx", "openresty", "angie", "haproxy", "stunnel", "hitch", "rinetd", "xinetd", "systemd-socket-", "frpc",
    ];

    private static readonly string[] OtherProxies =
    [
        "caddy", "traefik", "envoy", "httpd", "apache2", "lighttpd", "squid", "cloudflared", "ngrok", "docker-proxy",
    ];

    /// <summary>The accounts under which distributions run them.</summary>
    private static readonly string[] Accounts =
        ["www-data", "www", "wwwrun", "http", "apache", "nginx", "haproxy", "caddy", "traefik", "envoy", "stunnel4"];

    /// <summary>A look takes milliseconds and blocks, so a flood of connections gets one thread.</summary>
    private static readonly TaskFactory OneAtATime = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);

    private Task<string?>? _verdict;
    private volatile bool _isClosed;

    /// <summary>Gives each connection of a listener the feature.</summary>
    public static void AddTo(KestrelServerOptions kestrel) => kestrel.ConfigureEndpointDefaults(
        listen => listen.Use(next => connection => ServeAsync(connection, next)));

    public Task<string?> FindProxyAsync() => _verdict ??= OneAtATime.StartNew(Look);

    private static async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var socket = new CallingSocket(Plain(connection.LocalEndPoint!), Plain(connection.RemoteEndPoint!));
        connection.Features.Set<ICallingSocket>(socket);
        await using (connection.ConnectionClosed.Register(() => socket._isClosed = true))
        {
            await next(connection);
        }

        static IPEndPoint Plain(EndPoint end) =>
            TcpSocket.ToEndPoint(((IPEndPoint)end).Address, ((IPEndPoint)end).Port);
    }

    private static bool IsAmong(LinuxProcess process, string[] names) =>
        names.Any(name => process.Name.StartsWith(name, StringComparison.Ordinal));

    /// <summary>Scripts also use socat as a client.</summary>
    private static bool IsSilentProxy(LinuxProcess process) => IsAmong(process, SilentProxies)
        || (IsAmong(process, ["socat"]) && process.ReadArguments().Any(
            word => word.Split(':')[0].ToUpperInvariant().Split('-') is [{ Length: > 0 }, "L" or "LISTEN"]));

    private string? Look()
    {
        if (_isClosed)
        {
            return NoOwner;
        }

        try
        {
            if (FindSocket() is { } socket)
            {
                return FindProxy(socket);
            }

            // A system whose table lacks even this listener has only the signs in the request.
            return IPAddress.IsLoopback(caller.Address) && TcpSocket.AtPort(own.Port) is [] ? null : NoOwner;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return "the owner of the calling socket cannot be read";
        }
    }

    private string? FindProxy(TcpSocket socket)
    {
        if (socket.User != LinuxProcess.FindOwn()?.User && Accounts.Contains(LinuxProcess.FindUserName(socket.User)))
        {
            return "the calling socket belongs to the account of a web server";
        }

        List<LinuxProcess> all = LinuxProcess.List().FindAll(one => IsSilentProxy(one) || IsAmong(one, OtherProxies));
        foreach (LinuxProcess proxy in all.Where(one => one.User == socket.User))
        {
            List<string>? files = proxy.ListOpenFiles();
            if (files?.Contains(LinuxProcess.NameOf(socket)) == true)
            {
                return "the calling socket belongs to a proxy";
            }

            // A master leaves the requests to workers of another user, and a container has its own loopback.
            if (files is null && IsSilentProxy(proxy) && FindSocket(proxy.Id) is not null
                && !all.Exists(worker => worker.ParentId == proxy.Id && worker.User != proxy.User))
            {
                return "the calling socket belongs to a user who runs a proxy";
            }
        }

        // A proxy that closed the socket before its files were read has sent the request all the same.
        return FindSocket() == socket ? null : NoOwner;
    }

    private TcpSocket? FindSocket(int? process = null) => Enumerable.Range(0, ReadsMax)
        .SelectMany(_ => TcpSocket.AtPort(caller.Port, process))
        .FirstOrDefault(socket => socket.Inode != 0 && socket.Local.Equals(caller) && socket.Remote.Equals(own));
}
