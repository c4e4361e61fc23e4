using System.Buffers.Binary;
using System.Security.Cryptography;
using Ambry.S3.Auth;
using Konscious.Security.Cryptography;

namespace Ambry.S3.Minio;

/// <summary>
/// The bodies that MinIO's admin API encrypts with the caller's secret key: a salt, an algorithm, a nonce, and
/// authenticated chunks of 16 KiB. Pure, except for the random salt and nonce.
/// </summary>
public static class MinioPayload
{
    public const int Argon2Bytes = 64 * 1024 * 1024;

    private const int KeyBytes = 32;
    private const int SaltBytes = 32;
    private const int NonceBytes = 8;
    private const int HeaderBytes = SaltBytes + 1 + NonceBytes;
    private const int ChunkBytes = 16 * 1024;
    private const int TagBytes = 16;
    private const int Pbkdf2Rounds = 8192;
    private const byte LastChunk = 0x80;

    private enum Algorithm : byte
    {
        Argon2AesGcm,
        Argon2ChaCha20,
        Pbkdf2AesGcm,
    }

    /// <summary>Uses PBKDF2, which needs no memory. Of MinIO's own programs, only those in Go read it.</summary>
    public static byte[] Seal(S3Credential credential, ReadOnlySpan<byte> plain)
    {
        byte[] header = CreateHeader(Algorithm.Pbkdf2AesGcm);
        return Seal(header, DeriveWithPbkdf2(credential, header), plain);
    }

    /// <summary>Takes 64 MiB.</summary>
    public static async Task<byte[]> SealWithArgon2Async(S3Credential credential, byte[] plain)
    {
        byte[] header = CreateHeader(Algorithm.Argon2AesGcm);
        return Seal(header, await DeriveWithArgon2Async(credential, header), plain);
    }

    private static byte[] CreateHeader(Algorithm algorithm) =>
        [.. RandomNumberGenerator.GetBytes(SaltBytes), (byte)algorithm, .. RandomNumberGenerator.GetBytes(NonceBytes)];

    private static byte[] Seal(byte[] header, byte[] key, ReadOnlySpan<byte> plain)
    {
        int chunks = Math.Max(1, (plain.Length + ChunkBytes - 1) / ChunkBytes);
        byte[] box = new byte[HeaderBytes + plain.Length + (chunks * TagBytes)];
        header.CopyTo(box, 0);
        using var cipher = new Cipher(header, key);
        for (int i = 0; i < chunks; i++)
        {
            ReadOnlySpan<byte> chunk = plain[(i * ChunkBytes)..Math.Min(plain.Length, (i + 1) * ChunkBytes)];
            Span<byte> target = box.AsSpan(HeaderBytes + (i * (ChunkBytes + TagBytes)), chunk.Length + TagBytes);
            cipher.Encrypt(i + 1, isLast: i == chunks - 1, chunk, target);
        }

        return box;
    }

    public static bool NeedsArgon2(byte[] box) =>
        box.Length > SaltBytes && (Algorithm)box[SaltBytes] != Algorithm.Pbkdf2AesGcm;

    /// <summary>Null if the body is damaged, cut short or sealed with another secret. May take 64 MiB.</summary>
    public static async Task<byte[]?> TryOpenAsync(S3Credential credential, byte[] box)
    {
        if (box.Length < HeaderBytes + TagBytes || !Enum.IsDefined((Algorithm)box[SaltBytes]))
        {
            return null;
        }

        byte[] key = (Algorithm)box[SaltBytes] == Algorithm.Pbkdf2AesGcm
            ? DeriveWithPbkdf2(credential, box)
            : await DeriveWithArgon2Async(credential, box);
        return TryOpen(box, key, box.AsSpan(HeaderBytes));
    }

    /// <summary>
    /// Opens the answer of the call inspect-data: the version 1, the key itself, and AES chunks with a nonce of zeros.
    /// </summary>
    public static byte[]? TryOpenInspection(ReadOnlySpan<byte> answer) => answer.Length > HeaderBytes && answer[0] == 1
        ? TryOpen(new byte[HeaderBytes], answer.Slice(1, KeyBytes).ToArray(), answer[(1 + KeyBytes)..])
        : null;

    /// <summary>Opens the chunks of a file that MinIO has encrypted with a data key of its KMS.</summary>
    public static byte[]? TryOpenFile(byte[] key, byte[] nonce, bool isAes, ReadOnlySpan<byte> chunks)
    {
        byte algorithm = (byte)(isAes ? Algorithm.Argon2AesGcm : Algorithm.Argon2ChaCha20);
        return nonce.Length == NonceBytes && !chunks.IsEmpty
            ? TryOpen([.. new byte[SaltBytes], algorithm, .. nonce], key, chunks)
            : null;
    }

    private static byte[]? TryOpen(byte[] header, byte[] key, ReadOnlySpan<byte> chunks)
    {
        using var cipher = new Cipher(header, key);
        var plain = new List<byte>(chunks.Length);
        for (int number = 1; !chunks.IsEmpty; number++)
        {
            int length = Math.Min(chunks.Length, ChunkBytes + TagBytes);
            if (cipher.TryDecrypt(number, isLast: length == chunks.Length, chunks[..length]) is not { } opened)
            {
                return null;
            }

            plain.AddRange(opened);
            chunks = chunks[length..];
        }

        return [.. plain];
    }

    private static async Task<byte[]> DeriveWithArgon2Async(S3Credential credential, byte[] box)
    {
        using var argon2 = new Argon2id(credential.Secret.ToArray())
        {
            Salt = box[..SaltBytes],
            Iterations = 1,
            MemorySize = Argon2Bytes / 1024,
            DegreeOfParallelism = 4,
        };
        return await argon2.GetBytesAsync(KeyBytes);
    }

    private static byte[] DeriveWithPbkdf2(S3Credential credential, byte[] box) => Rfc2898DeriveBytes.Pbkdf2(
        credential.Secret, box.AsSpan(0, SaltBytes), Pbkdf2Rounds, HashAlgorithmName.SHA256, KeyBytes);

    /// <summary>
    /// A chunk's nonce ends in its number. Its associated data is a flag for the last chunk, followed by the tag of an
    /// empty chunk 0. Not thread safe.
    /// </summary>
    private sealed class Cipher : IDisposable
    {
        private readonly AesGcm? _aes;
        private readonly ChaCha20Poly1305? _chaCha;
        private readonly byte[] _nonce = new byte[NonceBytes + sizeof(int)];
        private readonly byte[] _associated = new byte[1 + TagBytes];

        public Cipher(byte[] box, byte[] key)
        {
            _chaCha = (Algorithm)box[SaltBytes] == Algorithm.Argon2ChaCha20 ? new ChaCha20Poly1305(key) : null;
            _aes = _chaCha is null ? new AesGcm(key, TagBytes) : null;
            box.AsSpan(SaltBytes + 1, NonceBytes).CopyTo(_nonce);
            _aes?.Encrypt(_nonce, [], [], _associated.AsSpan(1));
            _chaCha?.Encrypt(_nonce, [], [], _associated.AsSpan(1));
        }

        public void Encrypt(int number, bool isLast, ReadOnlySpan<byte> plain, Span<byte> target)
        {
            MoveTo(number, isLast);
            _aes!.Encrypt(_nonce, plain, target[..^TagBytes], target[^TagBytes..], _associated);
        }

        public byte[]? TryDecrypt(int number, bool isLast, ReadOnlySpan<byte> chunk)
        {
            if (chunk.Length < TagBytes)
            {
                return null;
            }

            MoveTo(number, isLast);
            byte[] plain = new byte[chunk.Length - TagBytes];
            try
            {
                _aes?.Decrypt(_nonce, chunk[..^TagBytes], chunk[^TagBytes..], plain, _associated);
                _chaCha?.Decrypt(_nonce, chunk[..^TagBytes], chunk[^TagBytes..], plain, _associated);
                return plain;
            }
            catch (AuthenticationTagMismatchException)
            {
                return null;
            }
        }

        public void Dispose()
        {
            _aes?.Dispose();
            _chaCha?.Dispose();
        }

        private void MoveTo(int number, bool isLast)
        {
            BinaryPrimitives.WriteInt32LittleEndian(_nonce.AsSpan(NonceBytes), number);
            _associated[0] = isLast ? LastChunk : default;
        }
    }
}
