using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// Asks the kernel whether a range of a file is in the page cache, with cachestat(2), which never touches the device.
/// Disables itself permanently if a sandbox or the file system refuses. Thread safe.
/// </summary>
/// <param name="isWanted">False acts as on a kernel without the call.</param>
internal sealed class CacheStatus(bool isWanted)
{
    // The C library has no wrapper. The number is the same on both architectures.
    private const nint SystemCallNumber = 451;

    private volatile bool _isOn = isWanted
        && OperatingSystem.IsLinux()
        && RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.Arm64
        && Environment.OSVersion.Version >= new Version(6, 5);

    /// <summary>Whether all pages of a range are cached; null if the kernel does not answer that.</summary>
    /// <param name="length">More than zero, which would mean the rest of the file.</param>
    public bool? Holds(SafeFileHandle file, long offset, long length)
    {
        if (!_isOn)
        {
            return null;
        }

        if (SystemCall(SystemCallNumber, file, new ByteRange(offset, length), out Counts counts, 0) != 0)
        {
            _isOn = false;
            return null;
        }

        int pageBytes = Environment.SystemPageSize;
        return counts.Cached > ((offset + length - 1) / pageBytes) - (offset / pageBytes);
    }

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern nint SystemCall(
        nint number, SafeFileHandle file, in ByteRange range, out Counts counts, nint flags);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct ByteRange(long Offset, long Length);

    /// <summary>The first of the five page counts of struct cachestat.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 40)]
    private struct Counts
    {
        [FieldOffset(0)]
        public long Cached;
    }
}
