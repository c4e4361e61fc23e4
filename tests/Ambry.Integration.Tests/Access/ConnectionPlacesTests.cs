using System.Net;
using System.Net.Sockets;
using Ambry.Configuration;
using Ambry.Host;
using Ambry.Host.Connections;
using Ambry.Integration.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Integration.Tests.Access;

/// <summary>Whom a flood of connections keeps out.</summary>
public sealed class ConnectionPlacesTests
{
    private const string Ask = "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n";

    [Fact]
    public async Task A_thousand_silent_connections_do_not_keep_health_and_operators_out()
    {
        await using AdminListener admin = await AdminListener.StartAsync();
        (await admin.AskAsync("GET /users")).Status.ShouldBe(HttpStatusCode.OK);
        var silent = new List<TcpClient>();
        try
        {
            for (int i = 0; i < 1000; i++)
            {
                silent.Add(new TcpClient());
                await silent[^1].ConnectAsync(IPAddress.Loopback, admin.Port);
            }

            for (int i = 0; i < 20; i++)
            {
                await using RawConnection probe = await RawConnection.OpenAsync(admin.Port);
                await probe.SendAsync(Ask);
                (await probe.ReceiveAsync()).Status.ShouldBe(200);
            }

            // The operator's connection was there before all of them, and still is.
            (await admin.AskAsync("GET /users")).Status.ShouldBe(HttpStatusCode.OK);
        }
        finally
        {
            silent.ForEach(client => client.Dispose());
        }
    }

    [Fact]
    public async Task Who_says_nothing_is_sent_away()
    {
        var limits = new ConnectionLimits("test", 10, 10) { BeginLimit = TimeSpan.FromMilliseconds(200) };
        await using WebApplication app = await StartAsync(limits);
        await using RawConnection silent = await RawConnection.OpenAsync(PortOf(app));

        (await silent.ReadToEndAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Clients_of_one_address_do_not_displace_each_other_at_once()
    {
        await using WebApplication app = await StartAsync(ConnectionLimits.Of("test", 2));
        await using RawConnection first = await RawConnection.OpenAsync(PortOf(app));
        await using RawConnection second = await RawConnection.OpenAsync(PortOf(app));
        await AskAsync(first);
        await AskAsync(second);

        await using RawConnection third = await RawConnection.OpenAsync(PortOf(app));
        (await third.ReadToEndAsync()).ShouldBeEmpty();

        await AskAsync(first);
        await AskAsync(second);
    }

    [Fact]
    public async Task A_server_that_stops_does_not_wait_for_silent_ones()
    {
        await using WebApplication app = await StartAsync(ConnectionLimits.Of("test", 2));
        await using RawConnection first = await RawConnection.OpenAsync(PortOf(app));
        await AskAsync(first);
        await using RawConnection silent = await RawConnection.OpenAsync(PortOf(app));

        (await HttpServers.DrainAsync(app, TimeSpan.FromSeconds(10))).ShouldBeTrue();
    }

    private static async Task AskAsync(RawConnection connection)
    {
        await connection.SendAsync(Ask);
        (await connection.ReceiveAsync()).Status.ShouldBe(200);
    }

    private static int PortOf(WebApplication app) => new Uri(app.Urls.Single()).Port;

    private static async Task<WebApplication> StartAsync(ConnectionLimits limits)
    {
        WebApplication app = HttpServers.Create(
            new ListenAddress("127.0.0.1", 0), _ => { }, LogLevel.None, certificate: null, limits);
        app.Run(context =>
        {
            context.Response.ContentLength = 4;
            return context.Response.WriteAsync("live");
        });
        await app.StartAsync();
        return app;
    }
}
