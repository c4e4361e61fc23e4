using System.Xml;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.S3.Tags;

/// <summary>The Tagging document of requests and responses. Immutable.</summary>
/// <param name="Tags">Keys and values, in the order given.</param>
public sealed record Tagging(IReadOnlyList<KeyValuePair<string, string>> Tags) : IXmlDocument
{
    private const string Root = "Tagging";

    /// <summary>Parses a request's tags. The caller validates them with <see cref="TagRules"/>.</summary>
    /// <exception cref="S3Exception">MalformedXML.</exception>
    public static Tagging Parse(ReadOnlyMemory<byte> body) => XmlInput.Parse(body, Root, reader =>
    {
        List<KeyValuePair<string, string>>? tags = null;
        var hasOthers = false;
        XmlInput.ForEachChild(reader, name =>
        {
            if (name != "TagSet")
            {
                hasOthers = true;
                return false;
            }

            tags = tags is null ? ReadSet(reader) : throw XmlInput.Malformed();
            return true;
        });

        // An empty document means no tags. Tags outside a TagSet must not pass for that.
        return new Tagging(tags ?? (hasOthers ? throw XmlInput.Malformed() : []));
    });

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        WriteSet(output, "TagSet", Tags);
        output.Close(Root);
    }

    internal static void WriteSet(XmlOutput output, string name, IReadOnlyList<KeyValuePair<string, string>> tags)
    {
        output.Open(name);
        foreach (var (key, value) in tags)
        {
            output.Open("Tag");
            output.Element("Key", key);
            output.Element("Value", value);
            output.Close("Tag");
        }

        output.Close(name);
    }

    /// <summary>Reads the Tag children of the current element.</summary>
    internal static List<KeyValuePair<string, string>> ReadSet(XmlReader reader)
    {
        var tags = new List<KeyValuePair<string, string>>();
        XmlInput.ForEachChild(reader, name =>
        {
            if (name != "Tag")
            {
                return false;
            }

            tags.Add(ReadTag(reader));
            return true;
        });
        return tags;
    }

    private static KeyValuePair<string, string> ReadTag(XmlReader reader)
    {
        string? key = null;
        string? value = null;
        XmlInput.ForEachChild(reader, name =>
        {
            switch (name)
            {
                case "Key":
                    key = XmlInput.Text(reader);
                    return true;
                case "Value":
                    value = XmlInput.Text(reader);
                    return true;
                default:
                    return false;
            }
        });
        return new(key ?? throw XmlInput.Malformed(), value ?? throw XmlInput.Malformed());
    }
}
