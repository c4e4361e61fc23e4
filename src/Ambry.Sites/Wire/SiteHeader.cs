using System.Text.Json;
using Ambry.Sites.Group;

namespace Ambry.Sites.Wire;

/// <summary>
/// The first property of every request and reply between members. Earlier releases ignore it, and send none. Immutable.
/// </summary>
/// <param name="Time">The sender's wall clock.</param>
/// <param name="Restores">The number of the sender's last restore.</param>
/// <param name="Seen">The newest of the receiver's marks that the sender has stored.</param>
/// <param name="Issued">A new mark of the sender, which the receiver stores before it uses the reply.</param>
internal sealed record SiteHeader(
    DateTimeOffset Time, int Restores, bool IsRestoring, HistoryMark? Seen = null, HistoryMark? Issued = null)
{
    private static ReadOnlySpan<byte> Start => "{\"header\":"u8;

    /// <summary>Parses only the header, because a page can have megabytes. Returns null without one.</summary>
    public static SiteHeader? Find(ReadOnlySpan<byte> message)
    {
        if (!message.StartsWith(Start))
        {
            return null;
        }

        try
        {
            var reader = new Utf8JsonReader(message[Start.Length..]);
            var header = JsonSerializer.Deserialize(ref reader, SiteJson.Default.SiteHeader);
            return SiteMessages.IsValid(header) ? header : throw new JsonException();
        }
        catch (JsonException fault)
        {
            throw new IOException("the header of a message is damaged", fault);
        }
    }

    /// <param name="message">A JSON object without white space.</param>
    public byte[] AddTo(ReadOnlySpan<byte> message) =>
    [
        .. Start,
        .. SiteJson.Write(this, SiteJson.Default.SiteHeader),
        .. message[1] == '}' ? ""u8 : ","u8,
        .. message[1..],
    ];
}
