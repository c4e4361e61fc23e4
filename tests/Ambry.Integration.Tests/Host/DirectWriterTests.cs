using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Gateway.Pipeline;
using Ambry.Host;
using Ambry.Objects;
using Ambry.Router;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Host;

/// <summary>Content that goes from its reader to the socket of a real listener.</summary>
public sealed class DirectWriterTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static readonly byte[] Content = MakeContent();

    [Fact]
    public async Task Bytes_are_sent_directly_only_behind_a_flushed_head_and_count_towards_the_length()
    {
        var sent = new List<int>();
        await using WebApplication app = await StartAsync(async context =>
        {
            context.Response.ContentLength = 3000;
            var (direct, body) = (context.Features.Get<IDirectOutput>()!, context.Response.BodyWriter);
            sent.Add(direct.TrySend(body, Content.AsSpan(0, 1000)));
            await context.Response.StartAsync();
            sent.Add(direct.TrySend(body, Content.AsSpan(0, 1000)));
            body.Write(Content.AsSpan(0, 1000));
            await body.FlushAsync();
            sent.Add(direct.TrySend(body, Content.AsSpan(1000, 1000)));
            await body.WriteAsync(Content.AsMemory(2000, 1000));
        });
        await using NetworkStream client = await ConnectAsync(app);

        for (int request = 0; request < 2; request++)
        {
            await client.WriteAsync(Request(0));
            (await ReadAsync(client, 3000, pieceBytes: 3000)).ShouldBe(Content[..3000]);
        }

        sent.ShouldBe([0, 0, 1000, 0, 0, 1000]);
    }

    [Theory]
    [InlineData(1_000, true)]
    [InlineData(1_000_000, true)]
    [InlineData(1_000_000, false)]
    public async Task Pipelined_responses_arrive_whole_and_in_order_at_any_pace(int pieceBytes, bool isDirect)
    {
        int[] lengths = [Content.Length, 1, 65_536, 65_537, 700_001, Content.Length];
        await using WebApplication app = await StartAsync(
            context => context.Features.Get<IDirectOutput>() is null == isDirect
                ? throw new InvalidOperationException("The connection has the other kind of output.")
                : SendAsync(context),
            isDirect);
        await using NetworkStream client = await ConnectAsync(app);

        await client.WriteAsync(lengths.SelectMany(Request).ToArray());

        foreach (int length in lengths)
        {
            (await ReadAsync(client, length, pieceBytes)).AsSpan().SequenceEqual(Content.AsSpan(0, length))
                .ShouldBeTrue($"{length} bytes");
        }
    }

    [Theory]
    [InlineData(0, 5_000_000, UnsentBytes.MaxOfFast)]
    [InlineData(100, 5_000_000, UnsentBytes.Max)]
    [InlineData(0, 1_000_000, UnsentBytes.Max)]
    public async Task A_socket_buffers_more_only_for_a_long_and_fast_download(
        int millisOfStep, int length, int unsentBytes)
    {
        var time = new FakeTimeProvider();
        var limits = new TaskCompletionSource<(int Before, int After)>();
        await using WebApplication app = await StartAsync(async context =>
        {
            int before = UnsentLimitOf(context);
            await SendAsync(context, time);
            limits.TrySetResult((before, UnsentLimitOf(context)));
        });
        await using NetworkStream client = await ConnectAsync(app);
        await client.WriteAsync(Request(Content.Length));
        await ReadAsync(client, Content.Length, pieceBytes: 1_000_000);
        (await limits.Task.WaitAsync(Limit)).ShouldBe((UnsentBytes.Max, UnsentBytes.MaxOfFast));

        (limits, time.AutoAdvanceAmount) = (new(), TimeSpan.FromMilliseconds(millisOfStep));
        await client.WriteAsync(Request(length));
        await ReadAsync(client, length, pieceBytes: 1_000_000);

        (await limits.Task.WaitAsync(Limit)).After.ShouldBe(unsentBytes);
    }

    [Fact]
    public async Task A_client_that_leaves_ends_its_download()
    {
        var ended = new TaskCompletionSource<Exception?>();
        await using WebApplication app = await StartAsync(
            async context => ended.SetResult(await Record.ExceptionAsync(() => SendAsync(context))));
        await using (NetworkStream client = await ConnectAsync(app))
        {
            await client.WriteAsync(Request(Content.Length));
            await ReadAsync(client, 200_000, pieceBytes: 200_000);
        }

        (await ended.Task.WaitAsync(Limit)).ShouldBeAssignableTo<OperationCanceledException>().ShouldNotBeNull();
    }

    /// <summary>Kestrel keeps its own clock. With its defaults, it resets the connection after about 7 s.</summary>
    [Fact]
    public async Task A_client_that_takes_nothing_for_ten_seconds_still_gets_its_download()
    {
        var ended = new TaskCompletionSource<Exception?>();
        await using WebApplication app = await StartAsync(
            async context => ended.SetResult(await Record.ExceptionAsync(() => SendAsync(context))));
        await using NetworkStream client = await ConnectAsync(app);
        await client.WriteAsync(Request(Content.Length));

        await Assert.ThrowsAsync<TimeoutException>(() => ended.Task.WaitAsync(TimeSpan.FromSeconds(10)));

        byte[] received = await ReadAsync(client, Content.Length, pieceBytes: 1_000_000);
        received.AsSpan().SequenceEqual(Content).ShouldBeTrue();
    }

    private static byte[] MakeContent()
    {
        byte[] content = new byte[5_000_003];
        new Random(1).NextBytes(content);
        return content;
    }

    private static int UnsentLimitOf(HttpContext context)
    {
        byte[] value = new byte[sizeof(int)];
        context.Features.Get<IConnectionSocketFeature>()!.Socket.GetRawSocketOption(6, 25, value);
        return BitConverter.ToInt32(value);
    }

    private static Task SendAsync(HttpContext context) => SendAsync(context, TimeProvider.System);

    private static async Task SendAsync(HttpContext context, TimeProvider time)
    {
        int length = int.Parse(context.Request.Path.Value![1..]);
        context.Response.ContentLength = length;
        await using var reader = ObjectReader.Of(new Blocks(length));
        await new ContentSender(context, time).SendAsync(
            reader, await reader.ReadAsync(context.RequestAborted), length, context.RequestAborted);
    }

    private static async Task<WebApplication> StartAsync(RequestDelegate answer, bool isDirect = true)
    {
        WebApplication app = HttpServers.Create(
            new ListenAddress("127.0.0.1", 0), _ => { }, LogLevel.None, sendsDirectly: isDirect);
        app.Run(answer);
        await app.StartAsync();
        return app;
    }

    private static async Task<NetworkStream> ConnectAsync(WebApplication app)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 128 * 1024 };
        await socket.ConnectAsync(IPAddress.Loopback, new Uri(app.Urls.Single()).Port);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private static byte[] Request(int length) => Encoding.ASCII.GetBytes($"GET /{length} HTTP/1.1\r\nHost: a\r\n\r\n");

    private static async Task<byte[]> ReadAsync(NetworkStream client, int length, int pieceBytes)
    {
        using var limit = new CancellationTokenSource(Limit);
        var (head, next, body) = ("", new byte[1], new byte[length]);
        while (!head.EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            await client.ReadExactlyAsync(next, limit.Token);
            head += (char)next[0];
        }

        head.ShouldStartWith("HTTP/1.1 200");
        for (int at = 0; at < length; at += pieceBytes)
        {
            await client.ReadExactlyAsync(body.AsMemory(at, Math.Min(pieceBytes, length - at)), limit.Token);
        }

        return body;
    }

    /// <summary>Spoils a block as soon as it is offered, as reclaiming its memory would.</summary>
    private sealed class Blocks(int length) : IBlobReader
    {
        private readonly byte[] _block = new byte[600_000];
        private int _at;

        public ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
        {
            int count = Math.Min(_block.Length, length - _at);
            Content.AsSpan(_at, count).CopyTo(_block);
            return new(_block.AsMemory(0, count));
        }

        public bool TryOffer(int consumedBytes)
        {
            _at += consumedBytes;
            Array.Clear(_block);
            return true;
        }

        public ValueTask DisposeAsync() => default;
    }
}
