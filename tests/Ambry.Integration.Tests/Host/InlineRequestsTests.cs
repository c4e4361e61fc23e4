using System.Globalization;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host;
using Ambry.Host.Connections;
using Ambry.Host.Minio;
using Ambry.Host.Serving;
using Ambry.Integration.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Host;

public sealed class InlineRequestsTests : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp);
    private readonly List<bool> _wasOnPool = [];
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => _socket.Dispose();

    /// <summary>Fails if a new runtime drops or ignores the property that <see cref="SocketThreads"/> sets.</summary>
    [Fact]
    public async Task A_real_connection_gets_to_the_socket_thread_and_its_upload_does_not()
    {
        await using WebApplication app = HttpServers.Create(new ListenAddress("127.0.0.1", 0), _ => { }, LogLevel.None);
        app.Run(new InlineRequests(NoteThreadAsync, () => true, _time).InvokeAsync);
        await app.StartAsync();
        using var client = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };

        // A request that arrives before the connection waits is read by the thread that served the one before.
        for (int tries = 0; tries < 1000 && !_wasOnPool.Contains(false); tries++)
        {
            await client.GetStringAsync("/bucket/key");
        }

        using HttpResponseMessage put = await client.PutAsync("/bucket/key", new StringContent("content"));

        _wasOnPool[^2..].ShouldBe([false, true]);
    }

    /// <summary>On the pool, each request is a work item. The first rounds are slow, and so move there too.</summary>
    [SkippableFact]
    public async Task The_executable_serves_small_reads_without_the_thread_pool()
    {
        const int Reads = 200;
        await using var ambry = new AmbryProcess();
        await ambry.StartAsync();
        Skip.IfNot(LibC.TakesDirectWrites(ambry.DataFolder), "This file system may lack reads from the cache alone.");
        var client = new SignedClient(ambry);
        (await client.SendAsync("PUT", "/inline")).Status.ShouldBe(200);
        (await client.SendAsync("PUT", "/inline/key", body: [1])).Status.ShouldBe(200);
        await using var connection = await RawConnection.OpenAsync(ambry);

        // A turn ends after some milliseconds, so a busy machine needs more rounds until one is quick.
        await Poll.UntilAsync(IsMostlyInlineAsync, Poll.Limit, "half of the reads or more need a work item");

        async Task<bool> IsMostlyInlineAsync()
        {
            double before = await CountWorkItemsAsync(ambry);
            for (int i = 0; i < Reads; i++)
            {
                await connection.SendAsync(SignedClient.Head(client.Sign("GET", "/inline/key"), contentLength: null));
                (await connection.ReceiveAsync()).Status.ShouldBe(200);
            }

            return await CountWorkItemsAsync(ambry) - before < Reads / 2;
        }
    }

    [Theory]
    [InlineData("GET /bucket/key HTTP/1.1", false, true)]
    [InlineData("HEAD /bucket/folder/ HTTP/1.1", false, true)]
    [InlineData("GET /bucket/key HTTP/1.1", true, false)]
    [InlineData("GET /bucket/key HTTP/2", false, false)]
    [InlineData("GET / HTTP/1.1", false, false)]
    [InlineData("GET /bucket/ HTTP/1.1", false, false)]
    [InlineData("GET /minio/v2/metrics/cluster HTTP/1.1", false, false)]
    [InlineData("DELETE /bucket/key HTTP/1.1", false, false)]
    [InlineData("PUT /bucket/key HTTP/1.1", true, false)]
    public async Task Only_the_read_of_an_object_stays_on_its_thread(string line, bool hasBody, bool stays)
    {
        SocketThreads.SetInline(_socket, !stays);
        var requests = new InlineRequests(NoteThreadAsync, () => true, _time, MinioRoutes.Claims);

        await OffThePoolAsync(() => requests.InvokeAsync(Request(line, hasBody)));

        (IsInline(_socket.SafeHandle), _wasOnPool.Single()).ShouldBe((stays, !stays));
    }

    [Fact]
    public async Task Middleware_gets_only_what_it_claims_and_never_on_a_socket_thread()
    {
        var console = new GatewayMiddleware(
            request => request.Path.StartsWithSegments("/console"), (context, _) => NoteThreadAsync(context));
        var requests = new InlineRequests(console.Before(_ => Task.CompletedTask), () => true, _time, console.Claims);

        await OffThePoolAsync(() => requests.InvokeAsync(Request()));
        await OffThePoolAsync(() => requests.InvokeAsync(Request("GET /console/buckets/media HTTP/1.1")));

        _wasOnPool.ShouldBe([true]);
    }

    [Fact]
    public async Task A_read_that_waits_sends_its_connection_back_to_the_pool()
    {
        SocketThreads.SetInline(_socket, true);
        var disk = new TaskCompletionSource();

        Task answer = new InlineRequests(_ => disk.Task, () => true, _time).InvokeAsync(Request());

        IsInline(_socket.SafeHandle).ShouldBeFalse();
        disk.SetResult();
        await answer;
    }

    [Fact]
    public async Task A_file_system_whose_reads_may_block_keeps_all_connections_on_the_pool()
    {
        await new InlineRequests(NoteThreadAsync, () => false, _time).InvokeAsync(Request());

        IsInline(_socket.SafeHandle).ShouldBeFalse();
    }

    [Theory]
    [InlineData(0, InlineRequests.TurnRequests)]
    [InlineData(500, 8)]
    [InlineData(4000, 1)]
    public async Task A_client_that_sends_requests_ahead_gives_up_the_thread_after_its_turn(int microseconds, int turn)
    {
        var requests = new InlineRequests(TakeTimeAsync, () => true, _time);

        await OffThePoolAsync(
            () => Task.WhenAll(Enumerable.Range(0, turn + 1).Select(_ => requests.InvokeAsync(Request()))));

        _wasOnPool.IndexOf(true).ShouldBe(turn);

        Task TakeTimeAsync(HttpContext context)
        {
            _time.Advance(TimeSpan.FromMicroseconds(microseconds));
            return NoteThreadAsync(context);
        }
    }

    private static async Task<double> CountWorkItemsAsync(AmbryProcess ambry)
    {
        const string Name = "dotnet_thread_pool_work_item_count_total ";
        using var http = new HttpClient();
        string[] lines = (await http.GetStringAsync($"{ambry.AdminEndpoint}/metrics")).Split('\n');
        string line = lines.Single(line => line.StartsWith(Name, StringComparison.Ordinal));
        return double.Parse(line.AsSpan(Name.Length), CultureInfo.InvariantCulture);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_PreferInlineCompletions")]
    private static extern bool IsInline(SafeSocketHandle socket);

    private static Task OffThePoolAsync(Func<Task> work) =>
        Task.Factory.StartNew(work, default, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();

    private Task NoteThreadAsync(HttpContext context)
    {
        _wasOnPool.Add(Thread.CurrentThread.IsThreadPoolThread);
        return Task.CompletedTask;
    }

    private DefaultHttpContext Request(string line = "GET /bucket/key HTTP/1.1", bool hasBody = false)
    {
        string[] words = line.Split(' ');
        var context = new DefaultHttpContext { Request = { Method = words[0], Path = words[1], Protocol = words[2] } };
        var features = new Features(_socket, hasBody);
        context.Features.Set<IConnectionSocketFeature>(features);
        context.Features.Set<IHttpRequestBodyDetectionFeature>(features);
        return context;
    }

    private sealed record Features(Socket Socket, bool CanHaveBody)
        : IConnectionSocketFeature, IHttpRequestBodyDetectionFeature;
}
