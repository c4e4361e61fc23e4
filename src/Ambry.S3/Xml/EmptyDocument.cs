namespace Ambry.S3.Xml;

/// <summary>An unset configuration, for which S3 returns an empty root element.</summary>
/// <param name="Content">Elements that even an unset configuration has.</param>
public sealed record EmptyDocument(string Root, IReadOnlyList<KeyValuePair<string, string>> Content) : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        foreach (var element in Content)
        {
            output.Element(element.Key, element.Value);
        }

        output.Close(Root);
    }
}
