using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Ambry.Configuration;
using Ambry.Identity.Oidc;
using Microsoft.AspNetCore.WebUtilities;

namespace Ambry.WebConsole.Sessions;

/// <summary>
/// The authorization code flow with PKCE (RFC 7636). The state and the nonce derive from the verifier, which the
/// browser keeps in a cookie, so an unfinished flow takes no memory here. STS checks the token's signature and
/// times. Methods throw an <see cref="IOException"/> with a cause for the operator. Thread safe.
/// </summary>
internal sealed class OidcClient : IDisposable
{
    /// <summary>The path of the redirect URI that providers know from MinIO.</summary>
    public const string MinioCallback = "/oauth_callback";

    private static readonly TimeSpan DiscoveryLife = TimeSpan.FromMinutes(10);

    private readonly OpenIdProvider? _configured;
    private readonly IssuerDocuments _documents;
    private readonly TimeProvider _time;
    private volatile Known? _known;

    private OidcClient(ConsoleOidc settings, OpenIdProvider? configured, ServerOptions options, TimeProvider time)
    {
        (Settings, _configured, _time) = (settings, configured, time);
        _documents =
            IssuerDocuments.Open(options.Outbound, options.Identity.PrivateOrigins, configured?.ConfigUrl, time);
    }

    public ConsoleOidc Settings { get; }

    /// <summary>Null for the provider of `consoleOidc`.</summary>
    public OpenIdProvider? Configured => _configured;

    /// <summary>The same at every gateway. Empty for the provider of `consoleOidc`.</summary>
    public string Id => _configured?.RoleId ?? "";

    /// <summary>For the button of the sign-in page.</summary>
    public string Name => _configured?.DisplayName
        ?? (_configured is { Name: not OpenIdProvider.DefaultName } ? _configured.Name : new Uri(Settings.Issuer).Host);

    /// <summary>Null if people get the IAM roles of <see cref="Settings"/>.</summary>
    public string? RoleArn => _configured?.RoleArn;

    public static List<OidcClient> OpenAll(ServerOptions options, TimeProvider time)
    {
        List<OidcClient> all = options.Console.Oidc is { } ofRoles ? [new(ofRoles, null, options, time)] : [];
        foreach (OpenIdProvider one in options.Identity.Providers.OfType<OpenIdProvider>())
        {
            var settings = new ConsoleOidc(one.ConfigUrl.AbsoluteUri, one.ClientId, one.ClientSecret, [], "");
            all.Add(new OidcClient(settings, one, options, time));
        }

        return all;
    }

    public static string StateOf(string verifier) => Secrets.Hash($"state {verifier}");

    /// <summary>Returns the <see cref="Id"/> of the client that made the verifier.</summary>
    public static string ClientOf(string verifier) => verifier.Split('.') is [_, var id] ? id : "";

    public string CreateVerifier() => $"{Secrets.Create()}.{Id}".TrimEnd('.');

    /// <param name="console">The configured URL of the console; null for none.</param>
    /// <param name="origin">The scheme and host that the browser has used.</param>
    public string CallbackOf(Uri? console, string origin)
    {
        string page = console is null || _configured is { HasDynamicRedirect: true }
            ? origin + (console?.AbsolutePath ?? "/console/")
            : console.AbsoluteUri;
        return _configured switch
        {
            { RedirectUri: { } given, HasDynamicRedirect: false } => given,
            { IsMinio: true } when page.EndsWith("/console/", StringComparison.Ordinal) =>
                page[..^"/console/".Length] + MinioCallback,
            _ => page + "api/callback",
        };
    }

    /// <summary>The same for the host that the call has used.</summary>
    public string CallbackOf(Uri? console, ConsoleCall call) =>
        CallbackOf(console, $"{(call.Origin.IsSecure ? "https" : "http")}://{call.Http.Request.Host}");

    /// <summary>
    /// Reads the provider's documents anew, and redeems a code that does not exist. Some providers look at the code
    /// before the client, so a success does not prove the client's secret.
    /// </summary>
    public async Task ProbeAsync(string callback, CancellationToken token)
    {
        _known = null;
        await _documents.CheckKeysAsync(Settings.Issuer);
        await BeginAsync(CreateVerifier(), callback, token);
        try
        {
            await RedeemAsync(Secrets.Create(), CreateVerifier(), callback, token);
        }
        catch (IOException refusal) when (refusal.Message.Contains("invalid_grant", StringComparison.Ordinal))
        {
            // RFC 6749, section 5.2: the answer to an unknown code. A wrong client gets invalid_client.
            return;
        }

        throw new IOException("the provider has accepted a code that it never issued");
    }

    /// <summary>Returns the provider's page for this sign-in.</summary>
    public async Task<string> BeginAsync(string verifier, string callback, CancellationToken token)
    {
        Discovery discovery = await DiscoverAsync(token);
        return QueryHelpers.AddQueryString(SignInPageOf(discovery).AbsoluteUri, new Dictionary<string, string?>
        {
            ["response_type"] = "code",
            ["client_id"] = Settings.ClientId,
            ["redirect_uri"] = callback,
            ["scope"] = _configured?.Scopes is { } scopes
                ? string.Join(' ', (scopes is [] ? discovery.List("scopes_supported") : scopes).Union(["openid"]))
                : Settings.Scope,
            ["state"] = StateOf(verifier),
            ["nonce"] = NonceOf(verifier),
            ["code_challenge"] = Secrets.Hash(verifier),
            ["code_challenge_method"] = "S256",
        });
    }

    /// <summary>Returns an ID token that claims this provider, this client and this sign-in.</summary>
    public async Task<(string Id, string Access)> RedeemAsync(
        string code, string verifier, string callback, CancellationToken token)
    {
        Discovery discovery = await DiscoverAsync(token);
        using var request = new HttpRequestMessage(HttpMethod.Post, _documents.Check(discovery["token_endpoint"]));
        var form = new Dictionary<string, string>
        {
            ["grant_type"] = "authorization_code",
            ["code"] = code,
            ["code_verifier"] = verifier,
            ["redirect_uri"] = callback,
        };
        string[] ways = discovery.List("token_endpoint_auth_methods_supported");
        Authenticate(request, form, takesBasic: ways is [] || ways.Contains("client_secret_basic"));
        request.Content = new FormUrlEncodedContent(form);
        JsonElement tokens = await _documents.SendAsync(request, token);
        string text = $"{WebClaims.Member(tokens, "id_token")}";
        var id = WebToken.Parse(text);
        if (id.Issuer != discovery.Issuer && id.Issuer != _configured?.Issuer)
        {
            throw new IOException($"the ID token has the issuer {id.Issuer}, not {discovery.Issuer}");
        }

        return WebClaims.TextsOf(WebClaims.Member(id.Claims, "aud")).Contains(Settings.ClientId)
            && Secrets.AreEqual(NonceOf(verifier), $"{WebClaims.Member(id.Claims, "nonce")}")
                ? (text, $"{WebClaims.Member(tokens, "access_token")}")
                : throw new IOException("the ID token has another audience or nonce");
    }

    /// <summary>Returns null if the provider has no UserInfo endpoint.</summary>
    public async Task<UserClaims?> FindClaimsAsync(string accessToken, CancellationToken token) =>
        await _documents.FindClaimsAsync(await DiscoverAsync(token), accessToken, token);

    public void Dispose() => _documents.Dispose();

    private static string NonceOf(string verifier) => Secrets.Hash($"nonce {verifier}");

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

    /// <summary>Only browsers go there, and they may know a provider without TLS under another address.</summary>
    private Uri SignInPageOf(Discovery discovery) =>
        Uri.TryCreate(discovery["authorization_endpoint"], UriKind.Absolute, out Uri? page)
        && page.Scheme == _configured?.ConfigUrl.Scheme
            ? page
            : _documents.Check(discovery["authorization_endpoint"]);

    private async Task<Discovery> DiscoverAsync(CancellationToken token)
    {
        if (_known is not { } known || _time.GetElapsedTime(known.ReadAt) >= DiscoveryLife)
        {
            _known = known = new Known(await _documents.DiscoverAsync(Settings.Issuer, token), _time.GetTimestamp());
        }

        return known.Discovery;
    }

    private sealed record Known(Discovery Discovery, long ReadAt);
}
