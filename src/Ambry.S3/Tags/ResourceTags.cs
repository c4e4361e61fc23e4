using Ambry.S3.Errors;
using Ambry.S3.Requests;
using Ambry.S3.Xml;

namespace Ambry.S3.Tags;

/// <summary>The forms in which S3 Control takes and returns the tags of a bucket. Immutable.</summary>
public sealed record ResourceTags(IReadOnlyList<KeyValuePair<string, string>> Tags) : IXmlDocument
{
    private const string Root = "ListTagsForResourceResult";

    /// <summary>The tags that TagResource adds.</summary>
    /// <exception cref="S3Exception">MalformedXML.</exception>
    public static List<KeyValuePair<string, string>> ParseAdded(ReadOnlyMemory<byte> body) =>
    [
        .. XmlTree.Parse(body, "TagResourceRequest").Require("Tags").WithOnly("Tag").Children
            .Select(tag => KeyValuePair.Create(tag.Require("Key").Text, tag.Require("Value").Text)),
    ];

    /// <summary>The keys that UntagResource removes.</summary>
    public static string[] ParseRemoved(S3Query query) =>
        [.. query.AsSpan().ToArray().Where(one => one.Name == "tagKeys").Select(one => one.Value)];

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        Tagging.WriteSet(output, "Tags", Tags);
        output.Close(Root);
    }
}
