using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Documents;

/// <summary>The four switches of the bucket's own public access block, without its account's.</summary>
internal sealed class BlockDocument(IBucketStore store, TimeProvider time) : BucketDocument(
    store, "publicAccessBlock", BucketSettingNames.PublicAccessBlock, S3Errors.NoSuchPublicAccessBlockConfiguration)
{
    public override async Task<BucketRecord> DeleteAsync(OperationCall call)
    {
        await DateLiftAsync(call, after: null);
        return await base.DeleteAsync(call);
    }

    protected override async ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(
        OperationCall call, ReadOnlyMemory<byte> body)
    {
        var block = PublicAccessBlockDocument.Parse(body);
        await DateLiftAsync(call, block);
        return BlockCodec.Write(block);
    }

    protected override ReadOnlyMemory<byte> Show(
        OperationCall call, BucketRecord bucket, ReadOnlyMemory<byte>? stored) =>
        BlockCodec.Read(stored) is { } block ? ToBytes(new PublicAccessBlockDocument(block)) : default;

    /// <summary>A later policy has its own date.</summary>
    private async Task DateLiftAsync(OperationCall call, PublicAccessBlock? after)
    {
        var bucket = (await Store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        if (bucket.HasSetting(BucketSettingNames.Policy)
            && BlockLifts.IsLift(BlockCodec.Read(await FindStoredAsync(bucket, call.Aborted)), after))
        {
            var at = BlockLifts.Write(time.GetUtcNow());
            (await Store.SetBucketSettingAsync(call.Bucket, BucketSettingNames.BlockLifted, at, call.Aborted))
                .Require(call);
        }
    }
}
