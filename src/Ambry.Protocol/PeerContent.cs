using Microsoft.Win32.SafeHandles;

namespace Ambry.Protocol;

/// <summary>
/// A lease on a blob's content in a file, valid until disposed. Properties, user metadata and checksums are verified,
/// but the content is not: the receiver must check it against <see cref="BlockChecksums"/> before use. The lease covers
/// the whole blocks around the requested range, because checksums are per block. Not thread safe.
/// </summary>
/// <param name="lease">Disposed with this.</param>
public sealed class PeerContent(IDisposable lease) : IDisposable
{
    /// <summary>Bytes of content that one checksum covers.</summary>
    public const int BlockSizeBytes = 64 * 1024;

    public required BlobProperties Properties { get; init; }

    public required ReadOnlyMemory<byte> UserMetadata { get; init; }

    /// <summary>Use only with explicit offsets. The caller must not close it.</summary>
    public required SafeFileHandle File { get; init; }

    /// <summary>Where in the file the leased bytes start.</summary>
    public required long FileOffset { get; init; }

    /// <summary>Leased bytes; 0 when the range is empty.</summary>
    public required int Length { get; init; }

    /// <summary>Leased bytes before the requested range.</summary>
    public required int RangeOffset { get; init; }

    /// <summary>Bytes of the requested range, clipped to the content.</summary>
    public required int RangeLength { get; init; }

    /// <summary>CRC-32C of each leased block, the last one possibly short, 4 bytes each, little-endian.</summary>
    public required ReadOnlyMemory<byte> BlockChecksums { get; init; }

    /// <summary>Releases the lease on the file.</summary>
    public void Dispose() => lease.Dispose();
}
