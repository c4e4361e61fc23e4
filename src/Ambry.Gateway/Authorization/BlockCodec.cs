using Ambry.Access;

namespace Ambry.Gateway.Authorization;

/// <summary>The stored form of the public access block of a bucket or an account.</summary>
internal static class BlockCodec
{
    public static byte[] Write(PublicAccessBlock block) => [(byte)block];

    /// <summary>Returns null if nothing is stored. An unreadable value blocks everything.</summary>
    public static PublicAccessBlock? Read(ReadOnlyMemory<byte>? stored) =>
        stored is not { } value ? null
        : value.Span is [<= (byte)PublicAccessBlock.All and var flags] ? (PublicAccessBlock)flags
        : PublicAccessBlock.All;
}
