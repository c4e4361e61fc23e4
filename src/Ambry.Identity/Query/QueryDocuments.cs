using System.Collections;
using System.Globalization;
using System.Text;
using System.Xml;

namespace Ambry.Identity.Query;

/// <summary>Writes the XML responses of the Query protocol.</summary>
internal static class QueryDocuments
{
    /// <summary>Messages quote the client's input, which may be as long as the request.</summary>
    private const int MessageLengthMax = 2_000;

    private static readonly XmlWriterSettings Settings = new()
    {
        Encoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
        OmitXmlDeclaration = true,
        NewLineHandling = NewLineHandling.Entitize,
    };

    public static byte[] OfResult(QueryAction action, QueryResult? result, string requestId) => Write(
        action.Service,
        $"{action.Name}Response",
        new QueryResult
        {
            { $"{action.Name}Result", result },
            { "ResponseMetadata", new QueryResult { { "RequestId", requestId } } },
        });

    public static byte[] OfError(QueryService service, QueryException fault, string requestId)
    {
        var error = new QueryResult
        {
            { "Type", fault.Error.Status >= 500 ? "Receiver" : "Sender" },
            { "Code", fault.Error.Code },
            { "Message", fault.Message[..Math.Min(fault.Message.Length, MessageLengthMax)] },
        };
        return Write(service, "ErrorResponse", new QueryResult { { "Error", error }, { "RequestId", requestId } });
    }

    private static byte[] Write(QueryService service, string root, QueryResult content)
    {
        using var output = new MemoryStream();
        using (var xml = XmlWriter.Create(output, Settings))
        {
            WriteElement(xml, service.XmlNamespace, root, content);
        }

        return output.ToArray();
    }

    private static void WriteElement(XmlWriter xml, string space, string name, object value)
    {
        xml.WriteStartElement(name, space);
        switch (value)
        {
            case QueryResult result:
                foreach ((string child, object content) in result)
                {
                    WriteElement(xml, space, child, content);
                }

                break;
            case IEnumerable members and not string:
                foreach (object member in members)
                {
                    WriteElement(xml, space, "member", member);
                }

                break;
            default:
                xml.WriteString(TextOf(value));
                break;
        }

        xml.WriteEndElement();
    }

    private static string TextOf(object value) => value switch
    {
        string text => string.Concat(text.EnumerateRunes().Select(ToXmlCharacter)),
        bool flag => flag ? "true" : "false",
        int or long => Convert.ToString(value, CultureInfo.InvariantCulture)!,
        DateTimeOffset time => $"{time.UtcDateTime:s}Z",
        _ => throw new ArgumentException($"A response cannot hold a {value.GetType().Name}.", nameof(value)),
    };

    /// <summary>XML 1.0 cannot carry most control characters, not even escaped.</summary>
    private static Rune ToXmlCharacter(Rune rune) =>
        !rune.IsBmp || XmlConvert.IsXmlChar((char)rune.Value) ? rune : Rune.ReplacementChar;
}
