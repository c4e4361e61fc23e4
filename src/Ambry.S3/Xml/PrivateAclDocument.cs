namespace Ambry.S3.Xml;

/// <summary>The AccessControlPolicy of a private resource.</summary>
public sealed record PrivateAclDocument(XmlOwner Owner) : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument("AccessControlPolicy");
        Owner.WriteTo(output, "Owner");
        output.Open("AccessControlList");
        output.Open("Grant");
        output.OpenTyped("Grantee", "CanonicalUser");
        output.Element("ID", Owner.Id);
        output.Element("DisplayName", Owner.DisplayName);
        output.Close("Grantee");
        output.Element("Permission", AccessControlPolicy.FullControl);
        output.Close("Grant");
        output.Close("AccessControlList");
        output.Close("AccessControlPolicy");
    }
}
