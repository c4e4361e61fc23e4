namespace Ambry.S3.Xml;

/// <summary>system.xml of Veeam's Smart Object Storage API 1.0: the store reports its capacity and no more.</summary>
public sealed record VeeamSystemDocument : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        // Veeam expects the quotes as part of both values.
        output.OpenPlainDocument("SystemInfo");
        output.Element("ProtocolVersion", "\"1.0\"");
        output.Element("ModelName", "\"Ambry.S3\"");
        output.Open("ProtocolCapabilities");
        output.Element("CapacityInfo", true);
        output.Element("UploadSessions", false);
        output.Element("IAMSTS", false);
        output.Close("ProtocolCapabilities");
        output.Close("SystemInfo");
    }
}
