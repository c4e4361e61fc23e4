using System.Text.Json.Serialization;

namespace Ambry.Feed.Targets;

/// <summary>Marks a target of MinIO's admin API. Layout: docs/formats.md, "Targets". Immutable.</summary>
internal sealed record MinioOrigin
{
    /// <summary>The keys of `mc admin config` that are only shown again, such as the comment.</summary>
    public IReadOnlyDictionary<string, string> Notes { get; init; } = new Dictionary<string, string>();

    /// <summary>The number of the bucket for which `mc replicate` made the target.</summary>
    public uint? Source { get; init; }

    /// <summary>The bucket at the target.</summary>
    public string? Destination { get; init; }

    /// <summary>Only shown again: a target that is away is tried every few seconds.</summary>
    public long HealthCheckNanoseconds { get; init; }

    /// <summary>Null unless it is imported; see <see cref="Replication.HeldDeletions"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? HoldsDeletions { get; init; }

    /// <summary>The last one that was started.</summary>
    public ResyncOrder? Resync { get; init; }
}

/// <param name="Before">Only versions that are older are sent again.</param>
internal sealed record ResyncOrder(string Id, DateTimeOffset StartedAt, DateTimeOffset Before);
