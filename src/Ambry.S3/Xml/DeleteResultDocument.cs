namespace Ambry.S3.Xml;

/// <summary>The result for one key of a bulk delete.</summary>
/// <param name="VersionId">As requested; null when no version was specified.</param>
/// <param name="MarkerVersionId">The id of the created or removed delete marker; null for none.</param>
/// <param name="Code">The error code; null on success.</param>
public readonly record struct XmlDeleted(
    ReadOnlyMemory<byte> Key, string? VersionId, string? MarkerVersionId, string? Code, string? Message);

/// <summary>DeleteResult.</summary>
/// <param name="IsQuiet">Whether successes are left out.</param>
public sealed record DeleteResultDocument(IReadOnlyList<XmlDeleted> Results, bool IsQuiet) : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument("DeleteResult");
        foreach (var result in Results)
        {
            if (result.Code is not null)
            {
                WriteItem(output, "Error", result);
            }
            else if (!IsQuiet)
            {
                WriteItem(output, "Deleted", result);
            }
        }

        output.Close("DeleteResult");
    }

    private static void WriteItem(XmlOutput output, string name, XmlDeleted result)
    {
        output.Open(name);
        output.Key("Key", result.Key.Span, urlEncoded: false);
        output.Element("VersionId", result.VersionId);
        if (result.MarkerVersionId is { } marker)
        {
            output.Element("DeleteMarker", value: true);
            output.Element("DeleteMarkerVersionId", marker);
        }

        output.Element("Code", result.Code);
        output.Element("Message", result.Message);
        output.Close(name);
    }
}
