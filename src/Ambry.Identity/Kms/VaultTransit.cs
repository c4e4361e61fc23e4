using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Ambry.Gateway.Encryption;
using Ambry.Network;
using Ambry.S3.Errors;

namespace Ambry.Identity.Kms;

/// <summary>
/// Wraps data keys in the transit engine of HashiCorp Vault. Nothing is cached, so a revocation in Vault applies to the
/// next request. Thread safe. Failures are those of <see cref="IKeyService"/>.
/// </summary>
/// <param name="engine">The engine's URL with a trailing slash, such as https://vault:8200/v1/transit/.</param>
internal sealed class VaultTransit(Uri engine, OutboundNetwork network) : IDisposable
{
    private const int ReasonMax = 300;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);

    private readonly HttpClient _http = new(CreateHandler(engine, network))
    {
        Timeout = TimeLimit,
        MaxResponseContentBufferSize = 1024 * 1024,
    };

    private volatile string _token = "";

    /// <summary>False in a fork, whose keys in Vault are those of its original.</summary>
    public bool MayRotate { get; init; } = true;

    public void UseToken(string token) => _token = token;

    /// <summary>Whether Vault can have a key of this name. No such name changes the path of a URL.</summary>
    public static bool IsKeyName(string name) => KeyNames.IsValid(name)
        || (name is [not '.', .., not '.'] && KeyNames.IsValid(name.Replace('.', '_')));

    /// <summary>
    /// The context's hash is encrypted with the key, which binds it with every type of transit key. A derived key also
    /// needs it as Vault's context, which the other keys ignore.
    /// </summary>
    public async ValueTask<byte[]> WrapAsync(string key, byte[] dataKey, byte[] context, CancellationToken token)
    {
        string plain = Convert.ToBase64String([.. dataKey, .. SHA256.HashData(context)]);
        var request = new JsonObject { ["plaintext"] = plain, ["context"] = ToVaultContext(context) };
        return Encoding.ASCII.GetBytes(FieldOf(await PostAsync($"encrypt/{key}", request, token), "ciphertext"));
    }

    public async ValueTask<byte[]> UnwrapAsync(string key, byte[] wrapped, byte[] context, CancellationToken token)
    {
        var request = new JsonObject
        {
            ["ciphertext"] = Encoding.ASCII.GetString(wrapped),
            ["context"] = ToVaultContext(context),
        };
        byte[] plain = Convert.FromBase64String(
            FieldOf(await PostAsync($"decrypt/{key}", request, token), "plaintext"));
        return plain.Length > KeyWrap.KeyBytes && plain.AsSpan(KeyWrap.KeyBytes).SequenceEqual(SHA256.HashData(context))
            ? plain[..KeyWrap.KeyBytes]
            : throw new InvalidDataException("The encryption envelope of an object fails authentication.");
    }

    public Task RotateAsync(string key, CancellationToken token) => MayRotate
        ? PostAsync($"keys/{key}/rotate", [], token)
        : throw new IOException("This store is a fork, and changes no key in Vault.");

    public void Dispose() => _http.Dispose();

    /// <summary>The operator names Vault, so its origin is listed. No redirect carries the token elsewhere.</summary>
    private static HttpMessageHandler CreateHandler(Uri engine, OutboundNetwork network)
    {
        var guard = new OutboundGuard([engine.AbsoluteUri], "vault.address");
        return network.CreateHandler(guard, TimeLimit, pool => pool.MaxConnectionsPerServer = 64);
    }

    private static string ToVaultContext(byte[] context) => Convert.ToBase64String(SHA256.HashData(context));

    /// <summary>The end of a message: Vault's own reasons on one short line, or a full stop without any.</summary>
    private static string ReasonOf(byte[] response)
    {
        try
        {
            string text = string.Join("; ", JsonNode.Parse(response)?["errors"]?.AsArray() ?? []);
            string[] words = text.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries);
            string line = string.Concat(string.Join(' ', words).Where(c => c is >= ' ' and <= '~').Take(ReasonMax));
            return line.Length > 0 ? $": {line}" : ".";
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            return ".";
        }
    }

    private static string FieldOf(byte[] response, string name)
    {
        try
        {
            return (string?)JsonNode.Parse(response)?["data"]?[name] is { Length: > KeyWrap.KeyBytes and < 4096 } value
                ? value
                : throw new JsonException();
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            throw new IOException($"Vault's response has no {name}.", fault);
        }
    }

    private async Task<byte[]> PostAsync(string path, JsonObject body, CancellationToken token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(engine, path))
        {
            Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json"),

            // A Vault proxy with require_request_header refuses requests without X-Vault-Request.
            Headers = { { "X-Vault-Token", _token }, { "X-Vault-Request", "true" } },
        };
        try
        {
            using HttpResponseMessage response = await _http.SendAsync(request, token);
            byte[] answer = await response.Content.ReadAsByteArrayAsync(token);
            return response.StatusCode switch
            {
                HttpStatusCode.OK or HttpStatusCode.NoContent => answer,
                HttpStatusCode.BadRequest => throw new S3Exception(
                    KmsErrors.InvalidState, $"Vault cannot use the key{ReasonOf(answer)}"),
                HttpStatusCode.Forbidden => throw new IOException(
                    $"Vault denies {path} (the token has expired or lacks the right, or the key does not exist)"
                    + ReasonOf(answer)),
                var status => throw new IOException(
                    $"Vault answers {path} with status {(int)status}{ReasonOf(answer)}"),
            };
        }
        catch (Exception fault) when (
            fault is HttpRequestException or OperationCanceledException && !token.IsCancellationRequested)
        {
            throw new IOException($"Vault is not reachable: {fault.GetBaseException().Message}", fault);
        }
    }
}
