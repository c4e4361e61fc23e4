using System.Buffers.Binary;
using System.Text;
using Ambry.Metadata;

namespace Ambry.Gateway.Encryption;

/// <summary>The kinds of server-side encryption. The numbers are stored.</summary>
public enum EncryptionKind : byte
{
    S3 = 1,
    Kms = 2,
    Customer = 3,
}

/// <summary>
/// How an object or upload is encrypted, with its wrapped data key. Layout: docs/formats.md, "Encrypted content".
/// Immutable.
/// </summary>
/// <param name="KeyName">Empty for a customer's key.</param>
/// <param name="Context">The client's encryption context as sent, in Base64; empty for none.</param>
public sealed record Envelope(EncryptionKind Kind, string KeyName, string Context = "", bool HasBucketKey = false)
{
    private const byte Format = 1;
    private const int FixedBytes = 6;

    /// <summary>Empty until a data key is wrapped.</summary>
    public byte[] WrappedKey { get; init; } = [];

    /// <summary>Null for plaintext.</summary>
    /// <exception cref="InvalidDataException">The field is damaged or of a later release.</exception>
    public static Envelope? Of(IReadOnlyList<VersionField> fields) =>
        fields.Find(VersionFields.Encryption) is { } field ? Decode(field.Span) : null;

    /// <summary>Everything but the wrapped key, which authenticates these bytes.</summary>
    public byte[] EncodeHeader() =>
    [
        Format, (byte)Kind, HasBucketKey ? (byte)1 : (byte)0, checked((byte)KeyName.Length),
        (byte)(Context.Length & 0xFF), checked((byte)(Context.Length >> 8)),
        .. Encoding.ASCII.GetBytes(KeyName + Context),
    ];

    internal byte[] Encode() => [.. EncodeHeader(), .. WrappedKey];

    private static Envelope Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes is [Format, >= 1 and <= 3, <= 1, var nameBytes, _, _, ..])
        {
            int context = FixedBytes + nameBytes;
            int key = context + BinaryPrimitives.ReadUInt16LittleEndian(bytes[4..]);
            if (key < bytes.Length)
            {
                return new Envelope(
                    (EncryptionKind)bytes[1],
                    Encoding.ASCII.GetString(bytes[FixedBytes..context]),
                    Encoding.ASCII.GetString(bytes[context..key]),
                    bytes[2] == 1)
                {
                    WrappedKey = bytes[key..].ToArray(),
                };
            }
        }

        throw new InvalidDataException("The encryption envelope of an object does not decode.");
    }
}
