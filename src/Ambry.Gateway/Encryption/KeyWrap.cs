using System.Security.Cryptography;

namespace Ambry.Gateway.Encryption;

/// <summary>
/// Encrypts a data key with AES-256-GCM under a one-time key, derived from the master key and a random salt. Random
/// nonces under the master key itself would limit it to 2^32 objects. Stateless.
/// </summary>
public static class KeyWrap
{
    public const int KeyBytes = 32;

    private const int SaltBytes = 24;
    private const int TagBytes = 16;
    private const int WrappedBytes = SaltBytes + KeyBytes + TagBytes;

    private static readonly byte[] Nonce = new byte[12];

    public static byte[] Wrap(byte[] masterKey, byte[] dataKey, byte[] context)
    {
        byte[] wrapped = RandomNumberGenerator.GetBytes(WrappedBytes);
        using var aes = new AesGcm(HMACSHA256.HashData(masterKey, wrapped.AsSpan(0, SaltBytes)), TagBytes);
        aes.Encrypt(Nonce, dataKey, wrapped.AsSpan(SaltBytes, KeyBytes), wrapped.AsSpan(^TagBytes), context);
        return wrapped;
    }

    /// <summary>Null for another master key or context.</summary>
    public static byte[]? TryUnwrap(byte[] masterKey, ReadOnlySpan<byte> wrapped, byte[] context)
    {
        if (wrapped.Length != WrappedBytes)
        {
            return null;
        }

        try
        {
            byte[] dataKey = new byte[KeyBytes];
            using var aes = new AesGcm(HMACSHA256.HashData(masterKey, wrapped[..SaltBytes]), TagBytes);
            aes.Decrypt(Nonce, wrapped.Slice(SaltBytes, KeyBytes), wrapped[^TagBytes..], dataKey, context);
            return dataKey;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }
}
