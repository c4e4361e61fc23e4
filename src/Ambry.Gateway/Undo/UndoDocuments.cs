using System.Globalization;
using Ambry.Metadata.Undo;
using Ambry.Objects.Undo;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Undo;

/// <summary>The answer to GET ?undo. Keys are URL-encoded in all three documents.</summary>
/// <param name="Retention">Zero while nothing is kept.</param>
internal sealed record DeletedObjectsDocument(
    TrashPage Page, IReadOnlyList<KeyContent> States, DateTimeOffset Now, TimeSpan Retention) : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument("ListDeletedObjectsResult");
        output.Element("Now", FormatExactly(Now));
        output.Element("Horizon", FormatExactly(Page.Horizon));
        output.Element("RetentionSeconds", (long)Retention.TotalSeconds);
        output.Element("NextMarker", Page.NextMarker);
        foreach ((TrashRow row, KeyContent state) in Page.Rows.Zip(States))
        {
            output.Open("Deleted");
            output.Key("Key", row.Key.Span, urlEncoded: true);
            output.Element("Id", TrashPage.FormatId(row.Id));
            output.Element("Size", row.Version.SizeBytes);
            output.Element("LastModified", row.Version.LastModified);
            output.Element("DeletedAt", FormatExactly(row.Removal.At));
            output.Element("DeletedBy", row.Removal.By);
            output.Element("Overwritten", row.IsReplaced);
            output.Element("Current", state.ToString());
            output.Close("Deleted");
        }

        output.Close("ListDeletedObjectsResult");
    }

    /// <summary>S3's dates have whole seconds, but a client passes these times back to select deletions.</summary>
    private static string FormatExactly(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}

/// <summary>The answer to POST and DELETE ?undo: a count, and the keys that were left out.</summary>
internal sealed record UndoResultDocument(string Root, int Count, IEnumerable<RestoredKey> Keys, string? NextMarker)
    : IXmlDocument
{
    /// <summary>Set if a restore has asked for deletions before this time, which may be missing.</summary>
    public DateTimeOffset? Horizon { get; init; }

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        if (Horizon is { } horizon)
        {
            output.Element("Horizon", horizon);
        }

        output.Element("Count", Count);
        output.Element("NextMarker", NextMarker);
        foreach (var key in Keys.Where(key => key.Problem is not null))
        {
            output.Open(key.Outcome.ToString());
            output.Key("Key", key.Key.Span, urlEncoded: true);
            output.Element("Message", key.Problem);
            output.Close(key.Outcome.ToString());
        }

        output.Close(Root);
    }
}
