using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Ambry.Metadata;

/// <summary>
/// Identifies a long setting by its content, so equal texts share an id and a change gives a new one. The digest is
/// collision-resistant because users choose the texts.
/// </summary>
public readonly record struct DocumentId(int Length, UInt128 Left, UInt128 Right)
{
    public static DocumentId Of(ReadOnlySpan<byte> text)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(text, digest);
        return new DocumentId(
            text.Length,
            BinaryPrimitives.ReadUInt128BigEndian(digest),
            BinaryPrimitives.ReadUInt128BigEndian(digest[16..]));
    }
}
