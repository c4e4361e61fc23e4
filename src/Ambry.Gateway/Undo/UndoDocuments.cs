using System.Globalization;
using Ambry.Metadata.Undo;
using Ambry.Objects.Undo;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Undo;

/// <summary>The answer to GET ?undo. Keys are URL-encoded in all documents.</summary>
/// <param name="Retention">Zero while nothing is kept.</param>
internal sealed record DeletedObjectsDocument(
    TrashPage Page, IReadOnlyList<KeyContent> States, DateTimeOffset Now, TimeSpan Retention, string? NextMarker)
    : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument("ListDeletedObjectsResult");
        output.Element("Now", FormatExactly(Now));
        output.Element("Horizon", FormatExactly(Page.Horizon));
        output.Element("RetentionSeconds", (long)Retention.TotalSeconds);
        output.Element("NextMarker", NextMarker);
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
    public static string FormatExactly(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}

/// <summary>The answer to GET ?undo&amp;event.</summary>
internal sealed record EventsDocument(EventPage Page, DateTimeOffset Now, TimeSpan Retention, bool IsVersioned)
    : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument("ListDeletionEventsResult");
        Time("Now", Now);
        Time("Horizon", Page.Horizon);
        output.Element("RetentionSeconds", (long)Retention.TotalSeconds);
        output.Element("IsVersioned", IsVersioned);
        Time("NextUntil", Page.NextUntil);
        foreach (var one in Page.Events)
        {
            output.Open("Event");
            Time("Since", one.Since);
            Time("Until", one.Until);
            output.Element("By", one.By);
            output.Element("Overwritten", one.IsOverwrite);
            output.Key("Folder", one.Folder.Span, urlEncoded: true);
            output.Key("FirstKey", one.FirstKey.Span, urlEncoded: true);
            output.Key("LastKey", one.LastKey.Span, urlEncoded: true);
            output.Element("Objects", one.Objects);
            output.Element("Size", one.SizeBytes);
            output.Element("Absent", one.Absent);
            output.Element("Restored", one.Restored);
            output.Close("Event");
        }

        output.Close("ListDeletionEventsResult");

        void Time(string name, DateTimeOffset? time) =>
            output.Element(name, time is { } at ? DeletedObjectsDocument.FormatExactly(at) : null);
    }
}

/// <summary>The answer to POST and DELETE ?undo: a count, and the keys that were left out.</summary>
internal sealed record UndoResultDocument(string Root, int Count, IEnumerable<RestoredKey> Keys, string? NextMarker)
    : IXmlDocument
{
    /// <summary>Set if a restore has asked for deletions before this time, which may be missing.</summary>
    public DateTimeOffset? Horizon { get; init; }

    /// <summary>The objects that were left out, and whose keys the caller may not see.</summary>
    public int Denied { get; init; }

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        if (Horizon is { } horizon)
        {
            output.Element("Horizon", horizon);
        }

        output.Element("Count", Count);
        output.Element("Denied", Denied > 0 ? $"{Denied}" : null);
        output.Element("NextMarker", NextMarker);
        foreach (var key in Keys)
        {
            if (key.Problem is { } problem)
            {
                Write(key.Outcome, key, code: null, problem);
            }

            foreach (string omission in key.Omissions)
            {
                Write(RestoreOutcome.Left, key, Omissions.CodeOf(omission), omission);
            }
        }

        output.Close(Root);

        void Write(RestoreOutcome outcome, RestoredKey key, string? code, string message)
        {
            output.Open(outcome.ToString());
            output.Key("Key", key.Key.Span, urlEncoded: true);
            output.Element("Code", code);
            output.Element("Message", message);
            output.Close(outcome.ToString());
        }
    }
}
