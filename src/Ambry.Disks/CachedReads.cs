using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// Reads from the page cache only. Disables itself permanently if the kernel or file system does not support that. From
/// Linux 6.12 such a read can start read-ahead, which blocks while the device's queue is full; only
/// <see cref="InlineReads"/> may therefore call it. Thread safe.
/// </summary>
internal sealed class CachedReads
{
    // The flags and iovec layout of preadv2 are those of 64-bit Linux.
    private volatile bool _isOff = !OperatingSystem.IsLinux() || !Environment.Is64BitProcess;

    public bool IsOn => !_isOff;

    /// <summary>
    /// Returns the number of cached bytes read from <paramref name="offset"/>. Sets <paramref name="isWhole"/> if the
    /// destination is full; otherwise the file ended or the rest must be read from the device.
    /// </summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public int Read(SafeFileHandle handle, string path, long offset, ArraySegment<byte> destination, out bool isWhole)
    {
        // Pinned by hand: the system call takes addresses, and this project has no unsafe code.
        GCHandle pin = GCHandle.Alloc(destination.Array, GCHandleType.Pinned);
        try
        {
            nint address = Marshal.UnsafeAddrOfPinnedArrayElement(destination.Array!, destination.Offset);
            return Read(handle, path, offset, address, destination.Count, out isWhole);
        }
        finally
        {
            pin.Free();
        }
    }

    private int Read(SafeFileHandle handle, string path, long offset, nint address, int length, out bool isWhole)
    {
        int count = 0;
        while (count < length)
        {
            int error = Try(handle, offset + count, address + count, length - count, out int read);
            switch (error)
            {
                case 0 when read > 0:
                    // A short read marks the end of the file or of the cached range.
                    count += read;
                    break;

                // Zero bytes means end of file, but on Linux 5.9 and 5.10 also a page marked by read-ahead.
                case 0 or LibC.WouldBlock:
                    isWhole = false;
                    return count;
                case LibC.NotImplemented or LibC.NotSupported or LibC.InvalidArgument:
                    _isOff = true;
                    isWhole = false;
                    return count;
                default:
                    throw DiskErrors.Create(error, "read", path);
            }
        }

        isWhole = true;
        return count;
    }

    private static int Try(SafeFileHandle handle, long offset, nint address, int length, out int read)
    {
        try
        {
            return LibC.ReadCached(handle, offset, address, length, out read);
        }
        catch (EntryPointNotFoundException)
        {
            // The C library predates this call.
            read = 0;
            return LibC.NotImplemented;
        }
    }
}
