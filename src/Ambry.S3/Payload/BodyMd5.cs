using Ambry.S3.Checksums;

namespace Ambry.S3.Payload;

/// <summary>The MD5 of a body. Beside other large bodies, it is computed in shared lanes. Not thread safe.</summary>
internal sealed class BodyMd5 : IDisposable
{
    /// <summary>Up to this length, setting up the system's MD5 costs more than its faster rounds save.</summary>
    public const int ShortBytesMax = 8 * 1024;

    private readonly ChecksumHasher? _system;
    private readonly LaneMd5? _own;
    private Md5Lanes? _entered;

    /// <param name="lengthBytes">The declared length; null for none.</param>
    public BodyMd5(Md5Lanes lanes, long? lengthBytes)
    {
        _entered = lengthBytes >= Md5Lanes.PieceBytesMin ? lanes : null;
        _own = lengthBytes <= ShortBytesMax || _entered?.Enter() == true ? new LaneMd5(lanes) : null;
        _system = _own is null ? new ChecksumHasher(ChecksumAlgorithm.Md5) : null;
    }

    /// <summary>The bytes must stay unchanged until this completes.</summary>
    public ValueTask AppendAsync(ReadOnlyMemory<byte> bytes)
    {
        _system?.Append(bytes.Span);
        return _own?.AppendAsync(bytes) ?? default;
    }

    /// <summary>Call once.</summary>
    public void Finish(Span<byte> digest)
    {
        _system?.GetCurrent(digest);
        _own?.Finish(digest);
    }

    public void Dispose()
    {
        _entered?.Leave();
        _entered = null;
        _system?.Dispose();
    }
}
