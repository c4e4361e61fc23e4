using System.Text.Json;
using Ambry.Identity.Oidc;

namespace Ambry.Configuration;

/// <summary>
/// Reads OIDC providers from `oidc.providers` and from MINIO_IDENTITY_OPENID_FIELD[_NAME], which have the same fields.
/// A provider with a wrong value is left out, with a warning that quotes no value. Pure.
/// </summary>
internal static class OpenIdReader
{
    private const string Prefix = "MINIO_IDENTITY_OPENID_";
    private const string SecretField = "clientSecret";

    /// <summary>A field precedes those with which it begins.</summary>
    private static readonly string[] Fields =
    [
        "enable", "configUrl", "clientId", SecretField, "issuer", "claimName", "claimPrefix", "claimUserinfo",
        "rolePolicy", "scopes", "redirectUriDynamic", "redirectUri", "displayName", "comment",
    ];

    public static bool TryRead(JsonElement element, out IReadOnlyList<OpenIdFields>? value, out string fault)
    {
        fault = "must be a list of objects";
        return SettingsKeys.TryList(element, TryReadOne, out value);
    }

    public static async Task ReadVariablesAsync(
        SettingsReader settings, MinioVariables variables, CancellationToken token)
    {
        List<OpenIdFields> found = [];
        foreach (string suffix in variables.Unread.Select(pair => SuffixOf(pair.Key)).OfType<string>().ToHashSet())
        {
            var values = Fields.ToDictionary(field => field, field => variables.Find(VariableOf(field) + suffix));
            values["name"] = suffix is "" ? null : suffix[1..];
            try
            {
                values[SecretField] = await variables.FindSecretAsync(VariableOf(SecretField) + suffix, token);
            }
            catch (StartupException fault)
            {
                settings.Warnings.Add(fault.Message);
            }

            found.Add(new OpenIdFields(values, suffix));
        }

        settings.SetDefault(ModeSettings.OpenId, found);
    }

    public static IReadOnlyList<OpenIdProvider> Read(SettingsReader settings)
    {
        TimeSpan life = settings.Get(IdentitySettings.KeyLifeKey);
        List<OpenIdProvider> providers = [];
        foreach (var fields in settings.Get(IdentitySettings.ProvidersKey)!.Concat(settings.Get(ModeSettings.OpenId)!))
        {
            try
            {
                if (IsOn(fields, "enable") != false && Create(fields) is var next)
                {
                    providers.Add(providers.Exists(one => one.Id == next.Id || one.Name == next.Name)
                        ? throw new FormatException("another provider has the same name or client id")
                        : next with { KeyLife = life == TimeSpan.MaxValue ? null : life });
                }
            }
            catch (FormatException fault)
            {
                string name = fields["name"] is { } given ? $" {given}" : "";
                settings.Warnings.Add($"the OIDC provider{name} is off: {fault.Message}.");
            }
        }

        return providers;
    }

    private static OpenIdProvider Create(OpenIdFields fields)
    {
        if (fields.Values.Keys.Except(Fields).FirstOrDefault(field => field != "name") is { } unknown)
        {
            throw Wrong(fields, unknown, "is unknown");
        }

        string claim = fields["claimName"] ?? OpenIdProvider.DefaultClaim;
        if (fields["rolePolicy"] is not null && claim != OpenIdProvider.DefaultClaim)
        {
            throw Wrong(fields, "rolePolicy", "does not go with a claim name");
        }

        return new OpenIdProvider(
            fields["name"] ?? OpenIdProvider.DefaultName,
            FindUrl(fields, "configUrl") ?? throw Wrong(fields, "configUrl", "is missing"),
            fields["clientId"] ?? throw Wrong(fields, "clientId", "is missing"))
        {
            ClientSecret = fields[SecretField],
            Issuer = fields["issuer"],
            Claim = fields["claimPrefix"] + claim,
            ReadsUserInfo = IsOn(fields, "claimUserinfo") ?? false,
            RolePolicies = Split(fields["rolePolicy"]),
            Scopes = Split(fields["scopes"] ?? (fields.Suffix is null ? ConsoleSettings.ScopeKey.Absent : null)),
            DisplayName = fields["displayName"],
            RedirectUri = FindUrl(fields, "redirectUri")?.OriginalString,
            HasDynamicRedirect = IsOn(fields, "redirectUriDynamic") ?? false,
            IsMinio = fields.Suffix is not null,
        };
    }

    private static bool TryReadOne(JsonElement element, out OpenIdFields value)
    {
        var values = new Dictionary<string, string?>(StringComparer.Ordinal);
        value = new OpenIdFields(values, Suffix: null);
        return element.ValueKind == JsonValueKind.Object && element.EnumerateObject()
            .All(field => values.TryAdd(field.Name, string.Join(',', WebClaims.TextsOf(field.Value))));
    }

    private static string VariableOf(string field) => Prefix + JsonNamingPolicy.SnakeCaseUpper.ConvertName(field);

    /// <summary>Empty or "_NAME"; null if the variable defines no provider.</summary>
    private static string? SuffixOf(string variable) =>
        Array.Find(Fields, one => $"{variable}_".StartsWith($"{VariableOf(one)}_", StringComparison.Ordinal)) switch
        {
            null => null,
            SecretField when variable.EndsWith("_FILE", StringComparison.Ordinal) => null,
            var field => variable[VariableOf(field).Length..],
        };

    private static string[] Split(string? list) => list?.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static bool? IsOn(OpenIdFields fields, string field) => fields[field]?.ToLowerInvariant() switch
    {
        null => null,
        "on" or "true" or "yes" or "1" or "enabled" => true,
        var text => UnsupportedVariables.IsOff(text) ? false : throw Wrong(fields, field, "must be on or off"),
    };

    private static Uri? FindUrl(OpenIdFields fields, string field) =>
        fields[field] is not { } text ? null
        : Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url is { Scheme: "https" or "http", UserInfo: "" }
            ? url
            : throw Wrong(fields, field, "must be a URL that begins with https:// or http://");

    private static FormatException Wrong(OpenIdFields fields, string field, string fault) => new(
        fields.Suffix is { } suffix
            ? $"{VariableOf(field)}{suffix} {fault}"
            : $"{field} in {IdentitySettings.ProvidersKey.Name} {fault}");
}

/// <summary>The unchecked fields of one provider. An empty one counts as absent.</summary>
/// <param name="Suffix">The end of the names of its variables; null if `oidc.providers` has it.</param>
internal sealed record OpenIdFields(IReadOnlyDictionary<string, string?> Values, string? Suffix)
{
    public string? this[string name] => Values.GetValueOrDefault(name) is { Length: > 0 } text ? text : null;
}
