using System.Text.RegularExpressions;
using Ambry.Feed.Targets;

namespace Ambry.Configuration;

/// <summary>
/// Reads the variables MINIO_NOTIFY_TYPE_KEY[_ID] into targets. A fault is a warning that quotes no value, and never
/// stops the start.
/// </summary>
internal sealed partial class MinioTargets(IReadOnlyList<TargetType> types)
{
    public const string Prefix = "MINIO_NOTIFY_";

    public const string DefaultId = "_";

    /// <summary>Keys that MinIO needs, but that change nothing here. They cause no warning.</summary>
    private static readonly string[] IgnoredKeys = ["COMMENT", "PUBLISHING_CONFIRMS", "PUBLISHER_CONFIRMS"];

    public IEnumerable<TargetType> Types => types.Where(type => type is { OpenAsync: not null, IsPurge: false });

    public IReadOnlyList<TargetDefinition> Read(MinioVariables variables, ICollection<string> warnings)
    {
        var targets = new List<TargetDefinition>();

        // Both a key and an id may contain '_', so the ids are taken from the switches.
        foreach (Match found in variables.Unread.Select(pair => SwitchPattern().Match(pair.Key)).ToList())
        {
            if (!found.Success || TypeOf(found.Value) is not { } type)
            {
                continue;
            }

            string suffix = found.Groups["suffix"].Value;
            TargetSettings values = ReadValues(variables, type, suffix);
            try
            {
                if (IsOn(variables.Find(found.Value)!))
                {
                    string name = $"{type.Name}-{(suffix is "" ? DefaultId : suffix[1..])}";
                    targets.Add(TargetDefinition.OfVariables(name, type, values));
                }
            }
            catch (FormatException fault)
            {
                warnings.Add($"{found.Value} has no effect: {fault.Message}.");
            }
        }

        return targets;
    }

    public static string VariableOf(TargetType type, TargetSetting setting) => PrefixOf(type) + KeyOf(setting);

    /// <summary>The variables from which <see cref="Read"/> has made a target.</summary>
    public IEnumerable<string> VariablesOf(TargetDefinition target)
    {
        TargetType type = Types.First(one => one.Name == target.Type);
        string id = target.Name[(type.Name.Length + 1)..];
        return type.AllSettings.Where(one => target.Shown.ContainsKey(one.Name)).Select(KeyOf).Append("ENABLE")
            .Select(key => PrefixOf(type) + key + (id == DefaultId ? "" : $"_{id}"));
    }

    /// <summary>Whether a key of `mc admin config` asks for what every target has here.</summary>
    public static bool IsNeedless(string key) =>
        key is "queue_dir" or "queue_limit" || IgnoredKeys.Contains(key.ToUpperInvariant());

    /// <summary>Explains a variable that <see cref="Read"/> has left unread.</summary>
    public string ReasonFor(string name)
    {
        if (TypeOf(name) is not { } type)
        {
            return $"the types of targets are {string.Join(", ", Types.Select(WordOf))}";
        }

        string rest = name[PrefixOf(type).Length..] + "_";
        bool Names(string key) => rest.StartsWith(key + "_", StringComparison.Ordinal);
        return Names("QUEUE_DIR") || Names("QUEUE_LIMIT")
            ? "the change feed is the queue, and keeps events while a target is away"
            : $"a target needs {PrefixOf(type)}ENABLE with the same id, and has only the settings in "
                + "docs/operations/targets.md";
    }

    private static bool IsOn(string value) =>
        new TargetSettings(new Dictionary<string, string> { ["its value"] = value }).IsOn("its value");

    private static TargetSettings ReadValues(MinioVariables variables, TargetType type, string suffix)
    {
        variables.Find([.. IgnoredKeys.Select(key => PrefixOf(type) + key + suffix)]);
        return new TargetSettings(type.AllSettings
            .Select(setting => (setting.Name, Value: variables.Find(VariableOf(type, setting) + suffix)))
            .Where(setting => setting.Value is not null)
            .ToDictionary(setting => setting.Name, setting => setting.Value!));
    }

    private TargetType? TypeOf(string variable) =>
        Types.FirstOrDefault(type => variable.StartsWith(PrefixOf(type), StringComparison.Ordinal));

    private static string PrefixOf(TargetType type) => $"{Prefix}{WordOf(type)}_";

    public static string WordOf(TargetType type) =>
        type.Name == "postgresql" ? "POSTGRES" : type.Name.ToUpperInvariant();

    private static string KeyOf(TargetSetting setting) =>
        setting.Name == "compression_codec" ? "PRODUCER_COMPRESSION_CODEC" : setting.Name.ToUpperInvariant();

    [GeneratedRegex(@"\AMINIO_NOTIFY_[A-Z]+_ENABLE(?<suffix>_.+)?\z")]
    private static partial Regex SwitchPattern();
}
