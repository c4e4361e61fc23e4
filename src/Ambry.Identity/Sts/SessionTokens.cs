using System.Buffers.Binary;
using System.Buffers.Text;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.S3.Auth;

namespace Ambry.Identity.Sts;

/// <summary>
/// Encrypts sessions into tokens and derives their secret keys. A token opens only with its own access key. Stateless.
/// Layout: docs/formats.md, "Session tokens".
/// </summary>
internal static class SessionTokens
{
    public const string AccessKeyPrefix = "ASIA";

    /// <summary>Keeps the token below 8 KB, the size of a header that common proxies accept.</summary>
    public const int PackedBytesMax = 5_800;

    private const byte Format = 1;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int HeadBytes = 1 + sizeof(int) + NonceBytes;
    private const int AccessKeyLength = 20;
    private const int ProofBytes = 12;

    /// <summary>Thirty bytes make AWS's forty characters.</summary>
    private const int SecretBytes = 30;

    /// <summary>An unknown field may be a restriction from a newer release, so it invalidates the token.</summary>
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    public static string NewAccessKey() => AccessKeyPrefix
        + RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567", AccessKeyLength - AccessKeyPrefix.Length);

    public static bool IsAccessKey(string text) =>
        text.Length == AccessKeyLength && text.StartsWith(AccessKeyPrefix, StringComparison.Ordinal);

    public static byte[] Pack(Session session)
    {
        using var packed = new MemoryStream();
        using (var deflate = new DeflateStream(packed, CompressionLevel.Optimal))
        {
            JsonSerializer.Serialize(deflate, session, Json);
        }

        return packed.ToArray();
    }

    public static string Seal(byte[] packed, string accessKey, byte[] key, int generation)
    {
        Span<byte> box = new byte[HeadBytes + packed.Length + TagBytes];
        Span<byte> nonce = box[(HeadBytes - NonceBytes)..HeadBytes];
        box[0] = Format;
        BinaryPrimitives.WriteInt32BigEndian(box[1..], generation);
        RandomNumberGenerator.Fill(nonce);
        using var cipher = new AesGcm(Derive(key, $"token {accessKey}"), TagBytes);
        cipher.Encrypt(nonce, packed, box[HeadBytes..^TagBytes], box[^TagBytes..], box[..HeadBytes]);
        return Base64Url.EncodeToString(box);
    }

    /// <summary>The generation of the key that a token claims; null if the text is no token.</summary>
    public static int? GenerationOf(string token) =>
        Decode(token) is { } box ? BinaryPrimitives.ReadInt32BigEndian(box.AsSpan(1)) : null;

    /// <summary>Null unless this key sealed the token for this access key.</summary>
    public static Session? TryOpen(string token, string accessKey, byte[] key)
    {
        if (Decode(token) is not { } bytes)
        {
            return null;
        }

        try
        {
            ReadOnlySpan<byte> box = bytes;
            ReadOnlySpan<byte> head = box[..HeadBytes];
            byte[] packed = new byte[box.Length - HeadBytes - TagBytes];
            using var cipher = new AesGcm(Derive(key, $"token {accessKey}"), TagBytes);
            cipher.Decrypt(head[^NonceBytes..], box[HeadBytes..^TagBytes], box[^TagBytes..], packed, head);
            using var deflate = new DeflateStream(new MemoryStream(packed), CompressionMode.Decompress);
            return JsonSerializer.Deserialize<Session>(deflate, Json);
        }
        catch (Exception fault) when (fault is CryptographicException or JsonException)
        {
            // The client gets InvalidToken.
            return null;
        }
    }

    /// <summary>The token appears in presigned URLs, but the secret follows from it only with the key.</summary>
    public static string SecretOf(string token, byte[] key) =>
        Convert.ToBase64String(Derive(key, $"secret {token}"), 0, SecretBytes);

    /// <summary>Changes when the key gets another secret or another owner.</summary>
    public static string ProofOf(S3Credential parent, byte[] key)
    {
        byte[] ofOwner = Derive(key, $"parent {parent.Principal.Account} {parent.Principal.UniqueId}");
        return Convert.ToBase64String(parent.HashSecret(ofOwner), 0, ProofBytes);
    }

    private static byte[] Derive(byte[] key, string purpose) =>
        HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(purpose));

    private static byte[]? Decode(string token) =>
        Base64Url.IsValid(token, out int length)
        && length is > HeadBytes + TagBytes and <= HeadBytes + PackedBytesMax + TagBytes
        && Base64Url.DecodeFromChars(token) is [Format, ..] box
            ? box
            : null;
}
