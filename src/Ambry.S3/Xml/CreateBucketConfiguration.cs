using Ambry.S3.Errors;
using Ambry.S3.Tags;

namespace Ambry.S3.Xml;

/// <summary>
/// The optional body of CreateBucket. A request for a directory bucket is rejected as unimplemented instead of creating
/// a general purpose bucket.
/// </summary>
/// <param name="LocationConstraint">Null when absent.</param>
/// <param name="Tags">Validated by the rules for a new bucket.</param>
public sealed record CreateBucketConfiguration(
    string? LocationConstraint, IReadOnlyList<KeyValuePair<string, string>> Tags)
{
    /// <exception cref="S3Exception">MalformedXML, InvalidTag, BadRequest, or NotImplemented.</exception>
    public static CreateBucketConfiguration Parse(ReadOnlyMemory<byte> body) =>
        XmlInput.Parse(body, "CreateBucketConfiguration", reader =>
        {
            string? location = null;
            List<KeyValuePair<string, string>> tags = [];
            XmlInput.ForEachChild(reader, name =>
            {
                switch (name)
                {
                    case "LocationConstraint":
                        location = XmlInput.Text(reader).Trim();
                        return true;
                    case "Tags":
                        tags = Tagging.ReadSet(reader);
                        TagRules.Check(tags, TagOwner.NewBucket);
                        return true;
                    case "Location" or "Bucket":
                        throw new S3Exception(S3Errors.NotImplemented) { Extras = [new("Element", name)] };
                    default:
                        return false;
                }
            });
            return new CreateBucketConfiguration(string.IsNullOrEmpty(location) ? null : location, tags);
        });
}
