using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Documents;

/// <summary>The ownership of objects that other accounts write.</summary>
internal sealed class OwnershipDocument(IBucketStore store)
    : BucketDocument(store, "ownershipControls", BucketSettingNames.Ownership, S3Errors.OwnershipControlsNotFoundError)
{
    /// <summary>An absent setting means the default, so a deletion stores an empty one.</summary>
    protected override ReadOnlyMemory<byte>? Deleted => ReadOnlyMemory<byte>.Empty;

    protected override ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(OperationCall call, ReadOnlyMemory<byte> body)
    {
        var controls = OwnershipControls.Parse(body);
        return controls == OwnershipControls.Default
            && call.Access.Acl?.Grants.Any(grant => grant.Account != call.BucketOwner) == true
                ? throw new S3Exception(S3Errors.InvalidBucketAclWithObjectOwnership)
                : new(ToBytes(controls));
    }

    protected override ReadOnlyMemory<byte> Show(
        OperationCall call, BucketRecord bucket, ReadOnlyMemory<byte>? stored) =>
        stored ?? ToBytes(OwnershipControls.Default);
}
