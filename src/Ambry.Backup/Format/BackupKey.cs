using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Ambry.Backup.Format.Age;
using Org.BouncyCastle.Math.EC.Rfc7748;

namespace Ambry.Backup.Format;

/// <summary>
/// The one secret of a backup: an X25519 identity of age. Its recipient is never shown or stored, because it suffices
/// to forge a file. Immutable.
/// </summary>
public sealed class BackupKey
{
    internal const int Bytes = 32;

    private const string Prefix = "age-secret-key-";

    private readonly byte[] _secret;

    private BackupKey(byte[] secret)
    {
        _secret = secret;
        X25519.GeneratePublicKey(secret, 0, Recipient, 0);
    }

    /// <summary>The secret, as the line "AGE-SECRET-KEY-1...".</summary>
    public string Identity => Bech32.Encode(Prefix, _secret).ToUpperInvariant();

    internal byte[] Recipient { get; } = new byte[Bytes];

    public static BackupKey Generate() => new(RandomNumberGenerator.GetBytes(Bytes));

    /// <summary>Reads a key file: one identity, with any comments, blank lines, BOM and line ends.</summary>
    /// <param name="problem">A sentence that never quotes the text.</param>
    public static bool TryParse(
        string text, [NotNullWhen(true)] out BackupKey? key, [NotNullWhen(false)] out string? problem)
    {
        string[] lines =
        [
            .. text.TrimStart('\uFEFF').Split(['\r', '\n'], StringSplitOptions.TrimEntries)
                .Where(line => line is not ("" or ['#', ..])).Distinct(),
        ];
        key = lines is [var only] && Bech32.Decode(Prefix, only) is { Length: Bytes } secret ? new(secret) : null;
        problem = key is not null ? null : lines switch
        {
            [] => "The key file holds no key.",
            [var line] when line.StartsWith(Prefix + "1", StringComparison.OrdinalIgnoreCase) =>
                "The key's checksum is wrong. A character is missing or mistyped.",
            [var line] when line.StartsWith("age1", StringComparison.Ordinal) =>
                "This is a public key. A backup needs the secret one, which begins with AGE-SECRET-KEY-1.",
            _ => "A backup's key is one line that begins with AGE-SECRET-KEY-1. To name a file, write @FILE.",
        };
        return key is not null;
    }

    public override string ToString() => nameof(BackupKey);

    /// <summary>Returns null for a point of low order, whose shared secret everyone knows.</summary>
    internal byte[]? Agree(byte[] point)
    {
        byte[] shared = new byte[Bytes];
        return X25519.CalculateAgreement(_secret, 0, point, 0, shared, 0) ? shared : null;
    }

    /// <summary>A public value that tells a wrong key from a damaged file, and reveals no recipient.</summary>
    internal string CheckFor(string store) => Convert.ToHexStringLower(
        HKDF.DeriveKey(HashAlgorithmName.SHA256, _secret, 16, Encoding.UTF8.GetBytes(store), [.. "ambry-backup"u8]));
}
