using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Ambry.Gateway.Events;

namespace Ambry.Feed.Targets;

/// <summary>A target as an operator has defined it. Layout: docs/formats.md, "Targets". Immutable.</summary>
/// <param name="Id">See <see cref="KnownTarget.Id"/>.</param>
/// <param name="Shown">The settings, with <see cref="Hidden"/> for each secret.</param>
internal sealed partial record TargetDefinition(
    string Name, string Type, Guid Id, IReadOnlyDictionary<string, string> Shown)
{
    public const string Hidden = "(secret)";

    /// <summary>Differs after each change, so that gateways notice a new secret.</summary>
    public Guid Revision { get; init; }

    /// <summary>
    /// The type of a CDN's target, which is stored as a purge target. An earlier release then fails at its settings and
    /// keeps the backlog, whereas it would pass over the records of an unknown type.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cdn { get; init; }

    /// <summary>The type that the operator has named.</summary>
    [JsonIgnore]
    public string TypeName => Cdn ?? Type;

    /// <summary>All settings of a target that this process's variables define; null for a stored one.</summary>
    [JsonIgnore]
    public TargetSettings? Variables { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MinioOrigin? Minio { get; init; }

    /// <summary>Whether MinIO's defaults apply, and the name of a target of events is TYPE-ID.</summary>
    [JsonIgnore]
    public bool IsOfMinio => Variables is not null || Minio is not null;

    /// <exception cref="FormatException">The name or a setting is invalid.</exception>
    public static TargetDefinition Of(string name, TargetType type, TargetSettings settings)
    {
        settings.Check(type);
        var shown = type.AllSettings.Where(setting => settings[setting.Name] is not null)
            .ToDictionary(
                setting => setting.Name, setting => setting.IsSecret ? Hidden : Show(settings[setting.Name]!));
        var target = new TargetDefinition(name, type.IsPurge ? KnownTarget.PurgeType : type.Name, Guid.Empty, shown)
        {
            Cdn = type.CreateCdn is null ? null : type.Name,
        };
        return IsName(name)
            ? DeliverySettings.Check(target)
            : throw new FormatException("a target's name has 1 to 80 letters, digits, '-' and '_'");
    }

    /// <summary>Returns a target that is not stored, and exists as long as the process has its variables.</summary>
    /// <exception cref="FormatException">The name or a setting is invalid.</exception>
    public static TargetDefinition OfVariables(string name, TargetType type, TargetSettings settings) =>
        Of(name, type, settings) with { Variables = settings };

    public static bool IsName(string name) => NamePattern().IsMatch(name);

    /// <param name="rootOwner">The id that stands for the account "root".</param>
    public KnownTarget ToKnown(string rootOwner)
    {
        string[] accounts =
            (Shown.GetValueOrDefault(TargetSettings.Accounts) ?? (Type == KnownTarget.S3Type ? "root" : "*"))
            .Split(',', StringSplitOptions.TrimEntries);
        return new(
            Name, Type, Id, accounts.Contains("*") ? null : [.. accounts.Select(id => id == "root" ? rootOwner : id)])
        {
            HoldsDeletions = Minio?.HoldsDeletions == true,
        };
    }

    /// <summary>The path and the query of a webhook are often its secret, and a URL may have a password.</summary>
    private static string Show(string value) =>
        Uri.TryCreate(value, UriKind.Absolute, out Uri? url) && url is { IsFile: false, Host.Length: > 0 }
            ? $"{url.Scheme}://{url.Authority}{(url.PathAndQuery is "/" or "" ? "" : "/…")}"
            : value;

    [GeneratedRegex(@"\A[A-Za-z0-9_-]{1,80}\z")]
    private static partial Regex NamePattern();
}
