using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Tags;

namespace Ambry.Gateway.Documents;

/// <summary>The tags of a bucket. An empty set removes them.</summary>
internal sealed class TaggingDocument(IBucketStore store)
    : BucketDocument(store, "tagging", BucketSettingNames.Tagging, S3Errors.NoSuchTagSet)
{
    public override bool NeedsDigest => true;

    public override bool ConfirmsWithNoContent => true;

    /// <summary>Checks a whole set, and returns the value of the setting.</summary>
    public static ReadOnlyMemory<byte>? ToStored(IReadOnlyList<KeyValuePair<string, string>> tags)
    {
        TagRules.Check(tags, TagOwner.Bucket);
        return tags.Count == 0 ? default(ReadOnlyMemory<byte>?) : ToBytes(new Tagging(tags));
    }

    protected override ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(OperationCall call, ReadOnlyMemory<byte> body) =>
        new(ToStored(Tagging.Parse(body).Tags));
}
