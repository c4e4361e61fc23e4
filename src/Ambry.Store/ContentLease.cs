using Ambry.Log;
using Ambry.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Store;

/// <summary>
/// Blob content that can be sent directly from its file. It stays readable until disposal, even if compaction deletes
/// the segment. Properties, user metadata and checksums are verified, but the content is not: the receiver must check
/// it against <see cref="BlockChecksums"/> before use. Content erased by a concurrent hard delete fails that check. Not
/// thread safe.
/// </summary>
/// <remarks>The lease covers the whole 64 KiB blocks around the requested range, as the checksums do.</remarks>
public sealed class ContentLease : IDisposable
{
    private readonly LogHold? _hold;

    internal ContentLease(PeerError error)
    {
        Error = error;
    }

    internal ContentLease(BlobProperties properties, ReadOnlyMemory<byte> userMetadata, LogHold hold)
    {
        Properties = properties;
        UserMetadata = userMetadata;
        _hold = hold;
    }

    public PeerError Error { get; }

    /// <summary>Null when <see cref="Error"/> is set.</summary>
    public BlobProperties? Properties { get; }

    public ReadOnlyMemory<byte> UserMetadata { get; }

    /// <summary>
    /// The file, for positional access only; null on a simulated disk, where the caller must read the blob instead. Do
    /// not close it or dispose a file stream that wraps it. A page cache miss blocks the sending thread.
    /// </summary>
    public SafeFileHandle? Handle => _hold?.Handle;

    /// <summary>Where in the file the leased bytes start.</summary>
    public long FileOffset { get; internal init; }

    /// <summary>Leased bytes; 0 when the range is empty.</summary>
    public int Length { get; internal init; }

    /// <summary>False if sending from <see cref="Handle"/> would certainly wait for the device.</summary>
    public bool MayBeCached { get; internal init; }

    /// <summary>Leased bytes before the requested range.</summary>
    public int RangeOffset { get; internal init; }

    /// <summary>Bytes of the requested range, clipped to the content.</summary>
    public int RangeLength { get; internal init; }

    /// <summary>
    /// CRC-32C of each leased block of 64 KiB, the last one possibly short, 4 bytes each, little-endian.
    /// </summary>
    public ReadOnlyMemory<byte> BlockChecksums { get; internal init; }

    /// <summary>Whether received bytes are the leased ones.</summary>
    public bool Verify(ReadOnlySpan<byte> received) =>
        received.Length == Length && Records.BlockChecksums.Verify(BlockChecksums.Span, 0, received);

    /// <summary>Releases the segment.</summary>
    public void Dispose() => _hold?.Dispose();
}
