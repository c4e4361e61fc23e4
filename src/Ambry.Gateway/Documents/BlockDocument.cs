using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Documents;

/// <summary>The four switches of the bucket's own public access block, without its account's.</summary>
internal sealed class BlockDocument(IBucketStore store) : BucketDocument(
    store, "publicAccessBlock", BucketSettingNames.PublicAccessBlock, S3Errors.NoSuchPublicAccessBlockConfiguration)
{
    protected override ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(OperationCall call, ReadOnlyMemory<byte> body) =>
        new(BlockCodec.Write(PublicAccessBlockDocument.Parse(body)));

    protected override ReadOnlyMemory<byte> Show(
        OperationCall call, BucketRecord bucket, ReadOnlyMemory<byte>? stored) =>
        BlockCodec.Read(stored) is { } block ? ToBytes(new PublicAccessBlockDocument(block)) : default;
}
