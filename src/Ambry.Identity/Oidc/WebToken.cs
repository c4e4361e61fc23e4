using System.Buffers.Text;
using System.Text.Json;
using Ambry.Identity.Query;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Ambry.Identity.Oidc;

/// <summary>
/// A JSON Web Token of an OIDC provider. Nothing in it is trusted before <see cref="VerifyAsync"/> returns. The methods
/// throw <see cref="QueryException"/> with the errors of AssumeRoleWithWebIdentity. Immutable.
/// </summary>
internal sealed class WebToken
{
    /// <summary>AWS's limit.</summary>
    public const int LengthMax = 20_000;

    /// <summary>For a configured provider. Keycloak and Authentik send any number of groups.</summary>
    public const int ConfiguredLengthMax = 100_000;

    /// <summary>The difference between the provider's clock and the gateway's that is tolerated.</summary>
    public static readonly TimeSpan Leeway = TimeSpan.FromMinutes(1);

    private const int RsaBitsMin = 2048;
    private const int SubjectLengthMax = 255;

    /// <summary>No "none", and no HMAC, for which a public key would serve as the secret.</summary>
    private static readonly string[] Algorithms =
        ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"];

    private static readonly JsonWebTokenHandler Handler = new();

    /// <summary>The library's cache would keep the keys of every issuer, outside the bounded cache of keys.</summary>
    private static readonly CryptoProviderFactory Uncached = new() { CacheSignatureProviders = false };

    private readonly JsonWebToken _token;

    private WebToken(JsonWebToken token, JsonElement claims) => (_token, Claims) = (token, claims);

    public JsonElement Claims { get; }

    public string Issuer => TextOf("iss") ?? throw Invalid("The token has no issuer (iss).");

    public string Subject => TextOf("sub") is { Length: > 0 and <= SubjectLengthMax } subject
        ? subject
        : throw Invalid($"The token needs a subject (sub) of 1 to {SubjectLengthMax} characters.");

    public string KeyId => _token.Kid;

    /// <summary>Keycloak's access tokens name their client only as the authorized party.</summary>
    public IEnumerable<string> Clients => _token.Audiences.Prepend(TextOf("azp")).OfType<string>();

    /// <summary>Ignores the line break or byte order mark of a token that was read from a file.</summary>
    public static WebToken Parse(string text)
    {
        try
        {
            var token = new JsonWebToken(text.Trim().TrimStart('\ufeff'));
            if (!Algorithms.Contains(token.Alg) || token.IsEncrypted)
            {
                throw Invalid($"The token must be signed with one of {string.Join(", ", Algorithms)}.");
            }

            return new(token, ReadJson(Base64Url.DecodeFromChars(token.EncodedPayload), allowsDuplicates: false));
        }
        catch (Exception fault) when (fault is ArgumentException or JsonException or FormatException
            or SecurityTokenException or InvalidOperationException)
        {
            throw Invalid("The ID Token provided is not a valid JWT.");
        }
    }

    public static QueryException Invalid(string message) => new(QueryErrors.InvalidIdentityToken, message);

    /// <summary>Checks the signature, the lifetime and the audience.</summary>
    /// <param name="keys">Those of the provider; null if they are unavailable.</param>
    /// <returns>The client id that the token is for.</returns>
    public async ValueTask<string> VerifyAsync(
        IReadOnlyList<JsonWebKey>? keys, IReadOnlyList<string> clientIds, DateTimeOffset now)
    {
        if (keys is null)
        {
            throw new QueryException(
                QueryErrors.IdpCommunicationError,
                "Couldn't retrieve verification key from your identity provider; the gateway's log has the cause. "
                    + "A provider at a private address must be listed in oidc.privateOrigins.");
        }

        if (!await IsSignedAsync(keys))
        {
            throw Invalid("The token's signature does not match any key of the identity provider.");
        }

        CheckLifetime(now);
        return Clients.FirstOrDefault(clientIds.Contains) ?? throw Invalid("Incorrect token audience");
    }

    /// <summary>Decodes every string once, because the parser reports invalid Unicode only then.</summary>
    public static JsonElement ReadJson(byte[] payload, bool allowsDuplicates)
    {
        var reader = new Utf8JsonReader(payload);
        while (reader.Read())
        {
            if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName)
            {
                _ = reader.GetString();
            }
        }

        return JsonElement.Parse(payload, new JsonDocumentOptions { AllowDuplicateProperties = allowsDuplicates });
    }

    private async Task<bool> IsSignedAsync(IReadOnlyList<JsonWebKey> keys)
    {
        var parameters = new TokenValidationParameters
        {
            IssuerSigningKeys = [.. keys.Where(MayHaveSigned)],
            ValidAlgorithms = Algorithms,
            CryptoProviderFactory = Uncached,
            ValidIssuer = Issuer,

            // These only require the claims. The caller checks them with the gateway's clock and AWS's errors.
            AudienceValidator = (_, _, _) => _token.Audiences.Any(),
            LifetimeValidator = (_, _, _, _) => Claims.TryGetProperty("exp", out JsonElement _),
        };
        TokenValidationResult result = await Handler.ValidateTokenAsync(_token, parameters);
        return result.Exception switch
        {
            SecurityTokenInvalidAudienceException => throw Invalid("The token has no audience (aud)."),
            SecurityTokenInvalidLifetimeException => throw Invalid("The token has no expiry (exp)."),
            _ => result.IsValid,
        };
    }

    private bool MayHaveSigned(JsonWebKey key) =>
        (_token.Kid.Length == 0 || key.Kid == _token.Kid)
        && key.Use is null or "" or "sig"
        && (string.IsNullOrEmpty(key.Alg) || key.Alg == _token.Alg)
        && (key.Kty == "EC" || (key.Kty == "RSA" && key.N?.Length >= Base64Url.GetEncodedLength(RsaBitsMin / 8)));

    private void CheckLifetime(DateTimeOffset now)
    {
        long seconds = now.ToUnixTimeSeconds();
        if (TimeOf("exp") + Leeway.TotalSeconds <= seconds)
        {
            throw new QueryException(
                QueryErrors.ExpiredTokenException,
                $"Token expired: current date/time {seconds} must be before the expiration date/time {TimeOf("exp")}");
        }

        if (Math.Max(TimeOf("nbf") ?? 0, TimeOf("iat") ?? 0) - Leeway.TotalSeconds > seconds)
        {
            throw Invalid("The token is not valid yet; compare the clocks of the provider and the gateway.");
        }
    }

    /// <summary>In seconds since 1970.</summary>
    public double? TimeOf(string claim) =>
        !Claims.TryGetProperty(claim, out JsonElement value) ? null
        : value.ValueKind == JsonValueKind.Number && value.TryGetDouble(out double seconds) ? seconds
        : throw Invalid($"The claim {claim} must be a number.");

    private string? TextOf(string claim) =>
        Claims.TryGetProperty(claim, out JsonElement value) && value.ValueKind == JsonValueKind.String
            ? value.GetString()
            : null;
}
