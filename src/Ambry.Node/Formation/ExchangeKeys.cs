using System.Security.Cryptography;

namespace Ambry.Node.Formation;

/// <summary>
/// The keys of one exchange. Each seals a single message, so the nonce is constant: seal one request and one reply at
/// most. A message that opens proves that its sender has the root keys. Immutable.
/// </summary>
/// <param name="shares">The caller's share, then the other.</param>
internal sealed class ExchangeKeys(byte[] secret, byte[] shares)
{
    private const int KeyBytes = 32;
    private const int TagBytes = 16;

    private static readonly byte[] Nonce = new byte[12];

    private readonly byte[] _keys =
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, 2 * KeyBytes, shares, "ambry formation 1 keys"u8.ToArray());

    public byte[] SealRequest(ReadOnlySpan<byte> plain) => Seal(_keys.AsSpan(0, KeyBytes), plain);

    public byte[] SealReply(ReadOnlySpan<byte> plain) => Seal(_keys.AsSpan(KeyBytes), plain);

    /// <summary>Null if the message was changed, or sealed with other keys.</summary>
    public byte[]? OpenRequest(ReadOnlySpan<byte> box) => Open(_keys.AsSpan(0, KeyBytes), box);

    /// <inheritdoc cref="OpenRequest"/>
    public byte[]? OpenReply(ReadOnlySpan<byte> box) => Open(_keys.AsSpan(KeyBytes), box);

    private static byte[] Seal(ReadOnlySpan<byte> key, ReadOnlySpan<byte> plain)
    {
        using var cipher = new AesGcm(key, TagBytes);
        byte[] box = new byte[plain.Length + TagBytes];
        cipher.Encrypt(Nonce, plain, box.AsSpan(0, plain.Length), box.AsSpan(plain.Length));
        return box;
    }

    private static byte[]? Open(ReadOnlySpan<byte> key, ReadOnlySpan<byte> box)
    {
        if (box.Length < TagBytes)
        {
            return null;
        }

        using var cipher = new AesGcm(key, TagBytes);
        byte[] plain = new byte[box.Length - TagBytes];
        try
        {
            cipher.Decrypt(Nonce, box[..^TagBytes], box[^TagBytes..], plain);
            return plain;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }
}
