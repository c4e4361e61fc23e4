using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Ambry.Integration.Tests.Limits;
using Ambry.Integration.Tests.Support;
using Ambry.Integration.Tests.WebConsole;
using Xunit.Abstractions;

namespace Ambry.SystemTests;

/// <summary>In the heap of a container of 256 MiB, a read-only user goes to the limits of docs/limits.md.</summary>
[Trait("Form", "Long")]
public sealed class EveryLimitTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int Keys = 1_000;
    private const int Connections = 1_250;

    private readonly SmallStore _store = new();
    private readonly List<Socket> _stalled = [];
    private readonly byte[] _upload = TestContent.Bytes(1, 4_000_000);

    private KeyClient Root => _store.Root;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_roots_uploads_succeed(bool restarts)
    {
        KeyClient user = await Root.AddReaderAsync("reader");
        await Root.SucceedAsync("PUT /pool/all-large", new byte[16 << 20]);
        await Root.SendAsync("GET /pool?events=feed&follow=false");
        await EachAsync(2_000, i => Root.SucceedAsync($"PUT /pool/long/{i:D4}{new string('k', 1015)}"));
        await EachAsync(Keys, i => user.AddServiceAccountAsync($"key-{i}", KeyClient.CostlyPolicy($"{i}")));
        (await user.SendAsync("PUT /minio/admin/v3/add-service-account", user.Seal("{}"))).Status.ShouldBe(409);

        if (restarts)
        {
            await _store.Ambry.KillAsync();
            await _store.Ambry.StartAsync();
        }

        await UploadBesideAsync(user);
    }

    public Task InitializeAsync() => _store.InitializeAsync();

    public Task DisposeAsync()
    {
        _stalled.ForEach(socket => socket.Dispose());
        output.WriteLine(string.Concat($"{_store.Ambry.Output}".Take(9_000)));
        return _store.DisposeAsync();
    }

    private static Task EachAsync(int count, Func<int, Task> work) => Parallel.ForAsync(
        0, count, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (i, _) => await work(i));

    private async Task UploadBesideAsync(KeyClient user)
    {
        await FillCachesAsync(user);
        await StallAsync(user);

        // This algorithm is mc's: the server takes 64 MiB to find that the body is not encrypted with it.
        byte[] argon2 = user.Seal("{}");
        argon2[32] = 0;
        for (int i = 0; i < 6; i++)
        {
            Task<RawResponse> change = user.SendAsync("PUT /minio/admin/v3/add-service-account", argon2);
            await Root.SucceedAsync($"PUT /pool/upload-{i}", _upload);
            (await change).Status.ShouldBeOneOf(400, 503);
        }

        (await Root.SucceedAsync("GET /pool/upload-5")).Body.SequenceEqual(_upload).ShouldBeTrue();
        await Root.SucceedAsync("GET /pool?prefix=long/");
        await (await Root.AddReaderAsync("another")).SucceedAsync("GET /pool?prefix=long/");
        _store.Ambry.Output.ToString().ShouldNotContain("OutOfMemory");
        using var server = Process.GetProcessById(_store.Ambry.ProcessId);
        output.WriteLine($"resident at the peak: {server.PeakWorkingSet64 >> 20} MiB");
    }

    /// <summary>Every key, 4,096 sessions, 1,000 sign-ins and three archives.</summary>
    private async Task FillCachesAsync(KeyClient user)
    {
        await EachAsync(Keys, async i =>
        {
            await (user with { AccessKey = $"key-{i}" }).SucceedAsync("GET /pool/all");
            (await ConsoleClient.SignInAsync(_store.Ambry, $"key-{i}")).Dispose();
        });
        string policy = $$$"""
            {"Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"*","Condition":
            {"StringNotLike":{"aws:Referer":[{{{string.Join(',', Enumerable.Repeat("\"*?b*\"", 270))}}}]}} }]}
            """;
        await EachAsync(4_096, async _ => await (await user.StartSessionAsync(policy)).SucceedAsync("GET /pool/all"));
        await EachAsync(8, _ => user.SucceedAsync("GET /minio/admin/v3/list-service-accounts"));

        using ConsoleClient console = await ConsoleClient.SignInAsync(_store.Ambry, user.AccessKey);
        var objects = Enumerable.Repeat(new { key = new string('k', 195) }, 10_000);
        await EachAsync(
            3, _ => console.ReadAsync("POST archive", new { name = "a", bucket = "pool", prefix = "", objects }));
    }

    /// <summary>Fills all connections with requests whose responses are not read, or whose bodies do not end.</summary>
    private async Task StallAsync(KeyClient user)
    {
        for (int i = 0; i < 32; i++)
        {
            await SendAsync(user.Sign("GET /pool?events=s3:ObjectCreated:*&cursor=oldest"));
        }

        byte[][] requests =
        [
            user.Sign("GET /pool?prefix=long/"),
            user.Sign("POST /pool?delete=", new byte[2 << 20], ("Content-MD5", "AAAAAAAAAAAAAAAAAAAAAA=="))[..^1],
            user.Sign("POST /?Action=GetCallerIdentity", new byte[512 << 10])[..^1],
            user.Sign($"GET /pool/all-large?a={new string('a', 32_000)}", null, ("a", new string('a', 15_000))),
        ];
        for (int i = 0; i < Connections; i++)
        {
            KeyClient key = user with { AccessKey = $"key-{i % Keys}" };
            await SendAsync(i % 5 < requests.Length ? requests[i % 5] : key.Sign("GET /pool/all-large"));
            if (i % 50 == 0)
            {
                await Root.SucceedAsync("PUT /pool/meanwhile", _upload);
            }
        }

        // The refused requests have freed their connections.
        for (int i = 0; i < Connections; i++)
        {
            await (await SendAsync(user.Sign("HEAD /pool/all"))).ReceiveAsync(new byte[1]);
        }
    }

    private async Task<Socket> SendAsync(byte[] request)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 };
        _stalled.Add(socket);
        await socket.ConnectAsync(IPAddress.Loopback, _store.Ambry.Port);

        // The server may refuse a request, or never read its body.
        _ = socket.SendAsync(request);
        return socket;
    }
}
