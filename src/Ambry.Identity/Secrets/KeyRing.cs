using System.Collections.Frozen;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.Identity.Secrets;

/// <summary>
/// The keys that seal (encrypt) secrets before they are sent to the metadata store. The first key seals; all keys
/// unseal. Immutable, thread safe; keys are never printed. Layout: docs/formats.md, "Sealed secrets".
/// </summary>
internal sealed class KeyRing
{
    private const int KeyBytes = 32;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    /// <summary>The id identifies the key in a sealed value without revealing it.</summary>
    private const int IdBytes = 4;

    /// <summary>More keys than any rotation needs.</summary>
    private const int KeysMax = 16;

    private readonly FrozenDictionary<string, byte[]> _keys;
    private readonly string[] _lines;

    private KeyRing(string firstId, FrozenDictionary<string, byte[]> keys, string[] lines) =>
        (FirstId, _keys, _lines) = (firstId, keys, lines);

    /// <summary>The id of the sealing key.</summary>
    public string FirstId { get; }

    public IEnumerable<string> Ids => _keys.Keys;

    /// <summary>Generates a key as a line for a key ring file.</summary>
    public static string NewKey() => RandomNumberGenerator.GetHexString(2 * KeyBytes, lowercase: true);

    /// <summary>Parses keys of 64 hex digits, separated by spaces, commas or lines; # starts a comment.</summary>
    /// <exception cref="FormatException">The text is invalid; the message contains no key.</exception>
    public static KeyRing Parse(string text)
    {
        string[] lines = [.. text.Split('\n')
            .Select(line => line.Split('#')[0])
            .SelectMany(line => line.Split([' ', '\t', '\r', ','], StringSplitOptions.RemoveEmptyEntries))];
        if (lines.Length is 0 or > KeysMax || lines.Any(hex => !IsKey(hex)))
        {
            throw new FormatException(
                $"a key ring has 1 to {KeysMax} keys of {2 * KeyBytes} hexadecimal digits, such as "
                + "'openssl rand -hex 32' makes");
        }

        (string Id, byte[] Key)[] keys = [.. lines.Select(Convert.FromHexString)
            .Select(key => (Derive(key, "id", IdBytes), Derive(key, "secrets", KeyBytes)))
            .Select(key => (Convert.ToHexStringLower(key.Item1), key.Item2))
            .DistinctBy(key => key.Item1)];
        var byId = keys.ToFrozenDictionary(key => key.Id, key => key.Key, StringComparer.Ordinal);
        return new KeyRing(keys[0].Id, byId, lines);
    }

    /// <summary>The id of the key that sealed a value.</summary>
    public static string IdOf(string sealedText) => sealedText.Split(':')[0];

    /// <summary>The keys as the text of a key ring file, for an encrypted backup.</summary>
    public string Export() => string.Concat(_lines.Select(line => line + "\n"));

    public bool Has(string id) => _keys.ContainsKey(id);

    /// <summary>Derives a key for a purpose other than sealing.</summary>
    public byte[] DeriveKey(string keyId, string purpose) => Derive(_keys[keyId], purpose, KeyBytes);

    /// <param name="place">The storage location; unsealing requires the same value.</param>
    public string Seal(string keyId, string secret, string place)
    {
        byte[] text = Encoding.UTF8.GetBytes(secret);
        byte[] box = new byte[NonceBytes + text.Length + TagBytes];

        // Random nonces collide after about 2^48 secrets; a metadata store has ten thousand.
        RandomNumberGenerator.Fill(box.AsSpan(0, NonceBytes));
        using var cipher = new AesGcm(_keys[keyId], TagBytes);
        cipher.Encrypt(
            box.AsSpan(0, NonceBytes),
            text,
            box.AsSpan(NonceBytes, text.Length),
            box.AsSpan(NonceBytes + text.Length),
            Encoding.UTF8.GetBytes(place));
        return $"{keyId}:{Convert.ToBase64String(box)}";
    }

    /// <summary>Null when the key is not in the ring, or the value was sealed for another location.</summary>
    public string? TryOpen(string sealedText, string place)
    {
        string id = IdOf(sealedText);
        if (!_keys.TryGetValue(id, out byte[]? key) || sealedText.Length == id.Length)
        {
            return null;
        }

        try
        {
            byte[] box = Convert.FromBase64String(sealedText[(id.Length + 1)..]);
            if (box.Length < NonceBytes + TagBytes)
            {
                return null;
            }

            byte[] text = new byte[box.Length - NonceBytes - TagBytes];
            using var cipher = new AesGcm(key, TagBytes);
            cipher.Decrypt(
                box.AsSpan(0, NonceBytes),
                box.AsSpan(NonceBytes, text.Length),
                box.AsSpan(NonceBytes + text.Length),
                text,
                Encoding.UTF8.GetBytes(place));
            return Encoding.UTF8.GetString(text);
        }
        catch (Exception fault) when (fault is FormatException or CryptographicException)
        {
            // The caller reports that unsealing failed.
            return null;
        }
    }

    public override string ToString() => $"{nameof(KeyRing)} {string.Join(' ', _keys.Keys)}";

    private static bool IsKey(string hex) => hex.Length == 2 * KeyBytes && hex.All(char.IsAsciiHexDigit);

    /// <summary>One key for each purpose: the ring may seal other things later.</summary>
    private static byte[] Derive(byte[] key, string purpose, int length) => HKDF.DeriveKey(
        HashAlgorithmName.SHA256, key, length, salt: null, Encoding.ASCII.GetBytes($"Ambry.S3 key ring: {purpose}"));
}
