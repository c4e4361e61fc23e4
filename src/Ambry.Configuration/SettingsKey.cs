using System.Collections;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using Ambry.ClusterMap;

namespace Ambry.Configuration;

/// <summary>
/// One configuration key: its path, allowed values and meaning. The file, the variable, the flag and
/// docs/configuration.md all follow from this declaration, so they cannot diverge. Immutable.
/// </summary>
internal abstract partial record SettingsKey
{
    /// <summary>With a dot between an object and its member.</summary>
    public required string Name { get; init; }

    public required string Type { get; init; }

    /// <summary>The default in the file's syntax; null for an optional key without a default.</summary>
    public string? Default { get; init; }

    public required string Range { get; init; }

    public required string Meaning { get; init; }

    /// <summary>Whether messages and reports must omit the value.</summary>
    public bool IsSecret { get; init; }

    /// <summary>By default the name in upper snake case: `s3Tls.key` is AMBRY_S3_TLS_KEY.</summary>
    public string Variable
    {
        get => field ?? "AMBRY_" + JsonNamingPolicy.SnakeCaseUpper.ConvertName(Name).Replace('.', '_');
        init;
    }

    /// <summary>The flag that the help shows. By default the name in kebab case without a leading "s3".</summary>
    public string Flag { get => field ?? DerivedFlag; init; }

    /// <summary>A flag that only earlier releases show; null for none.</summary>
    public string? FormerFlag { get; init; }

    /// <summary>All spellings of the flag.</summary>
    public IEnumerable<string> Flags => new[] { Flag, DerivedFlag, FormerFlag }.OfType<string>().Distinct();

    /// <summary>Words the error for a flag's invalid text; null if it is the same as in a file.</summary>
    public Func<string, string>? FlagFault { get; init; }

    public abstract bool IsList { get; }

    private string DerivedFlag => "--" + JsonNamingPolicy.KebabCaseLower
        .ConvertName(Name.StartsWith("s3", StringComparison.Ordinal) ? Name[2..].TrimStart('.') : Name)
        .Replace('.', '-');

    /// <summary>Whether a name is that of the group, or of one of its members.</summary>
    public static bool IsWithin(string name, string group) =>
        name.StartsWith(group, StringComparison.Ordinal) && (name.Length == group.Length || name[group.Length] == '.');

    /// <summary>Parses a value; returns null and the error when it is invalid.</summary>
    public abstract object? Read(JsonElement element, out string fault);

    /// <summary>Parses a variable, or the occurrences of a flag, by the same rules as a value in a file.</summary>
    public object? Read(IReadOnlyList<string> texts, out string fault)
    {
        string json = IsList ? $"[{string.Join(',', texts.SelectMany(ToItems))}]"
            : this is SettingsKey<bool> && bool.TryParse(texts[^1], out bool isOn) ? (isOn ? "true" : "false")
            : ToJson(texts[^1]);
        using JsonFile? file = JsonFile.Parse(Encoding.UTF8.GetBytes(json), out fault);
        return file is null ? null : Read(file.Root, out fault);
    }

    private static IEnumerable<string> ToItems(string text) => JsonItems().Match(text) is { Success: true } json
        ? json.Groups["items"].Captures.Select(items => items.Value)
        : text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(ToJson);

    private static string ToJson(string text) =>
        $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    /// <summary>A JSON list or object, even without its end. An IPv6 address in brackets is neither.</summary>
    [GeneratedRegex(
        """^\s*(\[\s*(?<items>["{].*?)?\s*\]|(?<items>\[\s*["{].*|\{\s*".*))\s*$""", RegexOptions.Singleline)]
    private static partial Regex JsonItems();
}

/// <summary>A key whose value is a <typeparamref name="T"/>.</summary>
internal sealed record SettingsKey<T> : SettingsKey
    where T : notnull
{
    /// <summary>The value when the key is absent.</summary>
    public T? Absent { get; init; }

    public required SettingsParser<T> Parse { get; init; }

    public override bool IsList => typeof(T) != typeof(string) && typeof(T).IsAssignableTo(typeof(IEnumerable));

    public override object? Read(JsonElement element, out string fault) =>
        Parse(element, out T? value, out fault) ? value : null;
}

/// <summary>Returns false and the expected format for an invalid value.</summary>
internal delegate bool SettingsParser<T>(JsonElement element, out T? value, out string fault);
