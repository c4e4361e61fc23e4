using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// One open file. Reads and writes are positional and may run concurrently; the caller serializes writes to the same
/// range. A device fault is an <see cref="IOException"/>. After a failed sync no part of the file may be assumed
/// durable.
/// </summary>
public interface IDiskFile : IDisposable
{
    /// <summary>The <see cref="InPlaceBytesMin"/> of a disk on which every file is copy-on-write.</summary>
    const int NeverInPlace = int.MaxValue;

    /// <summary>The length up to the last byte ever written. It does not reliably mark the end of the data.</summary>
    long LengthBytes { get; }

    /// <summary>
    /// Returns the OS handle for zero-copy transfers, or null if there is none. This object owns the handle and keeps
    /// it open until every hold is released.
    /// </summary>
    SafeFileHandle? HoldHandle();

    void LetHandleGo();

    /// <summary>
    /// Reads cached bytes only. Returns false if the read is incomplete: the caller must read the rest, after
    /// <paramref name="count"/> bytes, with <see cref="ReadAsync"/>.
    /// </summary>
    bool TryReadCached(long offset, Memory<byte> destination, out int count);

    /// <summary>Whether a range is probably cached, so that a zero-copy transfer would not block.</summary>
    bool MayBeCached(long offset, int length);

    /// <summary>Evicts synced data from the cache where possible, so that later reads reach the device.</summary>
    void DropCached();

    /// <summary>
    /// Fills as much of <paramref name="destination"/> as the file has; returns the bytes read, 0 at the end.
    /// </summary>
    ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken token);

    /// <summary>
    /// Writes all parts back to back at <paramref name="offset"/>. Durable after <see cref="SyncAsync"/>.
    /// </summary>
    ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken token);

    /// <summary>fdatasync: makes all completed writes durable, and the length needed to read them.</summary>
    ValueTask SyncAsync(CancellationToken token);

    /// <summary>
    /// A write and a sync for a log's tail, in one trip to the disk. No other write to the file may run
    /// meanwhile, because the whole pages at both ends may be written.
    /// </summary>
    ValueTask AppendAndSyncAsync(
        long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, AppendBounds bounds, CancellationToken token);

    /// <summary>Whether existing bytes can be overwritten on a full disk. False with copy-on-write.</summary>
    bool OverwritesInPlace { get; }

    /// <summary>
    /// The length from which <see cref="OverwritesInPlace"/> holds. btrfs keeps a shorter file inside its metadata,
    /// even a preallocated one, and needs free space for the next write to it.
    /// </summary>
    int InPlaceBytesMin { get; }

    /// <summary>
    /// Reserves space without changing the length, if the file system supports that. Also unshares blocks that the file
    /// shares with a copy.
    /// </summary>
    void Preallocate(long bytes);

    /// <summary>Truncates the file to a length.</summary>
    void Truncate(long bytes);
}

/// <summary>The file offsets that follow an append.</summary>
/// <param name="NextOffset">Where the next append begins: within the parts, or at their end.</param>
/// <param name="UnusedTo">From the end of the parts up to here, the file may be filled with zeros.</param>
public readonly record struct AppendBounds(long NextOffset, long UnusedTo);
