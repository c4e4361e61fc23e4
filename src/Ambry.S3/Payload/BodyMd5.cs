using Ambry.S3.Checksums;

namespace Ambry.S3.Payload;

/// <summary>The MD5 of a body. Beside other large bodies, it is computed in shared lanes. Not thread safe.</summary>
internal sealed class BodyMd5 : IDisposable
{
    private readonly ChecksumHasher? _alone;
    private readonly LaneMd5? _inLanes;
    private Md5Lanes? _entered;

    /// <param name="lengthBytes">The declared length; null for none.</param>
    public BodyMd5(Md5Lanes lanes, long? lengthBytes)
    {
        _entered = lengthBytes >= Md5Lanes.PieceBytesMin ? lanes : null;
        _inLanes = _entered?.Enter() == true ? new LaneMd5(lanes) : null;
        _alone = _inLanes is null ? new ChecksumHasher(ChecksumAlgorithm.Md5) : null;
    }

    /// <summary>The bytes must stay unchanged until this completes.</summary>
    public ValueTask AppendAsync(ReadOnlyMemory<byte> bytes)
    {
        _alone?.Append(bytes.Span);
        return _inLanes?.AppendAsync(bytes) ?? default;
    }

    /// <summary>Call once.</summary>
    public void Finish(Span<byte> digest)
    {
        _alone?.GetCurrent(digest);
        _inLanes?.Finish(digest);
    }

    public void Dispose()
    {
        _entered?.Leave();
        _entered = null;
        _alone?.Dispose();
    }
}
