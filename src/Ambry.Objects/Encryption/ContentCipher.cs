using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.Objects.Encryption;

/// <summary>
/// AES-256-GCM over the frames of one put, part or append. Each of those has its own key, derived from the object's
/// data key and a salt, so the nonce can be the frame's position. Layout: docs/formats.md, "Encrypted content". Not
/// thread safe.
/// </summary>
internal sealed class ContentCipher : IDisposable
{
    /// <summary>The most that a range reads beyond each of its ends; the tags add 0.02%.</summary>
    public const int FrameBytes = 64 * 1024;

    public const int TagBytes = 16;

    private readonly AesGcm _aes;
    private readonly byte[] _nonce = new byte[12];

    /// <param name="salt">Null for the one put that the data key was generated for.</param>
    public ContentCipher(byte[] dataKey, string? salt)
    {
        Span<byte> key = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(dataKey, Encoding.ASCII.GetBytes("content:" + salt), key);
        _aes = new AesGcm(key, TagBytes);
        CryptographicOperations.ZeroMemory(key);
    }

    /// <summary>Empty content has one empty frame.</summary>
    public static long FramesOf(long plainBytes) => Math.Max(1, (plainBytes + FrameBytes - 1) / FrameBytes);

    public static long StoredBytesOf(long plainBytes) => plainBytes + (FramesOf(plainBytes) * TagBytes);

    public static long PlainBytesOf(long storedBytes) =>
        Math.Max(0, storedBytes - ((storedBytes + FrameBytes + TagBytes - 1) / (FrameBytes + TagBytes) * TagBytes));

    public void Encrypt(long frame, bool isLast, ReadOnlySpan<byte> plain, Span<byte> cipher, Span<byte> tag) =>
        _aes.Encrypt(NonceOf(frame, isLast), plain, cipher, tag);

    /// <exception cref="InvalidDataException">The frame was changed, or belongs elsewhere.</exception>
    public void Decrypt(long frame, bool isLast, ReadOnlySpan<byte> cipher, ReadOnlySpan<byte> tag, Span<byte> plain)
    {
        try
        {
            _aes.Decrypt(NonceOf(frame, isLast), cipher, tag, plain);
        }
        catch (AuthenticationTagMismatchException fault)
        {
            throw new InvalidDataException($"Frame {frame} of encrypted content fails authentication.", fault);
        }
    }

    public void Dispose() => _aes.Dispose();

    private byte[] NonceOf(long frame, bool isLast)
    {
        BinaryPrimitives.WriteInt64LittleEndian(_nonce, frame);
        _nonce[8] = isLast ? (byte)1 : (byte)0;
        return _nonce;
    }
}
