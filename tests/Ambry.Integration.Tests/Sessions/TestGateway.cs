using System.Text;
using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Host.Components;
using Ambry.Identity.Iam;
using Ambry.Identity.Query;
using Ambry.Identity.Secrets;
using Ambry.Identity.Sts;
using Ambry.Network;
using Ambry.Node.Credentials;
using Ambry.Node.Workers;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.S3.Requests;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Tests.S3.Auth;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Ambry.Integration.Tests.Sessions;

/// <summary>
/// S3, IAM and STS as the host assembles them. It follows other gateways' changes only on request, or when its copies
/// have expired.
/// </summary>
internal sealed class TestGateway(IObjectStore objects, SettingsLine settings, SecretSeal seal, TimeProvider time)
    : IAsyncDisposable
{
    public const string Form = "application/x-www-form-urlencoded";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly SessionKeys _keys = new(seal);
    private ComponentLifetime _parts = null!;
    private CredentialCache _accounts = null!;
    private AccessFollower _access = null!;
    private WebApplication _app = null!;

    public SessionCredentials Credentials { get; private set; } = null!;

    public KeyUseWriter Uses { get; private set; } = null!;

    public SecretSeal Seal => seal;

    public IamServices Iam { get; private set; } = null!;

    public SessionKeys SessionKeys => _keys;

    public SettingsLine Line => settings;

    public string Host => new Uri(_app.Urls.Single()).Authority;

    public async Task StartAsync(
        Keys root, IEnumerable<string> privateOrigins, RecordingLogger logs, IdentitySettings? identity = null)
    {
        var options = new GatewayOptions { Domains = ["s3.test"] };
        _parts = new ComponentLifetime(new WorkerRegistry(TimeProvider.System), logs);
        _accounts = S3Component.OpenAccounts(new(root.AccessKey, root.Secret, false), seal, logs, identity);
        _access = new AccessFollower(_accounts, _keys, time, logs);
        Credentials = new SessionCredentials(_accounts, _accounts.Iam, _keys, _access);
        var s3 = _parts.Own(new S3Gateway(objects, Credentials, time, new RandomIdSource(), logs, options));
        var iam = Iam = new IamServices(settings, _accounts, seal, time, logs);
        Uses = new KeyUseWriter(iam, logs);
        var setup = new QuerySetup(iam, _keys, Credentials, _access, [.. privateOrigins], OutboundNetwork.Direct);
        QueryEndpoint query = QueryComponent.Open(_parts, s3, options, setup, logs);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            S3Component.ConfigureKestrel(kestrel);
            kestrel.Listen(System.Net.IPAddress.Loopback, 0);
        });
        _app = builder.Build();
        _app.Run(http => s3.IsServiceRequest(http) ? query.InvokeAsync(http) : s3.InvokeAsync(http));
        await _app.StartAsync();
        await FollowAsync();
    }

    public async Task FollowAsync() => await _access.RefreshAsync(settings, default);

    public void UseRoot(Keys root) => _accounts.UseRoot(new RootCredentials(root.AccessKey, root.Secret, false));

    public RequestSigner Signer(Keys keys, string service = "s3", string region = "us-east-1") =>
        new(keys.AccessKey, keys.Secret, region, time.GetUtcNow()) { Host = Host, Service = service };

    /// <param name="caller">Null for an unsigned request.</param>
    /// <param name="parameters">Each as NAME=VALUE, not encoded.</param>
    public Task<Reply> CallAsync(Keys? caller, string service, string action, params string[] parameters)
    {
        string version = service == "iam" ? "2010-05-08" : "2011-06-15";
        var pairs = parameters.Select(pair => pair.Split('=', 2)).Select(p => $"&{p[0]}={Uri.EscapeDataString(p[1])}");
        return PostAsync(caller, service, $"Action={action}&Version={version}{string.Concat(pairs)}");
    }

    public Task<Reply> PostAsync(Keys? caller, string service, string body) => SendAsync(
        caller is null
            ? new S3Request("POST", "/", Host, new S3Headers())
            : Signer(caller, service).SignHeader("POST", "/", null, TokenOf(caller), HashOf(body)),
        body);

    /// <param name="request">The method and the path.</param>
    public async Task<string> S3Async(Keys caller, string request)
    {
        string[] words = request.Split(' ');
        return (await SendAsync(Signer(caller).SignHeader(words[0], words[1], null, TokenOf(caller)))).Outcome;
    }

    /// <param name="request">"METHOD /path?query", then each header after a '|'.</param>
    public Task<Reply> S3Async(Keys caller, string request, string body)
    {
        string[] lines = request.Split('|');
        string[] words = lines[0].Split([' ', '?', '&'], StringSplitOptions.RemoveEmptyEntries);
        S3Request head = Signer(caller).SignHeader(
            words[0],
            words[1],
            [.. words.Skip(2).Select(word => Pair(word, "="))],
            [.. lines.Skip(1).Select(line => Pair(line, ": ")), .. TokenOf(caller)],
            HashOf(body));
        return SendAsync(head, body.Length == 0 ? null : body, "application/xml");

        static (string, string) Pair(string text, string between) =>
            text.Split(between, 2) is [var name, var value] ? (name, value) : (text, "");
    }

    public async Task<Reply> SendAsync(S3Request head, string? body = null, string type = Form)
    {
        using var request = new HttpRequestMessage(new HttpMethod(head.Method), $"http://{Host}{head.Target}");
        request.Headers.Host = head.Host;
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, type);
        foreach ((string name, string value) in head.Headers.Fields)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        using HttpResponseMessage response = await _http.SendAsync(request);
        return new Reply((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public static string HashOf(string body) => RequestSigner.Sha256Hex(Encoding.UTF8.GetBytes(body));

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _app.DisposeAsync();
        await _parts.DisposeAsync();
    }

    private static (string, string)[] TokenOf(Keys keys) =>
        keys.Token is null ? [] : [("x-amz-security-token", keys.Token)];
}
