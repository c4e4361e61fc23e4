using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.S3.Auth;

/// <summary>
/// Derives and caches daily signing keys, which saves four HMACs per request. The cache is cleared when it reaches its
/// capacity. Thread safe: only writers take <c>_gate</c>.
/// </summary>
internal sealed class SigningKeys(string region, int capacity)
{
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<(string AccessKey, string Date), (byte[] Secret, byte[] Key)> _keys = [];

    /// <summary>Caches only the endpoint's own region: clients could fill the cache with other names.</summary>
    public byte[] Get(S3Credential credential, CredentialScope scope) =>
        scope.Region == region ? Get(credential, scope.Date) : Derive(credential.Secret, scope.Date, scope.Region);

    public byte[] Get(S3Credential credential, string date)
    {
        if (_keys.TryGetValue((credential.AccessKey, date), out var known)
            && HasSameSecret(known.Secret, credential))
        {
            return known.Key;
        }

        var key = Derive(credential.Secret, date, region);
        lock (_gate)
        {
            if (_keys.Count >= capacity)
            {
                _keys.Clear();
            }

            _keys[(credential.AccessKey, date)] = (credential.Secret.ToArray(), key);
        }

        return key;
    }

    public static byte[] Derive(
        ReadOnlySpan<byte> secret, string date, string region, string service = CredentialScope.S3Service)
    {
        byte[] first = [.. "AWS4"u8, .. secret];
        var key = HMACSHA256.HashData(first, Encoding.UTF8.GetBytes(date));
        CryptographicOperations.ZeroMemory(first);
        key = HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(region));
        key = HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(service));
        return HMACSHA256.HashData(key, "aws4_request"u8);
    }

    public static string Sign(byte[] key, string stringToSign) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(stringToSign)));

    /// <summary>Whether the hex digits provided are a text's signature; compares in constant time.</summary>
    public static bool IsSignature(byte[] key, ReadOnlySpan<byte> stringToSign, string provided)
    {
        Span<byte> signature = stackalloc byte[HMACSHA256.HashSizeInBytes];
        ThreadHmac.Compute(key, stringToSign, signature);
        Span<byte> expected = stackalloc byte[2 * HMACSHA256.HashSizeInBytes];
        Convert.TryToHexStringLower(signature, expected, out _);

        // A longer value does not fit and cannot be a signature.
        Span<byte> given = stackalloc byte[2 * HMACSHA256.HashSizeInBytes];
        return Encoding.UTF8.TryGetBytes(provided, given, out var length)
            && CryptographicOperations.FixedTimeEquals(expected, given[..length]);
    }

    /// <summary>Compares in constant time; strings of different length do not match.</summary>
    public static bool AreEqual(string expected, string provided) => CryptographicOperations.FixedTimeEquals(
        Encoding.UTF8.GetBytes(expected), Encoding.UTF8.GetBytes(provided));

    // A cached signing key is invalid once the access key's secret changes.
    private static bool HasSameSecret(byte[] secret, S3Credential credential) =>
        CryptographicOperations.FixedTimeEquals(secret, credential.Secret);
}
