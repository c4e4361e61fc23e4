using Ambry.Metadata.State;

namespace Ambry.Metadata.Listings;

/// <summary>
/// Reads versions of names page by page while they change. The newest version of a name has a key of its own, before
/// all older ones, and the next one moves there when it goes: so a walk goes on behind the number of the version that
/// it saw last, wherever the next one is by now. Stateless.
/// </summary>
internal static class VersionWalk
{
    /// <summary>Each further try means that the name changed within a read; after so many the page counts.</summary>
    private const int MaxTries = 16;

    /// <summary>Where a walk goes on behind a version.</summary>
    public static byte[] Behind(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value) =>
        [.. PlaceOf(key, value).Span, 0];

    /// <summary>As a scan of the state; from among the older versions of a name, with its current one if that belongs
    /// there.</summary>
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

            // With the same one before and after, none that the walk has not passed moved out of the page's way.
            if (NumberOf(before) == NumberOf(current) || i == MaxTries)
            {
                return current is { } value && !IsIn(page.Items, PlaceOf(at, value).Span, scan.From.Span)
                    ? page with { Items = [new ShardItem(at, value), .. page.Items] }
                    : page;
            }
        }
    }

    /// <summary>
    /// Whether the walk has passed a version, or finds it in the page: the current version is an older one for a moment
    /// when a newer one comes and goes within the read. The newest that is left to the walk is first in a page.
    /// </summary>
    private static bool IsIn(IReadOnlyList<ShardItem> page, ReadOnlySpan<byte> place, ReadOnlySpan<byte> from) =>
        place.SequenceCompareTo(from) < 0 || (page.Count > 0 && page[0].Key.Span.SequenceEqual(place));

    private static ulong? NumberOf(ReadOnlyMemory<byte>? version) =>
        version is { } value ? StoredValues.Version(value) : null;

    /// <summary>The key of a version if it is an older one, or would be if it was.</summary>
    private static ReadOnlyMemory<byte> PlaceOf(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value) =>
        StateKeys.CurrentOf(key.Span) is null ? StateKeys.OlderOf(key.Span, StoredValues.Version(value)) : key;
}
