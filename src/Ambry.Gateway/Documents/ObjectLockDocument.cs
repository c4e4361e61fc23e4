using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Locks;

namespace Ambry.Gateway.Documents;

/// <summary>Turns object lock on for good, and holds the default retention.</summary>
internal sealed class ObjectLockDocument(IBucketStore store)
    : BucketDocument(store, "object-lock", BucketSettings.ObjectLock, S3Errors.ObjectLockConfigurationNotFoundError)
{
    protected override ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(OperationCall call, ReadOnlyMemory<byte> body)
    {
        var (isCompliance, days, years) = ObjectLockConfiguration.Parse(body);
        return new(new BucketLock(isCompliance, days, years).Encode());
    }

    protected override ReadOnlyMemory<byte> Show(
        OperationCall call, BucketRecord bucket, ReadOnlyMemory<byte>? stored) =>
        BucketLock.Of(bucket) is { } found
            ? ToBytes(new ObjectLockConfiguration(found.IsCompliance, found.Days, found.Years))
            : default;
}
