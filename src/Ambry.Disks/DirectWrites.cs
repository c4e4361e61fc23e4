#pragma warning disable RS0030 // The real disk: this runs on its threads and writes its files.
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// Writes large content past the page cache (O_DIRECT; ADR 0033). The partial blocks at both ends of a write go through
/// the cache, so offsets and lengths need no alignment. Like any write, it is durable only after a sync. Thread safe.
/// </summary>
internal sealed class DirectWrites
{
    /// <summary>A chunk of 4 MiB with its metadata takes one system call.</summary>
    public const int BufferBytes = (4096 + 128) * 1024;

    /// <summary>Below this size, one more trip to the device costs more than the page cache does.</summary>
    private const int LargePartBytes = 256 * 1024;

    /// <summary>A page has 4 to 64 KiB. No page may get bytes both directly and through the cache.</summary>
    private static readonly int BlockBytes = Environment.SystemPageSize;

    private volatile bool _isOff;

    /// <summary>Whether large parts make up most of a write.</summary>
    public bool Suits(IReadOnlyList<ReadOnlyMemory<byte>> parts)
    {
        long largeBytesAhead = 0;
        for (int i = 0; i < parts.Count; i++)
        {
            int length = parts[i].Length;
            largeBytesAhead += length >= LargePartBytes ? length : -length;
        }

        return largeBytesAhead > 0 && !_isOff;
    }

    /// <summary>Returns false if the caller has to write all parts through the page cache.</summary>
    /// <param name="handle">The file's ordinary descriptor.</param>
    /// <param name="buffer">Pinned memory of <see cref="BufferBytes"/>.</param>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public bool TryWrite(
        FileHandle file, SafeFileHandle handle, long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, byte[] buffer)
    {
        // An extra descriptor for each write costs microseconds, and keeps the count of open files as it is.
        int error = LibC.OpenDirect(file.Path, out SafeFileHandle direct);
        using (direct)
        {
            if (error == LibC.InvalidArgument)
            {
                _isOff = true;
            }

            if (error != 0 || !file.IsSameFile(direct))
            {
                return false;
            }

            try
            {
                Write(handle, direct, offset, new PartReader(parts), Align(buffer));
                return true;
            }
            catch (IOException unaligned) when (unaligned.HResult == LibC.InvalidArgument)
            {
                // The device's sectors are larger than a page.
                _isOff = true;
                return false;
            }
            catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
            {
                throw DiskErrors.Translate(fault, file.Path);
            }
        }
    }

    /// <summary>Writes in ascending order, so that a killed process leaves a prefix.</summary>
    private static void Write(
        SafeFileHandle cached, SafeFileHandle direct, long offset, PartReader source, Span<byte> buffer)
    {
        for (long end = offset + source.LengthBytes; offset < end;)
        {
            int intoBlock = (int)(offset % BlockBytes);
            bool isPartial = intoBlock > 0 || end - offset < BlockBytes;
            Span<byte> piece = isPartial
                ? buffer[..(int)Math.Min(BlockBytes - intoBlock, end - offset)]
                : buffer[..(int)(Math.Min(buffer.Length, end - offset) / BlockBytes * BlockBytes)];
            source.Fill(piece);
            RandomAccess.Write(isPartial ? cached : direct, piece, offset);
            offset += piece.Length;
        }
    }

    private static Span<byte> Align(byte[] pinned) =>
        pinned.AsSpan((int)(-Marshal.UnsafeAddrOfPinnedArrayElement(pinned, 0) & (BlockBytes - 1)));

    /// <summary>Reads the parts as one sequence of bytes.</summary>
    private sealed class PartReader(IReadOnlyList<ReadOnlyMemory<byte>> parts)
    {
        private ReadOnlyMemory<byte> _rest;
        private int _next;

        public long LengthBytes { get; } = parts.Sum(part => (long)part.Length);

        public void Fill(Span<byte> target)
        {
            while (!target.IsEmpty)
            {
                _rest = _rest.IsEmpty ? parts[_next++] : _rest;
                int count = Math.Min(_rest.Length, target.Length);
                _rest.Span[..count].CopyTo(target);
                _rest = _rest[count..];
                target = target[count..];
            }
        }
    }
}
