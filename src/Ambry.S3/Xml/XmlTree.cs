using System.Text;
using System.Xml;
using Ambry.S3.Errors;

namespace Ambry.S3.Xml;

/// <summary>
/// An element of a document that must be returned as it was sent. It has text or children. Every accessor throws
/// MalformedXML if the element has another shape. Immutable.
/// </summary>
public sealed record XmlTree(string Name, string Content, IReadOnlyList<XmlTree> Children) : IXmlDocument
{
    private const int DepthMax = 8;

    public string Text => Children.Count == 0 ? Content : throw XmlInput.Malformed();

    /// <summary>The only child of that name; null if there is none.</summary>
    public XmlTree? this[string name] => All(name).Take(2).ToList() switch
    {
        [] => null,
        [var only] => only,
        _ => throw XmlInput.Malformed(),
    };

    /// <exception cref="S3Exception">MalformedXML.</exception>
    public static XmlTree Parse(ReadOnlyMemory<byte> body, string root) => XmlInput.Parse(body, root, Read);

    public IEnumerable<XmlTree> All(string name) => Children.Where(child => child.Name == name);

    public XmlTree Require(string name) => this[name] ?? throw XmlInput.Malformed();

    /// <summary>Returns this element if it has no text and no children of other names.</summary>
    public XmlTree WithOnly(params string[] names) =>
        string.IsNullOrWhiteSpace(Content) && Children.All(child => names.Contains(child.Name))
            ? this
            : throw XmlInput.Malformed();

    /// <summary>Returns this element with a first child of that name, unless it has one with a text.</summary>
    public XmlTree WithDefault(string name, string text) => this[name] is { Text.Length: > 0 }
        ? this
        : this with { Children = [new XmlTree(name, text, []), .. Children.Where(child => child.Name != name)] };

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Name);
        WriteRest(output);
    }

    private static XmlTree Read(XmlReader reader)
    {
        var (name, text, children) = (reader.LocalName, new StringBuilder(), new List<XmlTree>());
        bool isEmpty = reader.IsEmptyElement;
        while (!isEmpty && reader.Read() && reader.NodeType != XmlNodeType.EndElement)
        {
            if (reader.NodeType == XmlNodeType.Element)
            {
                children.Add(reader.Depth <= DepthMax ? Read(reader) : throw XmlInput.Malformed());
            }
            else
            {
                text.Append(reader.Value);
            }
        }

        return new XmlTree(name, children.Count == 0 ? text.ToString() : text.ToString().Trim(), children);
    }

    private void WriteRest(XmlOutput output)
    {
        output.Content(Content);
        foreach (var child in Children)
        {
            output.Open(child.Name);
            child.WriteRest(output);
        }

        output.Close(Name);
    }
}
