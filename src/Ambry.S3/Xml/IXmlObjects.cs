namespace Ambry.S3.Xml;

/// <summary>The objects of a listing's page. Each is read as it is written, so a page needs no copy of them.</summary>
public interface IXmlObjects
{
    int Count { get; }

    XmlObject this[int index] { get; }
}
