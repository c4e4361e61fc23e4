using System.Text.Json;
using Ambry.Access;

namespace Ambry.Configuration;

/// <summary>Parses the admin tokens of a configuration file. Pure.</summary>
internal static class AdminTokensReader
{
    public const string Form = "{\"name\", \"may\": \"metrics\", \"read\" or \"operate\", \"token\" or \"file\"}";

    private const int NameLengthMax = 64;

    private static readonly (string Name, OperatorRight Right)[] Rights =
    [
        ("metrics", OperatorRight.Metrics), ("read", OperatorRight.Read), ("operate", OperatorRight.Operate),
    ];

    /// <summary>Checks only each token's format; <see cref="FaultsOf"/> finds conflicts between them.</summary>
    public static bool TryRead(JsonElement element, out IReadOnlyList<AdminTokenSetting>? value, out string fault)
    {
        fault = $"must be a list of {Form}";
        return SettingsKeys.TryList(element, TryReadOne, out value);
    }

    /// <summary>Validates the tokens' values and finds conflicts between them.</summary>
    /// <param name="hasFirst">Whether adminToken, which has all rights, is also set.</param>
    public static IEnumerable<string> FaultsOf(IReadOnlyList<AdminTokenSetting> tokens, bool hasFirst)
    {
        foreach (var same in tokens.GroupBy(token => token.Name, StringComparer.Ordinal).Where(g => g.Count() > 1))
        {
            yield return $"the name \"{same.Key}\" stands there {same.Count()} times";
        }

        foreach (AdminTokenSetting token in tokens)
        {
            if (token.Name == AdminTokenSetting.FirstName || token.Name == AdminTokenSetting.LocalName)
            {
                yield return $"the name \"{token.Name}\" is taken";
            }

            if (token.Text is { } text && AdminToken.FaultOf(text) is { } fault)
            {
                yield return $"the token of \"{token.Name}\" {fault}";
            }
        }

        if (!hasFirst && tokens.Count > 0 && tokens.All(token => token.Right < OperatorRight.Operate))
        {
            yield return "none of them may operate: nobody could. Add one that may, or adminToken";
        }
    }

    private static bool TryReadOne(JsonElement element, out AdminTokenSetting value)
    {
        value = null!;
        if (element.ValueKind != JsonValueKind.Object
            || element.EnumerateObject().Any(p => p.Name is not ("name" or "may" or "token" or "file"))
            || element.EnumerateObject().Count() != 3
            || !TryText(element, "name", out string name) || !IsName(name)
            || !TryText(element, "may", out string may)
            || Rights.FirstOrDefault(right => right.Name == may) is not { Name: not null } known)
        {
            return false;
        }

        string? token = TryText(element, "token", out string text) ? text : null;
        string? file = TryText(element, "file", out string path) ? path : null;
        value = new AdminTokenSetting(name, known.Right, token, file);
        return (token is null) != (file is null);
    }

    private static bool TryText(JsonElement element, string name, out string value)
    {
        value = "";
        return element.TryGetProperty(name, out JsonElement member) && SettingsKeys.TryText(member, out value);
    }

    private static bool IsName(string text) =>
        text.Length <= NameLengthMax && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');
}
