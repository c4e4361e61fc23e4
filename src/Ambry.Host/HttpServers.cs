using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Ambry.Admin;
using Ambry.Configuration;
using Ambry.Host.Connections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Ambry.Host;

/// <summary>Kestrel servers without the framework's configuration sources and signal handling.</summary>
internal static class HttpServers
{
    /// <summary>
    /// Bytes that a connection receives before its request reads them. The transport's default is 1 MiB, whatever
    /// Kestrel's MaxRequestBufferSize is, and every upload that waits for the disk fills it.
    /// </summary>
    internal const int ReadAheadBytesMax = 128 * 1024;

    /// <summary>
    /// Kestrel credits no time for bytes that go through a response's BodyWriter, so each flush gets only the grace
    /// period, by default 5 s. A full socket wakes its writer after up to 300 KiB have left. This allows 1 KiB/s.
    /// </summary>
    private static readonly MinDataRate ResponseRateMin = new(bytesPerSecond: 240, TimeSpan.FromMinutes(5));

    /// <param name="certificate">Null for a listener without TLS.</param>
    /// <param name="places">Null for no limit.</param>
    /// <param name="logOutput">Null for the console.</param>
    /// <param name="sendsDirectly">Null leaves it to <see cref="DirectSend"/>.</param>
    /// <param name="secure">Adds TLS in place of <paramref name="certificate"/>. It needs connection limits.</param>
    /// <exception cref="StartupException">A variable of the environment is invalid.</exception>
    public static WebApplication Create(
        ListenAddress address,
        Action<KestrelServerOptions> configure,
        LogLevel level,
        ListenerCertificate? certificate = null,
        ConnectionLimits? places = null,
        ILoggerProvider? logOutput = null,
        bool? sendsDirectly = null,
        bool hasRouting = false,
        Action<ListenOptions>? secure = null)
    {
        bool isDirect = (sendsDirectly ?? DirectSend.IsOn) && certificate is null && secure is null;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MinResponseDataRate = ResponseRateMin;
            configure(kestrel);
            ScaleWindows(kestrel.Limits.Http2);
            Listen(kestrel, address, listen => AddLayers(listen, certificate, places, isDirect, secure));
        });
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>, TransportPools>();
        builder.Services.Configure<SocketTransportOptions>(sockets =>
        {
            sockets.CreateBoundListenSocket = UnsentBytes.Listen;
            sockets.MaxReadBufferSize = MemoryBudget.OfProcess.Scale(ReadAheadBytesMax);
            if (isDirect)
            {
                sockets.MaxWriteBufferSize = DirectWriter.PipeBytesMax;
            }

            // A request runs on the pool thread that received it, and its response is sent from there. That is safe
            // because no handler blocks a thread.
            sockets.UnsafePreferInlineScheduling = true;
        });
        if (hasRouting)
        {
            builder.Services.AddRoutingCore();
        }

        builder.Services.AddSingleton<IHostLifetime, SilentLifetime>();

        // DrainAsync sets the limit, and has to know whether it was reached.
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        AddLogging(builder, level, logOutput);
        return builder.Build();
    }

    /// <exception cref="StartupException">The port is taken, or the address is not this machine's.</exception>
    public static async Task StartAsync(
        WebApplication app, ListenAddress address, string option, CancellationToken token)
    {
        try
        {
            await app.StartAsync(token);
        }
        catch (IOException fault) when (fault.InnerException is AddressInUseException)
        {
            throw InUse(address, option, fault);
        }
        catch (SocketException fault)
        {
            throw Unusable(address, option, fault);
        }
    }

    /// <summary>
    /// Binds an address for a moment. It does not listen: a script that waits for the port would take that for the
    /// server, and its connection would be reset.
    /// </summary>
    /// <inheritdoc cref="StartAsync"/>
    public static void CheckAddress(ListenAddress address, string option)
    {
        IPAddress[] hosts = address.Host switch
        {
            "localhost" => [IPAddress.Loopback, IPAddress.IPv6Loopback],
            "*" => [IPAddress.Any, IPAddress.IPv6Any],
            _ => [IPAddress.Parse(address.Host.Trim('[', ']'))],
        };
        List<SocketException> faults = [];
        foreach (IPAddress host in hosts)
        {
            try
            {
                SocketTransportOptions.CreateDefaultBoundListenSocket(new IPEndPoint(host, address.Port)).Dispose();
            }
            catch (SocketException fault)
            {
                faults.Add(fault.SocketErrorCode == SocketError.AddressAlreadyInUse
                    ? throw InUse(address, option, fault)
                    : fault);
            }
        }

        // A machine may lack one version of IP.
        if (faults.Count == hosts.Length)
        {
            throw Unusable(address, option, faults[0]);
        }
    }

    /// <summary>
    /// Stops accepting connections and lets in-flight requests finish. Returns false if the limit passed first and
    /// their connections were aborted.
    /// </summary>
    public static async Task<bool> DrainAsync(WebApplication app, TimeSpan limit)
    {
        using var passed = new CancellationTokenSource(limit, TimeProvider.System);
        try
        {
            await app.StopAsync(passed.Token);
        }
        catch (OperationCanceledException) when (passed.IsCancellationRequested)
        {
            return false;
        }

        return !passed.IsCancellationRequested;
    }

    private static void AddLogging(WebApplicationBuilder builder, LogLevel level, ILoggerProvider? logOutput)
    {
        builder.Logging.AddSimpleConsole(console =>
        {
            console.SingleLine = true;
            console.TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ ";
            console.UseUtcTimestamp = true;
        });
        builder.Services.RemoveAll<ILoggerProvider>();
        builder.Services.AddSingleton<ConsoleLoggerProvider>();
        builder.Services.AddSingleton(
            services => logOutput ?? new PlainLoggers(services.GetRequiredService<ConsoleLoggerProvider>()));
        builder.Logging.SetMinimumLevel(level);
        builder.Logging.AddFilter(AuditLog.Category, AuditLog.Level);

        // The Gateway logs bad requests itself, so suppress the framework's messages.
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning);

        // Otherwise the framework creates an unused scope and activity per request. The Gateway logs requests.
        builder.Logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None);

        // StartAsync's caller reports a failed start in one line.
        builder.Logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
    }

    private static StartupException InUse(ListenAddress address, string option, Exception cause) =>
        new($"{address.Host}:{address.Port} is in use; choose another with {option} HOST:PORT.", cause);

    private static StartupException Unusable(ListenAddress address, string option, Exception cause) =>
        new($"cannot listen at {address.Host}:{address.Port} ({cause.Message}); see {option}.", cause);

    /// <summary>An HTTP/2 upload that waits fills its window. The protocol's smallest one has 65,535 bytes.</summary>
    private static void ScaleWindows(Http2Limits limits)
    {
        MemoryBudget memory = MemoryBudget.OfProcess;
        limits.InitialStreamWindowSize = Math.Max(ushort.MaxValue, memory.Scale(limits.InitialStreamWindowSize));
        limits.InitialConnectionWindowSize =
            Math.Max(ushort.MaxValue, memory.Scale(limits.InitialConnectionWindowSize));
    }

    /// <summary>Adds the layers between the socket and HTTP: direct output or TLS, and the connection limit.</summary>
    private static void AddLayers(
        ListenOptions listen,
        ListenerCertificate? certificate,
        ConnectionLimits? limits,
        bool isDirect,
        Action<ListenOptions>? secure)
    {
        if (isDirect)
        {
            listen.Use(next => connection => DirectWriter.InstallAsync(connection, next));
        }

        if (limits is null)
        {
            certificate?.Secure(listen);
            return;
        }

        var metrics = new ListenerMetrics(listen.ApplicationServices.GetRequiredService<IMeterFactory>());
        var places = new ConnectionPlaces(
            limits.AtMost(MemoryBudget.OfProcess.ConnectionsMax), TimeProvider.System, metrics);
        listen.Use(next => connection => places.AdmitAsync(connection, next));
        secure?.Invoke(listen);
        if (certificate is not null)
        {
            listen.Use(next => connection => GatheredRecords.ServeBelowAsync(connection, next));
            certificate.Secure(listen);
            listen.Use(next => connection => GatheredRecords.ServeAboveAsync(connection, next));
            metrics.Watch(limits.Listener, () => certificate.End);
        }

        listen.Use(next => connection => ConnectionPlaces.BeginAsync(connection, next));
    }

    private static void Listen(KestrelServerOptions kestrel, ListenAddress address, Action<ListenOptions> layers)
    {
        switch (address.Host)
        {
            case "localhost":
                kestrel.ListenLocalhost(address.Port, layers);
                break;
            case "*":
                kestrel.ListenAnyIP(address.Port, layers);
                break;
            default:
                kestrel.Listen(IPAddress.Parse(address.Host.Trim('[', ']')), address.Port, layers);
                break;
        }
    }

    /// <summary>Leaves SIGTERM and SIGINT to <see cref="ProcessLife"/>, so that listeners drain in order.</summary>
    private sealed class SilentLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
