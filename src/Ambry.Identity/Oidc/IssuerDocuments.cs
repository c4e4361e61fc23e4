using System.Net;
using System.Text.Json;
using Ambry.Network;
using Microsoft.IdentityModel.Tokens;

namespace Ambry.Identity.Oidc;

/// <summary>Fetches an issuer's discovery document and the signing keys that it points to. Thread safe.</summary>
/// <param name="handler">Must apply the guard to addresses, and follow no redirect.</param>
internal sealed class IssuerDocuments(HttpMessageHandler handler, OutboundGuard guard, TimeProvider time) : IDisposable
{
    /// <summary>Holds dozens of RSA keys with their certificates.</summary>
    public const int BytesMax = 128 * 1024;

    public const int KeysMax = 100;

    /// <summary>For both documents together.</summary>
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);

    private readonly HttpClient _http = new(handler) { MaxResponseContentBufferSize = BytesMax };

    /// <exception cref="IOException">The keys are unavailable; the message is for the operator.</exception>
    public async Task<IReadOnlyList<JsonWebKey>> FetchKeysAsync(string issuer)
    {
        using var limit = new CancellationTokenSource(TimeLimit, time);
        try
        {
            Uri discovery = Check($"{issuer.TrimEnd('/')}/.well-known/openid-configuration");
            Uri keySet = Check(KeysUrlOf(await GetAsync(discovery, limit.Token), issuer));
            if (guard.IsListed(keySet) && !guard.IsListed(discovery))
            {
                // Otherwise any account's own provider could choose a path on the operator's server.
                throw new IOException($"{guard.ListKey} lists the origin of the key set, but not the provider's");
            }

            JsonWebKey[] keys = [.. new JsonWebKeySet(await GetAsync(keySet, limit.Token)).Keys.OfType<JsonWebKey>()];
            return keys.Length is > 0 and <= KeysMax
                ? keys
                : throw new IOException($"the key set must have 1 to {KeysMax} keys");
        }
        catch (OperationCanceledException late)
        {
            throw new IOException($"the provider did not respond within {TimeLimit.TotalSeconds} seconds", late);
        }
        catch (HttpRequestException fault)
        {
            throw new IOException(fault.GetBaseException().Message, fault);
        }
        catch (Exception fault) when (
            fault is JsonException or ArgumentException or InvalidOperationException or KeyNotFoundException)
        {
            throw new IOException("the discovery document or the key set is malformed", fault);
        }
    }

    public void Dispose() => _http.Dispose();

    /// <summary>OpenID Connect Discovery 1.0, section 4.3, requires the issuers to be identical.</summary>
    private static string KeysUrlOf(string discovery, string issuer)
    {
        using var json = JsonDocument.Parse(discovery);
        string? stated = json.RootElement.GetProperty("issuer").GetString();
        return stated == issuer
            ? json.RootElement.GetProperty("jwks_uri").GetString() ?? ""
            : throw new IOException("the discovery document names another issuer");
    }

    private Uri Check(string address) => Uri.TryCreate(address, UriKind.Absolute, out Uri? url) && guard.Allows(url)
        ? url
        : throw new IOException($"a URL of the provider is not HTTPS, and {guard.ListKey} does not list it");

    private async Task<string> GetAsync(Uri url, CancellationToken token)
    {
        using HttpResponseMessage response = await _http.GetAsync(url, token);
        return response.StatusCode == HttpStatusCode.OK
            ? await response.Content.ReadAsStringAsync(token)
            : throw new IOException($"{url.GetLeftPart(UriPartial.Path)} returned status {(int)response.StatusCode}");
    }
}
