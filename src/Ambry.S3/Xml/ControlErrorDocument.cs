namespace Ambry.S3.Xml;

/// <summary>An error of the S3 Control API, whose SDKs look for the code one level deeper than S3's.</summary>
public sealed record ControlErrorDocument(string Code, string Message, string RequestId) : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        output.OpenPlainDocument("ErrorResponse");
        output.Open("Error");
        output.Element("Code", Code);
        output.Element("Message", Message);
        output.Close("Error");
        output.Element("RequestId", RequestId);
        output.Close("ErrorResponse");
    }
}
