using Ambry.S3.Errors;

namespace Ambry.S3.Xml;

/// <summary>Reads a request document whose root holds only text elements.</summary>
public static class FlatDocument
{
    /// <exception cref="S3Exception">MalformedXML, also for a repeated element.</exception>
    public static Dictionary<string, string> Parse(ReadOnlyMemory<byte> body, string root) =>
        XmlInput.Parse(body, root, reader =>
        {
            var fields = new Dictionary<string, string>();
            XmlInput.ForEachChild(
                reader, name => fields.TryAdd(name, XmlInput.Text(reader).Trim()) ? true : throw XmlInput.Malformed());
            return fields;
        });
}
