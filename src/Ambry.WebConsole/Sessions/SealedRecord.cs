using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Access;
using Ambry.S3.Auth;

namespace Ambry.WebConsole.Sessions;

/// <summary>
/// A value that opens only with a secret of the browser, so the metadata store and its backups admit nobody. Immutable.
/// Layout: docs/formats.md, "Console records".
/// </summary>
/// <param name="User">With the account and the access key, the owner that limits count.</param>
internal sealed record SealedRecord(string Account, string User, string AccessKey, DateTimeOffset ExpiresAt, byte[] Box)
{
    private const int TagBytes = 16;

    /// <summary>A secret seals one value.</summary>
    private static readonly byte[] Nonce = new byte[12];

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    [JsonIgnore]
    public CallerId Owner => new(Account, User);

    public static SealedRecord Seal<T>(T value, string secret, S3Credential owner, DateTimeOffset expiresAt)
    {
        using var packed = new MemoryStream();
        using (var deflate = new DeflateStream(packed, CompressionLevel.Optimal))
        {
            JsonSerializer.Serialize(deflate, value, Json);
        }

        byte[] plain = packed.ToArray();
        byte[] box = new byte[TagBytes + plain.Length];
        using AesGcm cipher = CipherOf(secret);
        cipher.Encrypt(Nonce, plain, box.AsSpan(TagBytes), box.AsSpan(0, TagBytes));
        (string account, string user) = CallerId.Of(owner.Principal);
        return new SealedRecord(account, user, owner.AccessKey, expiresAt, box);
    }

    /// <summary>An unreadable record counts as expired.</summary>
    public static SealedRecord Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize<SealedRecord>(json, Json) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            return new SealedRecord("", "", "", DateTimeOffset.MinValue, []);
        }
    }

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, Json);

    /// <summary>Returns null for a record that has expired or is damaged.</summary>
    public T? Open<T>(string secret, DateTimeOffset now)
        where T : class
    {
        if (ExpiresAt <= now || Box.Length < TagBytes)
        {
            return null;
        }

        try
        {
            byte[] plain = new byte[Box.Length - TagBytes];
            using AesGcm cipher = CipherOf(secret);
            cipher.Decrypt(Nonce, Box.AsSpan(TagBytes), Box.AsSpan(0, TagBytes), plain);
            using var deflate = new DeflateStream(new MemoryStream(plain), CompressionMode.Decompress);
            return JsonSerializer.Deserialize<T>(deflate, Json);
        }
        catch (Exception fault) when (fault is CryptographicException or JsonException)
        {
            return null;
        }
    }

    private static AesGcm CipherOf(string secret) =>
        new(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), "console record"u8), TagBytes);
}
