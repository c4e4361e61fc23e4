using System.Security.Cryptography;
using Ambry.Metadata;

namespace Ambry.Objects.Encryption;

/// <summary>
/// Encrypts incoming content, and converts sizes: metadata counts plaintext bytes, and blobs count stored bytes.
/// Stateless.
/// </summary>
public static class EncryptedContent
{
    /// <summary>A part's salt is stored after its checksums, so it reaches the part's record and its blob.</summary>
    private const string SaltName = "SALT";

    private const int SaltBytes = 18;

    public static bool IsEncrypted(this ObjectVersion version) =>
        version.Fields.Find(VersionFields.Encryption) is not null;

    /// <summary>Encrypts a whole object. The data key must be new, and must not be used for a second put.</summary>
    public static ObjectContent EncryptObject(this ObjectContent content, byte[] dataKey) =>
        Encrypt(content, new ContentCipher(dataKey, salt: null));

    /// <summary>Encrypts a part or an append with a random salt, so that a repeated one reuses no nonce.</summary>
    public static ObjectContent EncryptPart(this ObjectContent content, byte[] dataKey)
    {
        var salt = new ObjectChecksum(SaltName, Convert.ToBase64String(RandomNumberGenerator.GetBytes(SaltBytes)));
        return Encrypt(content, new ContentCipher(dataKey, salt.Value)) with
        {
            Digest = () =>
            {
                ContentDigest digest = content.Digest();
                return digest with { Checksums = [.. digest.Checksums, salt] };
            },
        };
    }

    /// <summary>Null for a part in plaintext.</summary>
    internal static string? SaltOf(IReadOnlyList<ObjectChecksum> checksums) =>
        checksums is [.., { Algorithm: SaltName } salt] ? salt.Value : null;

    internal static long PlainBytesOf(this ObjectContent content, long storedBytes) =>
        content.Stream is EncryptingStream ? ContentCipher.PlainBytesOf(storedBytes) : storedBytes;

    internal static long StoredBytes(this PartRecord part) =>
        SaltOf(part.Checksums) is null ? part.SizeBytes : ContentCipher.StoredBytesOf(part.SizeBytes);

    /// <param name="version">With its parts, which listings omit.</param>
    internal static long StoredBytes(this ObjectVersion version) => version.IsEncrypted()
        ? PartsOf(version).Sum(part => ContentCipher.StoredBytesOf(part.SizeBytes))
        : version.SizeBytes;

    /// <summary>
    /// The separately encrypted parts. A single put is one, and so are the parts of an imported object together, which
    /// have no salt.
    /// </summary>
    internal static IReadOnlyList<PartSummary> PartsOf(ObjectVersion version)
    {
        if (version.Parts.Count > 0 && version.Parts[0].Salt is not null)
        {
            return version.Parts;
        }

        PartSummary[] appended = [.. version.Parts.Where(part => part.Salt is not null)];
        return [new PartSummary(1, version.SizeBytes - appended.Sum(part => part.SizeBytes), null), .. appended];
    }

    private static ObjectContent Encrypt(ObjectContent content, ContentCipher cipher) => content with
    {
        Stream = new EncryptingStream(content.Stream, cipher),
        LengthBytes = content.LengthBytes is { } length ? ContentCipher.StoredBytesOf(length) : null,
    };
}
