using Ambry.Metadata;

namespace Ambry.Objects.Lifecycle;

/// <summary>
/// Computes when a bucket's enabled rules remove a version or an upload. Of several matching rules the earliest wins,
/// and among equals the first. Immutable.
/// </summary>
/// <param name="day">24 hours, or less on a test system.</param>
public sealed class LifecycleSchedule(IEnumerable<LifecycleRule> rules, TimeSpan day)
{
    private readonly LifecycleRule[] _rules = [.. rules.Where(rule => rule.IsEnabled)];

    internal bool AbortsUploads => _rules.Any(rule => rule.UploadDays is not null);

    public Due? ForCurrent(ReadOnlySpan<byte> key, ObjectVersion version) =>
        Find(ExpiryKind.Current, key, version, version.LastModified, newerNoncurrent: 0);

    public Due? ForUpload(UploadRecord upload)
    {
        Due? earliest = null;
        foreach (var rule in _rules.Where(rule => upload.Key.Span.StartsWith(rule.Prefix.Span)))
        {
            earliest = Earlier(earliest, rule, After(upload.InitiatedAt, rule.UploadDays));
        }

        return earliest;
    }

    /// <param name="since">When the version was created, or became noncurrent.</param>
    internal Due? Find(
        ExpiryKind kind, ReadOnlySpan<byte> key, ObjectVersion version, DateTimeOffset since, long newerNoncurrent)
    {
        Due? earliest = null;
        bool isCounted = false;
        foreach (var rule in _rules)
        {
            if (rule.Matches(key, version))
            {
                earliest = Earlier(earliest, rule, kind switch
                {
                    ExpiryKind.Noncurrent when newerNoncurrent < rule.NoncurrentKept => null,
                    // As at MinIO, a number without days yields to the number of an earlier rule.
                    ExpiryKind.Noncurrent when rule.NoncurrentDays == 0 => isCounted ? null : since,
                    ExpiryKind.Noncurrent => After(since, rule.NoncurrentDays),
                    ExpiryKind.LoneMarker when rule.RemovesLoneMarkers => since,
                    _ => rule.Date ?? After(since, rule.Days),
                });
                isCounted |= rule.NoncurrentKept > 0;
            }
        }

        return earliest;
    }

    /// <summary>The earliest time at which a client's change after a start makes an item due.</summary>
    internal DateTimeOffset FirstDueOfChangesAfter(DateTimeOffset start) => _rules
        .SelectMany<LifecycleRule, DateTimeOffset?>(rule =>
            rule.Tags.Count > 0 || rule.NoncurrentKept > 0 || rule.RemovesLoneMarkers
            ? [start]
            : [rule.Date, After(start, rule.Days), After(start, rule.NoncurrentDays), After(start, rule.UploadDays)])
        .Min() ?? DateTimeOffset.MaxValue;

    /// <summary>The disjoint prefixes under which versions can expire, in byte order.</summary>
    internal List<ReadOnlyMemory<byte>> GetPrefixes()
    {
        var outer = new List<ReadOnlyMemory<byte>>();
        foreach (var rule in _rules.Where(rule => rule.ExpiresVersions).OrderBy(rule => new ObjectKey(rule.Prefix)))
        {
            if (outer.Count == 0 || !rule.Prefix.Span.StartsWith(outer[^1].Span))
            {
                outer.Add(rule.Prefix);
            }
        }

        return outer;
    }

    private static Due? Earlier(Due? earliest, LifecycleRule rule, DateTimeOffset? time) =>
        time is { } at && (earliest is not { } known || at < known.At) ? new Due(rule, at) : earliest;

    /// <summary>
    /// Adds the days and rounds up to the next midnight UTC. Null without days or after the year 9999.
    /// </summary>
    private DateTimeOffset? After(DateTimeOffset since, int? days) =>
        (since.UtcTicks / day.Ticks) + days + 1 is { } number && number <= DateTimeOffset.MaxValue.UtcTicks / day.Ticks
            ? new DateTimeOffset(number * day.Ticks, TimeSpan.Zero)
            : null;
}

public readonly record struct Due(LifecycleRule Rule, DateTimeOffset At);
