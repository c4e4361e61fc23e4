using Ambry.Access;
using Ambry.S3.Errors;

namespace Ambry.S3.Xml;

/// <summary>The public access block of a bucket or an account. The elements have the names of the switches.</summary>
public sealed record PublicAccessBlockDocument(PublicAccessBlock Block) : IXmlDocument
{
    private const string Root = "PublicAccessBlockConfiguration";

    private static readonly PublicAccessBlock[] Switches =
        [.. Enum.GetValues<PublicAccessBlock>().Except([PublicAccessBlock.None, PublicAccessBlock.All])];

    /// <exception cref="S3Exception">MalformedXML, also for a misspelt switch, which would block nothing.</exception>
    public static PublicAccessBlock Parse(ReadOnlyMemory<byte> body) => XmlInput.Parse(body, Root, reader =>
    {
        var (block, seen) = (PublicAccessBlock.None, PublicAccessBlock.None);
        XmlInput.ForEachChild(reader, name =>
        {
            var named = Array.Find(Switches, known => known.ToString() == name);
            seen |= named == PublicAccessBlock.None || seen.HasFlag(named) ? throw XmlInput.Malformed() : named;
            block |= XmlInput.Boolean(reader) ? named : PublicAccessBlock.None;
            return true;
        });
        return block;
    });

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        foreach (var known in Switches)
        {
            output.Element(known.ToString(), Block.HasFlag(known));
        }

        output.Close(Root);
    }
}
