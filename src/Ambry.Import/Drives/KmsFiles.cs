using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Ambry.S3.Minio;
using Ambry.S3.Requests;

namespace Ambry.Import.Drives;

/// <summary>
/// Opens the users and settings that MinIO has encrypted with MINIO_KMS_SECRET_KEY. Layout: docs/formats.md, "MinIO's
/// drives". Pure.
/// </summary>
internal static class KmsFiles
{
    private const int HeaderBytes = 5;
    private const int KeyBytes = 32;
    private const int TagBytes = 16;
    private const int SaltBytes = 16;
    private const int NonceBytes = 12;

    /// <summary>Returns the file as it is, unless it is encrypted and the secret opens it.</summary>
    /// <param name="path">Below .minio.sys.</param>
    /// <param name="secret">NAME:BASE64; null for none.</param>
    public static byte[]? Open(byte[]? file, string path, string? secret)
    {
        if (file is not [1, ..] || secret?.Split(':', 2) is not [_, var master])
        {
            return file;
        }

        try
        {
            int length = BinaryPrimitives.ReadInt32LittleEndian(file.AsSpan(1));
            if (JsonSerializer.Deserialize<Envelope>(file.AsSpan(HeaderBytes, length), JsonSerializerOptions.Web)
                is not { KmsKey: { } wrapped, Nonce: { } nonce } envelope)
            {
                return file;
            }

            byte[] key = Unwrap(Convert.FromBase64String(Base64Text.ClearUnusedBits(master)), wrapped, path);
            bool isAes = envelope.Algorithm == "AES-256-GCM";
            return MinioPayload.TryOpenFile(key, nonce, isAes, file.AsSpan(HeaderBytes + length)) ?? file;
        }
        catch (Exception fault) when (
            fault is ArgumentException or FormatException or JsonException or CryptographicException)
        {
            return file;
        }
    }

    private static byte[] Unwrap(byte[] master, byte[] wrapped, string path)
    {
        if (wrapped.Length != KeyBytes + TagBytes + SaltBytes + NonceBytes)
        {
            wrapped = JsonSerializer.Deserialize<OlderKey>(wrapped, JsonSerializerOptions.Web)
                is { Bytes: { } bytes, Iv: { } salt, Nonce: { } nonce } ? [.. bytes, .. salt, .. nonce] : [];
        }

        // The path is authenticated as JSON, with Go's escapes.
        string escaped = string.Concat(path.Select(one => one switch
        {
            '"' or '\\' => $"\\{one}",
            '<' or '>' or '&' or '\u2028' or '\u2029' => $"\\u{(int)one:x4}",
            _ => $"{one}",
        }));
        byte[] context = Encoding.UTF8.GetBytes($$"""{"{{Drive.System}}":"{{Drive.System}}/{{escaped}}"}""");
        byte[] key = new byte[KeyBytes];
        ReadOnlySpan<byte> all = wrapped;
        using var cipher = new AesGcm(HMACSHA256.HashData(master, all.Slice(KeyBytes + TagBytes, SaltBytes)), TagBytes);
        cipher.Decrypt(all[^NonceBytes..], all[..KeyBytes], all.Slice(KeyBytes, TagBytes), key, context);
        return key;
    }

    private sealed record Envelope(byte[]? KmsKey, string? Algorithm, byte[]? Nonce);

    private sealed record OlderKey(byte[]? Bytes, byte[]? Iv, byte[]? Nonce);
}
