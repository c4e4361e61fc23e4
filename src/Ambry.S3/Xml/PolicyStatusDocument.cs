namespace Ambry.S3.Xml;

/// <summary>The response of GetBucketPolicyStatus.</summary>
public sealed record PolicyStatusDocument(bool IsPublic) : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument("PolicyStatus");
        output.Element("IsPublic", IsPublic);
        output.Close("PolicyStatus");
    }
}
