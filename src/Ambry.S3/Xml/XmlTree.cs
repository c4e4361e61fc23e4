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
    private const int QuoteLengthMax = 80;

    public string Text => Children.Count == 0 ? Content : throw Malformed($"{Name} takes only text");

    /// <summary>The only child of that name; null if there is none.</summary>
    public XmlTree? this[string name] => All(name).Take(2).ToList() switch
    {
        [] => null,
        [var only] => only,
        _ => throw Malformed($"{Name} has more than one {name}"),
    };

    /// <exception cref="S3Exception">MalformedXML.</exception>
    public static XmlTree Parse(ReadOnlyMemory<byte> body, string root) => XmlInput.Parse(body, root, Read);

    public IEnumerable<XmlTree> All(string name) => Children.Where(child => child.Name == name);

    public XmlTree Require(string name) => this[name] ?? throw Malformed($"{Name} needs {name}");

    /// <summary>Returns this element if it has no text and no children of other names.</summary>
    public XmlTree WithOnly(params string[] names) =>
        Children.FirstOrDefault(child => !names.Contains(child.Name)) is { } other
            ? throw Malformed($"{Name} does not take {Quote(other.Name)}")
            : string.IsNullOrWhiteSpace(Content) ? this : throw Malformed($"{Name} takes no text");

    /// <summary>Reads one of several rules. A refusal then names its number, and its id if it has one.</summary>
    public static T ReadRule<T>(int index, string? id, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (S3Exception fault)
        {
            string rule = id is null or "" ? $"rule {index + 1}" : $"rule {index + 1}, '{Quote(id)}'";
            throw new S3Exception(fault.Error, $"{fault.Message.TrimEnd('.')} ({rule}).")
            {
                Extras = fault.Extras,
                Headers = fault.Headers,
            };
        }
    }

    /// <summary>The same for this element.</summary>
    public T ReadRule<T>(int index, Func<XmlTree, T> read) =>
        ReadRule(index, Children.FirstOrDefault(child => child.Name is "ID" or "Id")?.Content, () => read(this));

    /// <summary>Returns this element with a first child of that name, unless it has one with a text.</summary>
    public XmlTree WithDefault(string name, string text) => this[name] is { Text.Length: > 0 }
        ? this
        : this with { Children = [new XmlTree(name, text, []), .. Children.Where(child => child.Name != name)] };

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Name);
        WriteRest(output);
    }

    private static S3Exception Malformed(string cause) =>
        new(S3Errors.MalformedXML, $"{S3Errors.MalformedXML.Message.TrimEnd('.')}: {cause}.");

    private static string Quote(string text) =>
        string.Concat(text.EnumerateRunes().Where(rune => !Rune.IsControl(rune)).Take(QuoteLengthMax));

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
