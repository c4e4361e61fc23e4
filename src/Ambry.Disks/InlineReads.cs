#pragma warning disable RS0030 // The real disk: this reads the files of a FileDisk.
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// Runs the reads of one disk that may stay on their caller's thread, which all disks and Raft share; see ADR 0047.
/// A read stays if the kernel reports its range as cached. Where the kernel cannot report that, a bounded number of
/// reads are attempted while the disk's queue is empty. None stays while a read of the disk is stuck. Thread safe.
/// </summary>
internal sealed class InlineReads(DiskThreads readers, CacheStatus status)
{
    /// <summary>Even a cached page can start read-ahead. A busy hard disk answers several times within this.</summary>
    public static readonly TimeSpan StuckFrom = TimeSpan.FromMilliseconds(500);

    /// <summary>The most pool threads that a hung disk can hold in unverified reads.</summary>
    public static readonly int UnverifiedMax = Math.Max(1, Environment.ProcessorCount / 2);

    // Applies if the kernel lacks cache-only reads. Copying this much from the page cache takes about 30 microseconds,
    // as long as a switch to another thread.
    private const int BlockingBytesMax = 256 * 1024;

    // Beyond the end of every file of a store, so a read there never reaches the device.
    private const long TrialOffset = 1L << 40;

    private readonly CachedReads _cached = new();
    private volatile bool _wasTried;
    private int _unverified;

    /// <inheritdoc cref="FileDisk.ReadsMayBlock"/>
    public bool MayBlock => !_cached.IsOn;

    /// <inheritdoc cref="IDiskFile.TryReadCached"/>
    public bool TryReadCached(
        SafeFileHandle handle, string path, long offset, ArraySegment<byte> destination, out int count)
    {
        count = 0;
        bool? isCached = HasCachedReads(handle, path) ? IsCached(handle, offset, destination.Count) : false;
        if (isCached == false || (isCached is null && !TryEnterUnverified()))
        {
            return false;
        }

        try
        {
            count = _cached.Read(handle, path, offset, destination, out bool isWhole);
            return isWhole || offset + count >= RandomAccess.GetLength(handle);
        }
        finally
        {
            if (isCached is null)
            {
                Interlocked.Decrement(ref _unverified);
            }
        }
    }

    /// <summary>The fallback for file systems without cache-only reads: a small read that may block.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public bool TryReadBlocking(SafeFileHandle handle, string path, long offset, Span<byte> destination, out int count)
    {
        count = 0;
        if (!MayBlock || destination.Length > BlockingBytesMax || readers.IsStuckFor(StuckFrom)
            || !TryEnterUnverified())
        {
            return false;
        }

        try
        {
            while (count < destination.Length
                && RandomAccess.Read(handle, destination[count..], offset + count) is > 0 and int read)
            {
                count += read;
            }

            return true;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw DiskErrors.Translate(fault, path);
        }
        finally
        {
            Interlocked.Decrement(ref _unverified);
        }
    }

    /// <inheritdoc cref="IDiskFile.MayBeCached"/>
    /// <remarks>Without cachestat it samples two pages, and avoids the ends, which other records share.</remarks>
    public bool MayBeCached(SafeFileHandle handle, string path, long offset, int length) =>
        IsCached(handle, offset, length)
        ?? (TryReadCached(handle, path, offset + (length / 2), new byte[1], out _)
            && TryReadCached(handle, path, offset + (length / 8 * 7), new byte[1], out _));

    /// <summary>Finds out at the first read. A file system without them may also report nothing as cached.</summary>
    private bool HasCachedReads(SafeFileHandle handle, string path)
    {
        if (!_wasTried && _cached.IsOn)
        {
            _cached.Read(handle, path, TrialOffset, new byte[1], out _);
            _wasTried = true;
        }

        return _cached.IsOn;
    }

    /// <summary>Null when unknown. The part of a range beyond the file's end counts as cached.</summary>
    private bool? IsCached(SafeFileHandle handle, long offset, int length)
    {
        if (readers.IsStuckFor(StuckFrom))
        {
            return false;
        }

        bool? isCached = length == 0 ? true : status.Holds(handle, offset, length);
        return isCached == false && RandomAccess.GetLength(handle) - offset is var rest && rest < length
            ? rest <= 0 || status.Holds(handle, offset, rest) == true
            : isCached;
    }

    private bool TryEnterUnverified()
    {
        if (readers.HasBacklog)
        {
            return false;
        }

        if (Interlocked.Increment(ref _unverified) <= UnverifiedMax)
        {
            return true;
        }

        Interlocked.Decrement(ref _unverified);
        return false;
    }
}
