using System.Text.Json;
using Ambry.Access;
using Ambry.Identity.Query;

namespace Ambry.Identity.Oidc;

/// <summary>Turns the claims of a verified token into condition keys and session tags. Pure.</summary>
internal static class WebClaims
{
    public const int CountMax = 200;
    public const int NameLengthMax = 256;

    private const string TagsClaim = "https://aws.amazon.com/tags";

    /// <summary>MinIO's prefix, which policies written for it use.</summary>
    private const string AnyProvider = "jwt";

    /// <summary>These describe the token and not its subject; they would only lengthen the session token.</summary>
    private static readonly string[] Omitted =
        ["exp", "iat", "nbf", "jti", "nonce", "at_hash", "c_hash", "s_hash", TagsClaim];

    /// <summary>
    /// Returns the values by claim. A nested claim has a dotted name, such as realm_access.roles. As at AWS, aud is the
    /// accepted client id and oaud the token's own audience.
    /// </summary>
    public static Dictionary<string, string[]> Flatten(JsonElement claims, string clientId)
    {
        var values = new Dictionary<string, string[]>(StringComparer.OrdinalIgnoreCase);
        foreach (JsonProperty claim in claims.EnumerateObject().Where(claim => !Omitted.Contains(claim.Name)))
        {
            Add(values, claim.Name, claim.Value);
        }

        values["oaud"] = values.GetValueOrDefault("aud") ?? [];
        values["aud"] = [clientId];
        return values;
    }

    /// <param name="provider">The provider's URL without its scheme.</param>
    public static ConditionValues WithClaims(
        this ConditionValues keys, string provider, IReadOnlyDictionary<string, string[]> claims) =>
        claims.Aggregate(
            keys,
            (all, claim) => all
                .With($"{provider}:{claim.Key}", claim.Value)
                .With($"{AnyProvider}:{claim.Key}", claim.Value));

    /// <summary>Restates AWS's claim for session tags as the parameters of AssumeRole, to share their checks.</summary>
    public static QueryParameters TagParameters(JsonElement claims)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        JsonElement claim = Member(claims, TagsClaim);
        if (Member(claim, "principal_tags") is { ValueKind: JsonValueKind.Object } tags)
        {
            foreach ((int index, JsonProperty tag) in tags.EnumerateObject().Index())
            {
                values[$"Tags.member.{index + 1}.Key"] = tag.Name;
                values[$"Tags.member.{index + 1}.Value"] = TextsOf(tag.Value) is [var only]
                    ? only
                    : throw WebToken.Invalid($"The session tag {tag.Name} must have one value.");
            }
        }

        foreach ((int index, string key) in TextsOf(Member(claim, "transitive_tag_keys")).Index())
        {
            values[$"TransitiveTagKeys.member.{index + 1}"] = key;
        }

        return QueryParameters.Of(values);
    }

    public static JsonElement Member(JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out JsonElement value)
            ? value
            : default;

    /// <summary>Condition keys ignore case, so a claim "Sub" that a user can set must not replace "sub".</summary>
    private static void Add(Dictionary<string, string[]> values, string name, JsonElement value)
    {
        if (name.Length > NameLengthMax || values.Count >= CountMax)
        {
            throw WebToken.Invalid($"A token has at most {CountMax} claims, with names of {NameLengthMax} characters.");
        }

        if (value.ValueKind == JsonValueKind.Object)
        {
            foreach (JsonProperty member in value.EnumerateObject())
            {
                Add(values, $"{name}.{member.Name}", member.Value);
            }
        }
        else if (TextsOf(value) is { Length: > 0 } texts && !values.TryAdd(name, texts)
            && !values[name].SequenceEqual(texts))
        {
            throw WebToken.Invalid($"The token has two claims named {name}, in different case or nesting.");
        }
    }

    public static string[] TextsOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => [value.GetString()!],
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => [value.GetRawText()],
        JsonValueKind.Array => [.. value.EnumerateArray().SelectMany(TextsOf)],
        _ => [],
    };
}
