using System.Globalization;
using Ambry.Metadata;
using Ambry.Metadata.Undo;

namespace Ambry.Objects.Undo;

/// <summary>
/// Markers for a page that ends at a key which the caller may not see. They name one of the key's rows by its place
/// in the table by time, whereas a marker of <see cref="TrashPage"/> spells the key. Thread safe.
/// </summary>
public sealed class HiddenMarkers(Trash trash)
{
    /// <param name="number">As in <see cref="TrashPage.ToMarker"/>.</param>
    public string Hide(BucketRecord bucket, TrashRow row, ulong number) => FormattableString.Invariant(
        $"{trash.Timeline.ShardOf(bucket, row.Key)}.{row.Removal.At.ToUnixTimeMilliseconds()}.{row.Id}.{number}");

    /// <exception cref="IOException">The key's rows were released just now; the step may be repeated.</exception>
    public async Task<string> HideAsync(BucketRecord bucket, byte[] key, ulong number, CancellationToken token) =>
        await trash.WalkAsync(new(bucket, key, IsKey: true) { HasMarkers = true }, token)
            .FirstOrDefaultAsync(token) is { } row
            ? Hide(bucket, row, number)
            : throw new IOException("the last key of the page is no longer kept");

    /// <summary>Continues after a marker of either kind. Returns null if it is malformed or its row is gone.</summary>
    public async Task<TrashRange?> ContinueAsync(TrashRange range, string? marker, CancellationToken token)
    {
        if (marker?.Contains('.') != true)
        {
            return TrashPage.Continue(range, marker);
        }

        return Array.ConvertAll(marker.Split('.'), Parse) is [{ } shard, { } time, { } id, { } number]
            && shard <= int.MaxValue && time <= (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            && await trash.Timeline.FindKeyAsync(
                range.Bucket, (int)shard, DateTimeOffset.FromUnixTimeMilliseconds((long)time), id, token) is { } key
                ? range with { AfterKey = key.Bytes, AfterId = number }
                : null;
    }

    private static ulong? Parse(string text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong value) ? value : null;
}
