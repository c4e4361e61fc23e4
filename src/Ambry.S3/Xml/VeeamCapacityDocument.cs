namespace Ambry.S3.Xml;

/// <summary>capacity.xml of Veeam's Smart Object Storage API 1.0.</summary>
public sealed record VeeamCapacityDocument(long CapacityBytes, long UsedBytes) : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        output.OpenPlainDocument("CapacityInfo");
        output.Element("Capacity", CapacityBytes);
        output.Element("Available", Math.Max(0, CapacityBytes - UsedBytes));
        output.Element("Used", UsedBytes);
        output.Close("CapacityInfo");
    }
}
