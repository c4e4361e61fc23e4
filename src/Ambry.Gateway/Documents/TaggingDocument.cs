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

    protected override ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(OperationCall call, ReadOnlyMemory<byte> body)
    {
        var tagging = Tagging.Parse(body);
        TagRules.Check(tagging.Tags, TagOwner.Bucket);
        return new(tagging.Tags.Count == 0 ? default(ReadOnlyMemory<byte>?) : ToBytes(tagging));
    }
}
