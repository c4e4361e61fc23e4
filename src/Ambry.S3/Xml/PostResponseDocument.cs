namespace Ambry.S3.Xml;

/// <summary>The response to a form that requests status 201. It has no namespace, and clients rely on that.</summary>
/// <param name="Location">The object's URL.</param>
public sealed record PostResponseDocument(string Location, string Bucket, ReadOnlyMemory<byte> Key, string ETag)
    : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        output.OpenPlainDocument("PostResponse");
        output.Element("Location", Location);
        output.Element("Bucket", Bucket);
        output.Key("Key", Key.Span, urlEncoded: false);
        output.ETag(ETag);
        output.Close("PostResponse");
    }
}
