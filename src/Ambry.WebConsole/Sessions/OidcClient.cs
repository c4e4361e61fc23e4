using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Ambry.Configuration;
using Ambry.Identity.Oidc;
using Ambry.Network;
using Microsoft.AspNetCore.WebUtilities;

namespace Ambry.WebConsole.Sessions;

/// <summary>
/// The authorization code flow with PKCE (RFC 7636). The state and the nonce derive from the verifier, which the
/// browser keeps in a cookie, so an unfinished flow takes no memory here. STS checks the token's signature and
/// times. Methods throw an <see cref="IOException"/> with a cause for the operator. Thread safe.
/// </summary>
internal sealed class OidcClient : IDisposable
{
    private static readonly TimeSpan DiscoveryLife = TimeSpan.FromMinutes(10);

    private readonly OutboundGuard _guard;
    private readonly HttpClient _http;
    private readonly TimeProvider _time;
    private volatile Discovery? _discovery;

    public OidcClient(
        ConsoleOidc settings, IReadOnlyList<string> privateOrigins, OutboundNetwork network, TimeProvider time)
    {
        (Settings, _time) = (settings, time);
        _guard = new OutboundGuard(privateOrigins, IdentitySettings.PrivateOriginsKey.Name);
        _http = new HttpClient(network.CreateHandler(_guard, IssuerDocuments.TimeLimit))
        {
            MaxResponseContentBufferSize = IssuerDocuments.BytesMax,
            Timeout = 3 * IssuerDocuments.TimeLimit,
        };
    }

    public ConsoleOidc Settings { get; }

    public static string StateOf(string verifier) => Secrets.Hash($"state {verifier}");

    /// <summary>Returns the provider's page for this sign-in.</summary>
    public async Task<string> BeginAsync(string verifier, string callback, CancellationToken token) =>
        QueryHelpers.AddQueryString((await DiscoverAsync(token)).SignInPage.AbsoluteUri, new Dictionary<string, string?>
        {
            ["response_type"] = "code",
            ["client_id"] = Settings.ClientId,
            ["redirect_uri"] = callback,
            ["scope"] = Settings.Scope,
            ["state"] = StateOf(verifier),
            ["nonce"] = NonceOf(verifier),
            ["code_challenge"] = Secrets.Hash(verifier),
            ["code_challenge_method"] = "S256",
        });

    /// <summary>Returns an ID token that claims this provider, this client and this sign-in.</summary>
    public async Task<(string Id, string Access)> RedeemAsync(
        string code, string verifier, string callback, CancellationToken token)
    {
        Discovery discovery = await DiscoverAsync(token);
        using var request = new HttpRequestMessage(HttpMethod.Post, discovery.Token);
        var form = new Dictionary<string, string>
        {
            ["grant_type"] = "authorization_code",
            ["code"] = code,
            ["code_verifier"] = verifier,
            ["redirect_uri"] = callback,
        };
        Authenticate(request, form, discovery.TakesBasic);
        request.Content = new FormUrlEncodedContent(form);
        JsonObject tokens = await SendAsync(request, token);
        string text = $"{tokens["id_token"]}";
        JsonObject claims = JsonObject.Create(WebToken.Parse(text).Claims)!;
        return $"{claims["iss"]}" == Settings.Issuer && Lists(claims["aud"], Settings.ClientId)
            && Secrets.AreEqual(NonceOf(verifier), $"{claims["nonce"]}")
                ? (text, $"{tokens["access_token"]}")
                : throw new IOException("the ID token has another issuer, audience or nonce");
    }

    /// <summary>Returns null if the provider has no UserInfo endpoint.</summary>
    public async Task<UserClaims?> FindClaimsAsync(string accessToken, CancellationToken token)
    {
        if ((await DiscoverAsync(token)).UserInfo is not { Length: > 0 } address || accessToken is ""
            || accessToken.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            return null;
        }

        using var request = new HttpRequestMessage(HttpMethod.Get, Check(address));
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", accessToken);
        return new UserClaims(await SendAsync(request, token));
    }

    public void Dispose() => _http.Dispose();

    private static string NonceOf(string verifier) => Secrets.Hash($"nonce {verifier}");

    private static bool Lists(JsonNode? values, string wanted) =>
        values is JsonArray list ? list.Any(value => $"{value}" == wanted) : $"{values}" == wanted;

    /// <summary>RFC 6749, section 2.3.1.</summary>
    private void Authenticate(HttpRequestMessage request, Dictionary<string, string> form, bool takesBasic)
    {
        if (Settings.ClientSecret is { } secret && takesBasic)
        {
            string pair = $"{Uri.EscapeDataString(Settings.ClientId)}:{Uri.EscapeDataString(secret)}";
            request.Headers.Authorization =
                new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(pair)));
            return;
        }

        form["client_id"] = Settings.ClientId;
        if (Settings.ClientSecret is not null)
        {
            form["client_secret"] = Settings.ClientSecret;
        }
    }

    private async Task<Discovery> DiscoverAsync(CancellationToken token)
    {
        if (_discovery is { } known && _time.GetElapsedTime(known.ReadAt) < DiscoveryLife)
        {
            return known;
        }

        Uri url = Check($"{Settings.Issuer.TrimEnd('/')}/.well-known/openid-configuration");
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        JsonObject document = await SendAsync(request, token);
        return _discovery = $"{document["issuer"]}" != Settings.Issuer
            ? throw new IOException("the discovery document names another issuer")
            : new Discovery(
                Check($"{document["authorization_endpoint"]}"),
                Check($"{document["token_endpoint"]}"),
                $"{document["userinfo_endpoint"]}",
                document["token_endpoint_auth_methods_supported"] is not { } ways || Lists(ways, "client_secret_basic"),
                _time.GetTimestamp());
    }

    private Uri Check(string address) => Uri.TryCreate(address, UriKind.Absolute, out Uri? url) && _guard.Allows(url)
        ? url
        : throw new IOException($"a URL of the provider is not HTTPS, and {_guard.ListKey} does not list it");

    private async Task<JsonObject> SendAsync(HttpRequestMessage request, CancellationToken token)
    {
        try
        {
            using HttpResponseMessage response = await _http.SendAsync(request, token);
            string body = await response.Content.ReadAsStringAsync(token);
            if (response.Content.Headers.ContentType?.MediaType == "application/jwt")
            {
                // A signed UserInfo response comes over the same connection as a plain one, and is trusted as much.
                body = WebToken.Parse(body).Claims.GetRawText();
            }

            return response.IsSuccessStatusCode && JsonNode.Parse(body) is JsonObject answer
                ? answer
                : throw new IOException(
                    $"{request.RequestUri} returned {(int)response.StatusCode}: {body[..Math.Min(body.Length, 200)]}");
        }
        catch (Exception fault) when (
            fault is HttpRequestException or System.Text.Json.JsonException or OperationCanceledException)
        {
            throw new IOException($"{request.RequestUri}: {fault.GetBaseException().Message}", fault);
        }
    }

    private sealed record Discovery(Uri SignInPage, Uri Token, string UserInfo, bool TakesBasic, long ReadAt);
}
