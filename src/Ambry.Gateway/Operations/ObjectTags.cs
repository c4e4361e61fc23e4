using System.Text;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Forms;
using Ambry.S3.Tags;

namespace Ambry.Gateway.Operations;

/// <summary>Handles the tags of a write and an object's tag count.</summary>
internal static class ObjectTags
{
    public const string CountHeader = "x-amz-tagging-count";

    private const string DirectiveHeader = "x-amz-tagging-directive";

    /// <summary>An empty header counts as absent: some clients always send one.</summary>
    /// <exception cref="S3Exception">InvalidArgument, InvalidTag or BadRequest.</exception>
    public static IReadOnlyList<KeyValuePair<string, string>> Read(OperationCall call) =>
        call.Header(TaggingHeader.Name) is { } header ? TaggingHeader.Parse(header) : [];

    /// <summary>Reads a form's tags from its XML tagging field or from the field equivalent to the header.</summary>
    /// <exception cref="S3Exception">As <see cref="Read"/>, or MalformedXML.</exception>
    public static IReadOnlyList<KeyValuePair<string, string>> ReadForm(OperationCall call, PostForm form)
    {
        if (form["tagging"] is not { Length: > 0 } document)
        {
            return Read(call);
        }

        return ReadDocument(Encoding.UTF8.GetBytes(document));
    }

    /// <summary>Checks the tags too, because the budget for matching policies assumes their limit.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> ReadDocument(ReadOnlyMemory<byte> document)
    {
        var tags = Tagging.Parse(document).Tags;
        TagRules.Check(tags, TagOwner.Object);
        return tags;
    }

    /// <summary>Replaces the tags of the version that is asked for.</summary>
    /// <exception cref="S3Exception">MethodNotAllowed for a delete marker, also where it is the newest version.
    /// </exception>
    public static async Task<StoredObject> ReplaceAsync(
        IObjectStore store, OperationCall call, IReadOnlyList<KeyValuePair<string, string>> tags)
    {
        var tagged = await store.SetTagsAsync(call.Path, call.VersionId, tags, call.Aborted);
        return tagged.RequireNoMarker(call);
    }

    /// <summary>The tags that a copy gets in place of its source's; null when it keeps those.</summary>
    /// <exception cref="S3Exception">As <see cref="Read"/>.</exception>
    public static IReadOnlyList<KeyValuePair<string, string>>? ReadReplacement(OperationCall call) =>
        call.Header(DirectiveHeader) switch
        {
            null or "COPY" => null,
            "REPLACE" => Read(call),
            var other => throw new S3Exception(S3Errors.InvalidArgument, "Unknown tagging directive.")
            {
                Extras = [new("ArgumentName", DirectiveHeader), new("ArgumentValue", other)],
            },
        };
}
