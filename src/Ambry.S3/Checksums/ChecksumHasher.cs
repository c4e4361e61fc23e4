using System.Buffers.Binary;
using System.IO.Hashing;
using System.Security.Cryptography;

namespace Ambry.S3.Checksums;

/// <summary>Computes one checksum incrementally. Not thread safe; allocates nothing per block.</summary>
public sealed class ChecksumHasher : IDisposable
{
    private readonly NonCryptographicHashAlgorithm? _plain;
    private readonly IncrementalHash? _hash;

    public ChecksumHasher(ChecksumAlgorithm algorithm)
    {
        Algorithm = algorithm;
        _plain = algorithm switch
        {
            ChecksumAlgorithm.Crc32 => new Crc32(),
            ChecksumAlgorithm.Crc32C => new Crc32(Crc32ParameterSet.Crc32C),
            ChecksumAlgorithm.Crc64Nvme => new Crc64(Crc64ParameterSet.Nvme),
            ChecksumAlgorithm.XxHash64 => new XxHash64(),
            ChecksumAlgorithm.XxHash3 => new XxHash3(),
            ChecksumAlgorithm.XxHash128 => new XxHash128(),
            _ => null,
        };
        _hash = _plain is null ? IncrementalHash.CreateHash(NameOf(algorithm)) : null;
    }

    public ChecksumAlgorithm Algorithm { get; }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (_plain is not null)
        {
            _plain.Append(bytes);
        }
        else
        {
            _hash!.AppendData(bytes);
        }
    }

    /// <summary>
    /// Writes the digest so far, most significant byte first, and returns its size; more bytes may follow.
    /// </summary>
    public int GetCurrent(Span<byte> digest)
    {
        switch (_plain)
        {
            case null:
                return _hash!.GetCurrentHash(digest);

            // By default these write the least significant byte first.
            case Crc32 crc:
                BinaryPrimitives.WriteUInt32BigEndian(digest, crc.GetCurrentHashAsUInt32());
                return sizeof(uint);
            case Crc64 crc:
                BinaryPrimitives.WriteUInt64BigEndian(digest, crc.GetCurrentHashAsUInt64());
                return sizeof(ulong);
            default:
                return _plain.GetCurrentHash(digest);
        }
    }

    /// <summary>Like <see cref="GetCurrent"/>, then resets the state.</summary>
    public int GetCurrentAndReset(Span<byte> digest)
    {
        if (_hash is not null)
        {
            return _hash.GetHashAndReset(digest);
        }

        var size = GetCurrent(digest);
        _plain!.Reset();
        return size;
    }

    /// <summary>The digest so far as S3 writes it.</summary>
    public ChecksumValue GetCurrentValue()
    {
        Span<byte> digest = stackalloc byte[ChecksumAlgorithms.DigestSizeMaxBytes];
        var size = GetCurrent(digest);
        return new ChecksumValue(Algorithm, Convert.ToBase64String(digest[..size]));
    }

    public void Dispose() => _hash?.Dispose();

    private static HashAlgorithmName NameOf(ChecksumAlgorithm algorithm) => algorithm switch
    {
        ChecksumAlgorithm.Sha1 => HashAlgorithmName.SHA1,
        ChecksumAlgorithm.Sha256 => HashAlgorithmName.SHA256,
        ChecksumAlgorithm.Sha512 => HashAlgorithmName.SHA512,
        ChecksumAlgorithm.Md5 => HashAlgorithmName.MD5,
        _ => throw new ArgumentOutOfRangeException(nameof(algorithm)),
    };
}
