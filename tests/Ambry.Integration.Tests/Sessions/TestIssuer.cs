using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Ambry.Integration.Tests.Sessions;

/// <summary>An OIDC provider on the loopback. It signs tokens without the library that the product uses.</summary>
internal sealed class TestIssuer : IAsyncDisposable
{
    private static readonly Lazy<RSA> SharedRsa = new(() => RSA.Create(2048));

    private readonly WebApplication _app;
    private int _connections;
    private int _fetches;

    public TestIssuer()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(
            IPAddress.Loopback,
            0,
            listen => listen.Use(next => connection =>
            {
                Interlocked.Increment(ref _connections);
                return next(connection);
            })));
        _app = builder.Build();
        _app.Run(http => (Override ?? AnswerAsync)(http));
    }

    public string Origin => _app.Urls.Single();

    public string Url => $"{Origin}/realm";

    /// <summary>The published keys by id.</summary>
    public Dictionary<string, AsymmetricAlgorithm> Keys { get; } = new() { ["rsa"] = SharedRsa.Value };

    /// <summary>Replaces every response while it is set.</summary>
    public RequestDelegate? Override { get; set; }

    public int Connections => Volatile.Read(ref _connections);

    /// <summary>How often the key set was fetched.</summary>
    public int Fetches => Volatile.Read(ref _fetches);

    public static ECDsa NewKey() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));

    public Task StartAsync() => _app.StartAsync();

    /// <param name="key">Null for the published key with this id.</param>
    public string Sign(string claims, string keyId = "rsa", AsymmetricAlgorithm? key = null)
    {
        key ??= Keys[keyId];
        string header = JsonSerializer.Serialize(new { alg = key is RSA ? "RS256" : "ES256", kid = keyId });
        string text = $"{Encode(header)}.{Encode(claims)}";
        byte[] signature = key is RSA rsa
            ? rsa.SignData(Encoding.ASCII.GetBytes(text), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : ((ECDsa)key).SignData(Encoding.ASCII.GetBytes(text), HashAlgorithmName.SHA256);
        return $"{text}.{Base64Url.EncodeToString(signature)}";
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private Task AnswerAsync(HttpContext http)
    {
        if (http.Request.Path != "/keys")
        {
            return http.Response.WriteAsJsonAsync(new { issuer = Url, jwks_uri = $"{Origin}/keys" });
        }

        Interlocked.Increment(ref _fetches);
        return http.Response.WriteAsJsonAsync(new { keys = Keys.Select(pair => Publish(pair.Key, pair.Value)) });
    }

    private static JsonObject Publish(string id, AsymmetricAlgorithm key)
    {
        if (key is RSA rsa)
        {
            RSAParameters own = rsa.ExportParameters(includePrivateParameters: false);
            return new() { ["kid"] = id, ["kty"] = "RSA", ["n"] = Text(own.Modulus), ["e"] = Text(own.Exponent) };
        }

        ECPoint point = ((ECDsa)key).ExportParameters(includePrivateParameters: false).Q;
        return new() { ["kid"] = id, ["kty"] = "EC", ["crv"] = "P-256", ["x"] = Text(point.X), ["y"] = Text(point.Y) };

        static string Text(byte[]? bytes) => Base64Url.EncodeToString(bytes);
    }
}
