using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Ambry.Access;
using Ambry.Gateway;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.S3.Auth;
using Ambry.Testing;
using Ambry.Tests.Network;
using Ambry.Tests.S3.Auth;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Tests.Gateway;

/// <summary>The gateway on a real server on a free port, over objects in memory, with a client that signs.</summary>
internal sealed class GatewayWorld : ICredentialStore, IAsyncDisposable
{
    public const string AccessKey = "AKIAGATEWAYTESTS";
    public const string StrangerKey = "AKIASTRANGER";
    public const string Secret = "gateway/tests/secret";

    /// <summary>Whose <see cref="StrangerKey"/> is: an owner beside the root owner.</summary>
    public static readonly S3Owner Stranger = new("stranger", "Stranger", "111122223333");

    public static readonly DateTimeOffset Start = new(2026, 11, 23, 12, 0, 0, 250, TimeSpan.Zero);

    public static readonly string RingKey = new('a', 64);

    private readonly WebApplication _app;
    private readonly S3Gateway _gateway;

    // By the port of the client.
    private readonly ConcurrentDictionary<int, Task> _handlers = new();

    private GatewayWorld(GatewayOptions options, HttpProtocols protocols, IMetadataStore? shards)
    {
        Options = options;
        Store = new GatewayStore(Time, shards);
        KeyStore = new KmsKeyStore(Store.Metadata.Settings, Seal, Time);
        Kms = new KeyAdministration(KeyStore, Store.Metadata, null, Time);
        options = options with { Keys = new KeyService(KeyStore, null, Time), Undo = Store.Undo };
        options = options with { Leases = LeaseOf };
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Logging.SetMinimumLevel(LogLevel.Debug);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            S3Gateway.ConfigureKestrel(kestrel, options);
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = protocols);
        });
        _app = builder.Build();
        _gateway = new S3Gateway(Store.Objects, this, Time, new RandomIdSource(), Logger, options);
        _app.Run(HandleAsync);
    }

    public S3Gateway Gateway => _gateway;

    /// <summary>While it is set, the server is the website listener.</summary>
    public IReadOnlyList<string>? WebsiteDomains { get; set; }

    public GatewayOptions Options { get; }

    public FakeTimeProvider Time { get; } = new(Start);

    /// <summary>By access key. A session's token is its access key.</summary>
    public Dictionary<string, Principal> Callers { get; } = new()
    {
        [AccessKey] = new(PrincipalKind.Account, GatewayOptions.DefaultOwnerId, "root")
        {
            AccountNumber = GatewayOptions.DefaultAccountId,
        },
        [StrangerKey] = new(PrincipalKind.Account, Stranger.Id, "Stranger") { AccountNumber = Stranger.AccountId },
    };

    public GatewayStore Store { get; }

    public SecretSeal Seal { get; } = new(KeyRing.Parse(RingKey), isAlone: true);

    public KmsKeyStore KeyStore { get; }

    public KeyAdministration Kms { get; }

    public List<string> Log => [.. Logger.Lines.Select(line => line.ToString())];

    public RecordingLogger Logger { get; } = new() { LevelMin = LogLevel.Debug };

    public IPEndPoint Address { get; private set; } = new(IPAddress.Loopback, 0);

    public WorkLease LeaseOf(string name) => new(Store.Metadata.Settings, name, Guid.NewGuid(), Time, isShared: true);

    public static async Task<GatewayWorld> StartAsync(
        GatewayOptions? options = null, HttpProtocols protocols = HttpProtocols.Http1, IMetadataStore? shards = null)
    {
        var world = new GatewayWorld(options ?? new GatewayOptions(), protocols, shards);
        await world._app.StartAsync();
        world.Address = new IPEndPoint(IPAddress.Loopback, new Uri(world._app.Urls.Single()).Port);
        return world;
    }

    public ValueTask<S3Credential?> FindAsync(string accessKey, string? sessionToken, CancellationToken token) =>
        ValueTask.FromResult(Find(accessKey));

    public S3Credential? Find(string accessKey) => Callers.TryGetValue(accessKey, out var who)
        ? new S3Credential(accessKey, Encoding.UTF8.GetBytes(Secret), who)
        {
            SessionToken = who.ExpiresAt is null ? null : accessKey,
        }
        : null;

    public Principal? FindPrincipal(string name) =>
        Callers.Values.FirstOrDefault(who => who.Arn == name || who.IssuerArn == name || who.UniqueId == name);

    public S3Owner? FindOwner(string id) => Callers.Values
        .Where(who => who.Kind == PrincipalKind.Account && who.Account == id)
        .Select(who => new S3Owner(id, who.Name, who.AccountNumber!))
        .FirstOrDefault();

    /// <summary>
    /// Signs and sends; the path and the parameters are given decoded. Returns when the handler has ended, because it
    /// closes readers, logs and counts after the last byte of the response.
    /// </summary>
    public async Task<Answer> SendAsync(
        string method,
        string path,
        IReadOnlyList<(string Name, string Value)>? query = null,
        IReadOnlyList<(string Name, string Value)>? headers = null,
        byte[]? body = null,
        string accessKey = AccessKey)
    {
        var answer = await RawClient.SendAsync(Address, Signed(method, path, query, headers, body, accessKey), body);
        await _handlers.GetValueOrDefault(answer.ClientPort, Task.CompletedTask).InTimeAsync();
        return answer;
    }

    /// <summary>The head of a signed request, as it goes on the wire.</summary>
    public byte[] Signed(
        string method,
        string path,
        IReadOnlyList<(string Name, string Value)>? query = null,
        IReadOnlyList<(string Name, string Value)>? headers = null,
        byte[]? body = null,
        string accessKey = AccessKey,
        string? payloadHash = null)
    {
        var signer = new RequestSigner(accessKey, Secret, Options.Region, Time.GetUtcNow())
        {
            Host = Address.ToString(),
        };
        var hash = payloadHash ?? (body is null ? RequestSigner.EmptyHash : RequestSigner.Sha256Hex(body));
        var request = signer.SignHeader(method, path, query, headers, hash);
        return Head(request, body?.LongLength);
    }

    public static byte[] Head(Ambry.S3.Requests.S3Request request, long? contentLength)
    {
        var head = new StringBuilder($"{request.Method} {request.Target} HTTP/1.1\r\nHost: {request.Host}\r\n");
        foreach (var field in request.Headers.Fields)
        {
            head.Append($"{field.Key}: {field.Value}\r\n");
        }

        if (contentLength is { } length)
        {
            head.Append($"Content-Length: {length}\r\n");
        }

        return Encoding.UTF8.GetBytes(head.Append("\r\n").ToString());
    }

    public Task<Answer> CreateBucketAsync(string name = "bucket") => SendAsync("PUT", $"/{name}");

    public Task<Answer> SetVersioningAsync(string status, string bucket = "bucket") => SendAsync(
        "PUT",
        $"/{bucket}",
        [("versioning", "")],
        body: Encoding.UTF8.GetBytes($"<VersioningConfiguration><Status>{status}</Status></VersioningConfiguration>"));

    public Task<Answer> PutAsync(string path, string content, params (string Name, string Value)[] headers) =>
        SendAsync("PUT", path, headers: headers, body: Encoding.UTF8.GetBytes(content));

    public Task<Answer> GetAsync(string path, params (string Name, string Value)[] headers) =>
        SendAsync("GET", path, headers: headers);

    public Task<Answer> HeadAsync(string path, params (string Name, string Value)[] headers) =>
        SendAsync("HEAD", path, headers: headers);

    public Task<Answer> QueryAsync(string path, params (string Name, string Value)[] query) =>
        SendAsync("GET", path, query);

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        _gateway.Dispose();
    }

    private async Task HandleAsync(HttpContext http)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _handlers[http.Connection.RemotePort] = ended.Task;
        try
        {
            await (WebsiteDomains is { } names ? _gateway.InvokeWebsiteAsync(http, names) : _gateway.InvokeAsync(http));
        }
        finally
        {
            ended.SetResult();
        }
    }
}
