using System.Xml;

namespace Ambry.S3.Xml;

/// <summary>The elements that MinIO adds to an entry of a listing with "metadata=true". Immutable.</summary>
/// <param name="Metadata">By the names of their headers.</param>
/// <param name="Tags">In the form of a query; empty for none.</param>
public sealed record XmlDetails(IReadOnlyList<KeyValuePair<string, string>> Metadata, string Tags)
{
    internal void WriteTo(XmlOutput output)
    {
        if (Metadata.Count > 0)
        {
            output.Open("UserMetadata");
            foreach (var (name, value) in Metadata)
            {
                // A header's name may have characters such as '&', which an element's may not.
                output.Element(XmlConvert.EncodeLocalName(name), value);
            }

            output.Close("UserMetadata");
        }

        output.Element("UserTags", Tags.Length > 0 ? Tags : null);
    }
}
