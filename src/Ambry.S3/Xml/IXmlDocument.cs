namespace Ambry.S3.Xml;

/// <summary>A writable S3 XML document.</summary>
public interface IXmlDocument
{
    void WriteTo(XmlOutput output);
}
