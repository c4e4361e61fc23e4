using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Ambry.Identity.Iam;
using Ambry.Identity.Query;
using Ambry.Network;
using Microsoft.IdentityModel.Tokens;

namespace Ambry.Identity.Oidc;

/// <summary>
/// Fetches the documents of OIDC providers. Methods throw an <see cref="IOException"/> whose message is for the
/// operator. Thread safe.
/// </summary>
/// <param name="handler">Must apply the guard to addresses, and follow no redirect.</param>
internal sealed class IssuerDocuments(HttpMessageHandler handler, OutboundGuard guard, TimeProvider time) : IDisposable
{
    /// <summary>Holds dozens of RSA keys with their certificates.</summary>
    public const int BytesMax = 128 * 1024;

    public const int KeysMax = 100;

    /// <summary>For the discovery document and the keys together.</summary>
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);

    private readonly HttpClient _http =
        new(handler) { MaxResponseContentBufferSize = BytesMax, Timeout = 3 * TimeLimit };

    private volatile Discovery? _latest;

    /// <summary>The last discovery document of a configured provider.</summary>
    public Discovery? Latest => _latest;

    private Uri? ConfigUrl { get; init; }

    /// <param name="configUrl">
    /// Confines the instance to one configured provider. The operator has named its origin, so that may be private.
    /// </param>
    public static IssuerDocuments Open(
        OutboundNetwork network, IEnumerable<string> privateOrigins, Uri? configUrl, TimeProvider time)
    {
        var guard = new OutboundGuard(
            configUrl is null ? privateOrigins : privateOrigins.Append(configUrl.AbsoluteUri), "oidc.privateOrigins");
        return new IssuerDocuments(network.CreateHandler(guard, TimeLimit), guard, time) { ConfigUrl = configUrl };
    }

    /// <summary>For a caller that needs only to know that the provider has usable keys.</summary>
    public Task CheckKeysAsync(string issuer) => FetchKeysAsync(issuer);

    public async Task<IReadOnlyList<JsonWebKey>> FetchKeysAsync(string issuer)
    {
        using var limit = new CancellationTokenSource(TimeLimit, time);
        try
        {
            Uri keySet = Check((await DiscoverAsync(issuer, limit.Token))["jwks_uri"]);
            if (guard.IsListed(keySet) && !guard.IsListed(DiscoveryOf(issuer)))
            {
                // Otherwise any account's own provider could choose a path on the operator's server.
                throw new IOException($"{guard.ListKey} lists the origin of the key set, but not the provider's");
            }

            JsonElement set = await GetAsync(keySet, limit.Token);
            JsonWebKey[] keys = [.. new JsonWebKeySet(set.GetRawText()).Keys.OfType<JsonWebKey>()];
            return keys.Length is > 0 and <= KeysMax
                ? keys
                : throw new IOException($"the key set must have 1 to {KeysMax} keys");
        }
        catch (IOException late) when (limit.IsCancellationRequested)
        {
            throw new IOException($"the provider did not respond within {TimeLimit.TotalSeconds} seconds", late);
        }
        catch (Exception fault) when (fault is JsonException or ArgumentException or InvalidOperationException)
        {
            throw new IOException("the key set is malformed", fault);
        }
    }

    /// <summary>
    /// OpenID Connect Discovery 1.0, section 4.3, requires the issuers to be identical. A configured URL may be an
    /// internal address of the provider, so its document decides.
    /// </summary>
    public async Task<Discovery> DiscoverAsync(string issuer, CancellationToken token)
    {
        var found = new Discovery(await GetAsync(DiscoveryOf(issuer), token));
        return found.Issuer is "" ? throw new IOException("the discovery document is malformed: it has no issuer")
            : ConfigUrl is not null ? _latest = found
            : found.Issuer == issuer ? found
            : throw new IOException("the discovery document names another issuer");
    }

    /// <summary>Returns null if the provider has no UserInfo endpoint, or the text is no access token.</summary>
    public async Task<UserClaims?> FindClaimsAsync(Discovery discovery, string accessToken, CancellationToken token)
    {
        if (discovery["userinfo_endpoint"] is not { Length: > 0 } address || accessToken is ""
            || accessToken.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            return null;
        }

        using var request = new HttpRequestMessage(HttpMethod.Get, Check(address));
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", accessToken);
        return new UserClaims(await SendAsync(request, token));
    }

    public Uri Check(string address) => Uri.TryCreate(address, UriKind.Absolute, out Uri? url) && guard.Allows(url)
        ? url
        : throw new IOException(address is ""
            ? "the discovery document is malformed: it lacks an endpoint"
            : $"the provider's URL {IamErrors.Quote(address)} is not HTTPS, and {guard.ListKey} does not list it");

    /// <summary>Returns the JSON object of the response.</summary>
    public async Task<JsonElement> SendAsync(HttpRequestMessage request, CancellationToken token)
    {
        string url = request.RequestUri!.GetLeftPart(UriPartial.Path);
        try
        {
            using HttpResponseMessage response = await _http.SendAsync(request, token);
            string body = await response.Content.ReadAsStringAsync(token);
            // Release 0.3.0 signed people in with any success of the token endpoint and of UserInfo.
            bool isOfPerson = request.Method == HttpMethod.Post || request.Headers.Authorization is not null;
            if (isOfPerson ? !response.IsSuccessStatusCode : response.StatusCode != HttpStatusCode.OK)
            {
                // The token endpoint names the mistake, such as a wrong client secret.
                string cause = request.Method == HttpMethod.Post ? $": {body[..Math.Min(body.Length, 200)]}" : "";
                throw new IOException($"{url} returned status {(int)response.StatusCode}{cause}");
            }

            // A signed UserInfo response comes over the same connection as a plain one, and is trusted as much.
            JsonElement answer = response.Content.Headers.ContentType?.MediaType == "application/jwt"
                ? WebToken.Parse(body).Claims
                : WebToken.ReadJson(Encoding.UTF8.GetBytes(body), allowsDuplicates: true);
            return answer.ValueKind == JsonValueKind.Object ? answer : throw new JsonException();
        }
        catch (Exception fault) when (fault is HttpRequestException or OperationCanceledException)
        {
            throw new IOException($"{url}: {fault.GetBaseException().Message}", fault);
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException or QueryException)
        {
            throw new IOException($"the response of {url} is malformed", fault);
        }
    }

    public void Dispose() => _http.Dispose();

    private Uri DiscoveryOf(string issuer) =>
        ConfigUrl ?? Check($"{issuer.TrimEnd('/')}/.well-known/openid-configuration");

    private async Task<JsonElement> GetAsync(Uri url, CancellationToken token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        return await SendAsync(request, token);
    }
}
