using System.Security.Cryptography;

namespace Ambry.S3.Auth;

/// <summary>
/// HMAC-SHA256 that keeps the prepared state of a thread's last key. Preparing it takes longer than signing a request,
/// and most requests use the key of the one before. Thread safe.
/// </summary>
internal static class ThreadHmac
{
    [ThreadStatic]
    private static byte[]? _lastKey;

    /// <summary>The state of <see cref="_lastKey"/>, once that has been used twice in a row.</summary>
    [ThreadStatic]
    private static IncrementalHash? _prepared;

    /// <param name="key">Compared by reference, so its bytes must never change.</param>
    public static void Compute(byte[] key, ReadOnlySpan<byte> text, Span<byte> mac)
    {
        // The state is taken out meanwhile, so that an exception cannot leave half a message in it.
        IncrementalHash? prepared = _prepared;
        _prepared = null;
        if (!ReferenceEquals(key, _lastKey))
        {
            prepared?.Dispose();
            _lastKey = key;
            HMACSHA256.HashData(key, text, mac);
            return;
        }

        prepared ??= IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key);
        prepared.AppendData(text);
        prepared.GetHashAndReset(mac);
        _prepared = prepared;
    }
}
