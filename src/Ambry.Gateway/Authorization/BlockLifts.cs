using System.Buffers.Binary;
using Ambry.Access;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// The time at which a bucket or an account has last lifted RestrictPublicBuckets. Undo does not publish what was
/// removed before. It is stored ahead of the block. Pure.
/// </summary>
internal static class BlockLifts
{
    public static bool IsLift(PublicAccessBlock? before, PublicAccessBlock? after) =>
        ((before ?? default) & ~(after ?? default)).HasFlag(PublicAccessBlock.RestrictPublicBuckets);

    public static ReadOnlyMemory<byte> Write(DateTimeOffset at)
    {
        byte[] value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, at.ToUnixTimeMilliseconds());
        return value;
    }

    public static DateTimeOffset? Read(ReadOnlyMemory<byte>? stored) => stored is { Length: sizeof(long) } value
        ? DateTimeOffset.FromUnixTimeMilliseconds(BinaryPrimitives.ReadInt64BigEndian(value.Span))
        : null;
}
