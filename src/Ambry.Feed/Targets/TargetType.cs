using System.Net;
using Ambry.Feed.Purging;
using Ambry.Gateway.Events;

namespace Ambry.Feed.Targets;

/// <summary>A kind of server that can be a target. Immutable.</summary>
/// <param name="Name">As in MinIO's ARNs, such as webhook.</param>
/// <param name="Check">
/// Checks all values without I/O, and returns the servers that they name. Throws a FormatException whose message quotes
/// no secret.
/// </param>
public sealed record TargetType(
    string Name, IReadOnlyList<TargetSetting> Settings, Func<TargetSettings, IEnumerable<DnsEndPoint>> Check)
{
    /// <summary>Connects with checked settings; null for a type that takes no events.</summary>
    public Func<TargetSettings, CancellationToken, Task<IEventTarget>>? OpenAsync { get; init; }

    /// <summary>Whether the target names its buckets, instead of their rules naming it.</summary>
    public bool IsPurge => Name == KnownTarget.PurgeType || CreateCdn is not null;

    /// <summary>For a CDN with a purge API, instead of <see cref="OpenAsync"/>.</summary>
    internal Func<TargetSettings, CdnApi>? CreateCdn { get; init; }

    /// <summary>With the settings that several types share.</summary>
    public IEnumerable<TargetSetting> AllSettings =>
        [.. Settings, .. RuleSettings, .. EventSettings, DeliverySettings.Attempts];

    private TargetSetting[] RuleSettings => IsPurge ? [] : OpenAsync is null
        ? [new(TargetSettings.Accounts, "The accounts whose buckets may use the target, or `*`. By default `root`.")]
        : [new(TargetSettings.Accounts, "The accounts whose buckets may use the target. By default `*`, for all.")];

    private TargetSetting[] EventSettings => OpenAsync is null && !IsPurge ? [] :
    [
        new(
            TargetSettings.DeadLetterBucket,
            $"Gets rejected events. By default `{TargetSettings.DeadLettersDefault}`."),
        DeliverySettings.Timeout,
    ];
}

/// <param name="Name">In lower snake case, as at MinIO.</param>
public sealed record TargetSetting(string Name, string Meaning)
{
    public bool IsRequired { get; init; }

    /// <summary>Whether the value is stored sealed and never shown.</summary>
    public bool IsSecret { get; init; }
}
