using Ambry.Access;
using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Objects;

/// <summary>
/// The path of an object that the caller is authorized to access: creating one requires a <see cref="Grant"/>. The key
/// is 1 to 1,024 verbatim bytes and must not change afterwards.
/// </summary>
public readonly record struct ObjectPath
{
    internal ObjectPath(BucketRef bucket, ReadOnlyMemory<byte> key)
    {
        Bucket = bucket;
        Key = key;
    }

    public BucketRef Bucket { get; internal init; }

    public ReadOnlyMemory<byte> Key { get; internal init; }

    /// <param name="grant">For an object of this bucket.</param>
    public static ObjectPath Of(Grant grant, BucketRecord bucket)
    {
        ArgumentNullException.ThrowIfNull(grant);
        ArgumentNullException.ThrowIfNull(bucket);
        Invariant.Check(grant.Ask.Resource.Bucket == bucket.Name);
        return new ObjectPath(bucket.Ref, grant.Ask.Resource.Key);
    }
}
