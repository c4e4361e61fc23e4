using System.Text;
using System.Text.RegularExpressions;
using Ambry.Configuration;
using Ambry.Feed.Targets;
using Ambry.Identity.Iam;
using Ambry.Identity.Query;

namespace Ambry.Admin.Minio;

/// <summary>One line of `mc admin config`: SUBSYSTEM[:ID] KEY=VALUE… Errors quote no value. Immutable.</summary>
/// <param name="Id">Null if the line has none.</param>
internal sealed partial record ConfigLine(TargetType Type, string? Id, string Rest)
{
    public const string Enable = "enable";

    private const int WordsMax = 500;

    public string Name => $"{Type.Name}-{Id ?? MinioTargets.DefaultId}";

    public string Label => SubsystemOf(Type) + (Id is null or MinioTargets.DefaultId ? "" : $":{Id}");

    public static string SubsystemOf(TargetType type) => $"notify_{MinioTargets.WordOf(type).ToLowerInvariant()}";

    public static QueryException Error(string message) => MinioErrors.Of("XMinioConfigError", 400, message);

    public static ConfigLine[] ParseAll(string text, IEnumerable<TargetType> types) =>
    [
        .. text.Split(['\n', '\r'], StringSplitOptions.TrimEntries).Where(line => line is not ("" or ['#', ..]))
            .Select(line => Parse(line, types)),
    ];

    public static ConfigLine Parse(string text, IEnumerable<TargetType> types)
    {
        string[] words = text.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries);
        string[] head = words[0].Split(':', 2);
        TargetType type = types.FirstOrDefault(one => SubsystemOf(one) == head[0]) ?? throw MinioErrors.NotImplemented(
            $"Ambry.S3 has no subsystem '{IamErrors.Quote(head[0].Split('=')[0])}'. "
            + $"It has {string.Join(", ", types.Select(SubsystemOf))}. "
            + (MinioOpenId.FindAdvice(head[0].Split('_'))
                ?? "For other settings, see ambryctl and the server's flags."));
        string? id = head is [_, var given] ? (given is "" ? MinioTargets.DefaultId : given) : null;
        var line = new ConfigLine(type, id, words.ElementAtOrDefault(1) ?? "");
        return TargetDefinition.IsName(line.Name)
            ? line
            : throw Error("An id is short, and has only letters, digits, '-' and '_'.");
    }

    public bool IsSetting(string key) => Type.AllSettings.Any(setting => setting.Name == key);

    public bool IsKnown(string key) => key == Enable || IsSetting(key) || MinioTargets.IsNeedless(key);

    /// <summary>
    /// The shell has removed most quotes, so a value ends only at the next key. MinIO's other keys pass while they ask
    /// for nothing, because its manual's examples list them all.
    /// </summary>
    public Dictionary<string, string> ReadValues()
    {
        Dictionary<string, StringBuilder> values = [];
        string? last = null;
        if (WordPattern().Count(Rest) > WordsMax)
        {
            throw Error($"A line has at most {WordsMax} words.");
        }

        foreach (Match word in WordPattern().Matches(Rest))
        {
            var (key, value) = (word.Groups["key"].Value, word.Groups["value"].Value);
            if (IsKnown(key))
            {
                values[last = key] = new(value);
            }
            else if (last is "connection_string" or "comment"
                || (last is not null && (key is "" || (last == "auth_token" && value is "" or "="))))
            {
                values[last].Append(word.ValueSpan);
            }
            else
            {
                last = key is not "" && Unquote(value) is "" or "off" or "false" or "0" or "0s" ? null : throw Error(
                    key is "" ? "Write each setting as KEY=VALUE." : $"{SubsystemOf(Type)} has no key '{key}' here.");
            }
        }

        return values.ToDictionary(pair => pair.Key, pair => Unquote($"{pair.Value}"));
    }

    public string Format(IEnumerable<KeyValuePair<string, string>> values) => Label + string.Concat(
        values.Select(pair => $" {pair.Key}={(pair.Value.Any(char.IsWhiteSpace) ? $"\"{pair.Value}\"" : pair.Value)}"));

    private static string Unquote(string value) => value is ['"', .., '"'] or ['\'', .., '\''] ? value[1..^1] : value;

    [GeneratedRegex("""\s*(?:(?<key>[a-z_]{1,40})=(?<value>"[^"]*"(?!\S)|'[^']*'(?!\S)|\S*)|\S+)""")]
    private static partial Regex WordPattern();
}
