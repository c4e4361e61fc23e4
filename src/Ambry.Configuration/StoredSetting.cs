using System.Text.Json;

namespace Ambry.Configuration;

/// <summary>
/// One setting of `mc admin config` that differs from MinIO's default, as the variables that mean the same. Layout:
/// docs/formats.md, "Imports". Immutable; no value is printed.
/// </summary>
/// <param name="Name">As `mc` writes it, such as "notify_webhook:orders" or "api root_access".</param>
internal sealed record StoredSetting(string Name, IReadOnlyDictionary<string, string> Variables)
{
    private const string Enable = "enable";

    /// <summary>These subsystems tune MinIO's own machinery, or talk to its vendor.</summary>
    private static readonly string[] Tuning =
        ["batch", "cache", "callhome", "crawler", "credentials", "drive", "heal", "ilm", "scanner", "subnet"];

    /// <summary>Each of these keys is a setting by itself. The other keys of their subsystems are tuning.</summary>
    private static readonly Dictionary<string, string[]> SingleKeys = new()
    {
        ["api"] =
        [
            "root_access", "cors_allow_origin", "requests_max", "sync_events", "stale_uploads_expiry",
            "object_max_versions",
        ],
        ["browser"] = ["hsts_seconds"],
        ["region"] = ["name"],
        ["site"] = ["region"],
        ["storage_class"] = ["standard"],
    };

    /// <summary>MinIO stores every key. These are its defaults besides "off", zero and the empty text.</summary>
    private static readonly string[] Defaults =
    [
        "root_access=on", "cors_allow_origin=*", "stale_uploads_expiry=24h", "object_max_versions=10000",
        "object_max_versions=9223372036854775807", "claim_name=policy", "sasl_mechanism=plain", "coredns_path=/skydns",
        "max_open_connections=2", "batch_size=1", "queue_size=100000", "retry_interval=3s", "http_timeout=5s",
    ];

    /// <exception cref="JsonException">The bytes are not MinIO's config.json.</exception>
    public static IReadOnlyList<StoredSetting> ParseAll(byte[] json) =>
    [
        .. from subsystem in JsonSerializer.Deserialize<Dictionary<string, Dictionary<string, Pair?[]?>?>>(
                json, JsonSerializerOptions.Web) ?? throw new JsonException()
           where !Tuning.Contains(subsystem.Key)
           from target in subsystem.Value ?? []
           from setting in Split(subsystem.Key, target.Key, [.. (target.Value ?? []).OfType<Pair>().Where(IsChosen)])
           select setting,
    ];

    /// <summary>The variable that turns the setting on or off; null if it has none.</summary>
    public string? FindSwitch() => Name.Split(':', 2) is var words
        && VariableOf(words[0], words.ElementAtOrDefault(1) ?? MinioTargets.DefaultId, Enable) is var name
        && Variables.ContainsKey(name)
            ? name
            : null;

    public override string ToString() => Name;

    private static bool IsChosen(Pair pair) => pair is { Key: not null, Value.Length: > 0 }
        && (pair.Value is not ("off" or "0" or "0s") || pair.Key is Enable or "root_access")
        && !Defaults.Contains($"{pair.Key}={pair.Value}") && !MinioTargets.IsNeedless(pair.Key);

    private static IEnumerable<StoredSetting> Split(string subsystem, string id, Pair[] pairs)
    {
        if (SingleKeys.TryGetValue(subsystem, out string[]? keys))
        {
            return pairs.Where(pair => keys.Contains(pair.Key)).Select(pair => Of($"{subsystem} {pair.Key}", [pair]));
        }

        // MinIO fills these keys also for a feature that was never configured.
        bool isUnused = pairs.All(
            pair => pair is { Key: Enable, Value: "off" } or { Key: "format" or "extensions" or "mime_types" });
        return isUnused ? [] : [Of(id == MinioTargets.DefaultId ? subsystem : $"{subsystem}:{id}", pairs)];

        StoredSetting Of(string name, Pair[] chosen) => new(
            name,
            chosen.Select(pair => (Name: VariableOf(subsystem, id, pair.Key!), pair.Value!))
                .DistinctBy(one => one.Name).ToDictionary());
    }

    private static string VariableOf(string subsystem, string id, string key) =>
        $"MINIO_{subsystem}_{(key == "compression_codec" ? "producer_" : "")}{key}".ToUpperInvariant()
        + (id == MinioTargets.DefaultId ? "" : $"_{id}");

    private sealed record Pair(string? Key, string? Value);
}
