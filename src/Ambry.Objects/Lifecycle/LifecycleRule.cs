using Ambry.Metadata;

namespace Ambry.Objects.Lifecycle;

/// <summary>A filter and the actions for the versions and uploads that pass it. Immutable.</summary>
public sealed record LifecycleRule(string Id)
{
    public bool IsEnabled { get; init; } = true;

    public ReadOnlyMemory<byte> Prefix { get; init; }

    /// <summary>A version must have all of them.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    public long? LargerThanBytes { get; init; }

    public long? SmallerThanBytes { get; init; }

    /// <summary>The age at which a current version expires.</summary>
    public int? Days { get; init; }

    /// <summary>The time from which all current versions expire.</summary>
    public DateTimeOffset? Date { get; init; }

    /// <summary>Whether a delete marker is removed as soon as it is its key's only version.</summary>
    public bool RemovesLoneMarkers { get; init; }

    /// <summary>Counts from the creation of a version's successor. With 0, a surplus version is due at once.</summary>
    public int? NoncurrentDays { get; init; }

    /// <summary>The number of newest noncurrent versions that stay at any age; up to 100.</summary>
    public int NoncurrentKept { get; init; }

    /// <summary>The age at which an unfinished upload is aborted.</summary>
    public int? UploadDays { get; init; }

    /// <summary>Whether the filter needs tags or a size, which delete markers and uploads lack.</summary>
    public bool FiltersContent => Tags.Count > 0 || LargerThanBytes is not null || SmallerThanBytes is not null;

    public bool ExpiresVersions =>
        Days is not null || Date is not null || RemovesLoneMarkers || NoncurrentDays is not null;

    internal bool Matches(ReadOnlySpan<byte> key, ObjectVersion version) =>
        key.StartsWith(Prefix.Span) && (!FiltersContent || MatchesContent(version));

    private bool MatchesContent(ObjectVersion version) =>
        !version.IsDeleteMarker
        && version.SizeBytes > (LargerThanBytes ?? -1)
        && version.SizeBytes < (SmallerThanBytes ?? long.MaxValue)
        && Tags.All(version.Tags.Contains);
}
