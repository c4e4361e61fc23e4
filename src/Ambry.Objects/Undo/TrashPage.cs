using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using Ambry.Metadata;
using Ambry.Metadata.Undo;

namespace Ambry.Objects.Undo;

/// <summary>A page of rows, and the text forms of its positions. Immutable.</summary>
/// <param name="Last">The row after which the next page begins; null at the end.</param>
/// <param name="Horizon">See <see cref="Trash.FindHorizonAsync"/>.</param>
public sealed record TrashPage(IReadOnlyList<TrashRow> Rows, TrashRow? Last, DateTimeOffset Horizon)
{
    public string? NextMarker => Last is null ? null : ToMarker(Last.Key.Span, Last.Id);

    public static string FormatId(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);

    public static ulong? ParseId(string text) =>
        ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong id) ? id : null;

    public static string ToMarker(ReadOnlySpan<byte> key, ulong number)
    {
        byte[] bytes = [.. new byte[sizeof(ulong)], .. key];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, number);
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>Returns the rest of a range after a marker, or null if the marker is malformed.</summary>
    public static TrashRange? Continue(TrashRange range, string? marker)
    {
        if (marker is null || !Base64Url.IsValid(marker, out int length)
            || length - sizeof(ulong) is < 1 or > ObjectKey.MaxBytes)
        {
            return marker is null ? range : null;
        }

        byte[] bytes = Base64Url.DecodeFromChars(marker);
        return range with { AfterKey = bytes[sizeof(ulong)..], AfterId = BinaryPrimitives.ReadUInt64BigEndian(bytes) };
    }
}

/// <summary>What the key of a row has now.</summary>
public enum KeyContent
{
    Absent,

    /// <summary>The row's content, as after a restore.</summary>
    Same,
    Other,
}
