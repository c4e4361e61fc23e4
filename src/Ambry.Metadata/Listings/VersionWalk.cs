using Ambry.Metadata.State;

namespace Ambry.Metadata.Listings;

/// <summary>
/// Pages through object versions under concurrent changes. The current version has its own state key, before all older
/// ones, and the next newest moves there when it is deleted. A scan therefore resumes after the last version number it
/// saw, wherever the next version is now stored. Stateless.
/// </summary>
internal static class VersionWalk
{
    /// <summary>Bounds the retries for a key that changes during a read. The last page is accepted as it is.</summary>
    private const int MaxTries = 16;

    /// <summary>The position at which a scan resumes after a version.</summary>
    public static byte[] Behind(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value) =>
        [.. PlaceOf(key, value).Span, 0];

    /// <summary>
    /// Scans the state. A scan that starts among a key's older versions includes the current version if its number is
    /// in range.
    /// </summary>
    public static async ValueTask<ScannedPage> ReadAsync(IShardState state, PageScan scan, CancellationToken token)
    {
        if (StateKeys.CurrentOf(scan.From.Span) is not { } at)
        {
            return await state.ScanPageAsync(scan, token);
        }

        var current = await state.GetAsync(at, token);
        for (int i = 1; ; i++)
        {
            var page = await state.ScanPageAsync(scan, token);
            var before = current;
            current = await state.GetAsync(at, token);

            // If the current version is unchanged, no unvisited version moved out of the page's range.
            if (NumberOf(before) == NumberOf(current) || i == MaxTries)
            {
                return current is { } value && !IsIn(page.Items, PlaceOf(at, value).Span, scan.From.Span)
                    ? page with { Items = [new ShardItem(at, value), .. page.Items] }
                    : page;
            }
        }
    }

    /// <summary>
    /// Whether the scan has passed a version or the page contains it. The current version is briefly an older one if a
    /// newer one is added and deleted during the read. The newest unvisited version is first in a page.
    /// </summary>
    private static bool IsIn(IReadOnlyList<ShardItem> page, ReadOnlySpan<byte> place, ReadOnlySpan<byte> from) =>
        place.SequenceCompareTo(from) < 0 || (page.Count > 0 && page[0].Key.Span.SequenceEqual(place));

    private static ulong? NumberOf(ReadOnlyMemory<byte>? version) =>
        version is { } value ? StoredValues.VersionNumber(value) : null;

    /// <summary>The state key that a version has, or would have, as an older version.</summary>
    private static ReadOnlyMemory<byte> PlaceOf(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value) =>
        StateKeys.CurrentOf(key.Span) is null ? StateKeys.OlderOf(key.Span, StoredValues.VersionNumber(value)) : key;
}
