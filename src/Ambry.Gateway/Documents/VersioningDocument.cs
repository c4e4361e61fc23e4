using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Documents;

/// <summary>Enables or suspends versioning. A bucket that never had it shows no status.</summary>
internal sealed class VersioningDocument(IBucketStore store)
    : BucketDocument(store, "versioning", BucketSettingNames.Versioning, absence: null)
{
    protected override ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(OperationCall call, ReadOnlyMemory<byte> body) =>
        VersioningConfiguration.Parse(body).IsEnabled == true ? new("Enabled"u8.ToArray())
        : !call.Approved.HasSetting(BucketSettingNames.Replication) ? new("Suspended"u8.ToArray())
        : throw new S3Exception(
            S3Errors.InvalidBucketState, "Versioning cannot be suspended while the bucket has replication rules.");

    protected override ReadOnlyMemory<byte> Show(
        OperationCall call, BucketRecord bucket, ReadOnlyMemory<byte>? stored) =>
        ToBytes(new VersioningConfiguration(
            bucket.Versioning == VersioningMode.Off ? null : bucket.Versioning == VersioningMode.Enabled));
}
