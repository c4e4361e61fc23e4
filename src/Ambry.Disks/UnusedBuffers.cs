using System.Runtime.InteropServices;

namespace Ambry.Disks;

/// <summary>
/// Returns the pages of a large buffer to Linux before it becomes garbage. The collector keeps such pages resident for
/// later allocations, unless a blocking collection forces them out. Stateless.
/// </summary>
public static class UnusedBuffers
{
    /// <summary>MADV_DONTNEED: the pages stay mapped, and their next use finds zeros.</summary>
    private const int NotNeeded = 4;

    /// <summary>Destroys the content, so no read or write of it may be in flight.</summary>
    public static void Discard(byte[] buffer)
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        using var pinned = new PinnedGCHandle<byte[]>(buffer);

        // The pages at both ends also hold other objects.
        nint start = Marshal.UnsafeAddrOfPinnedArrayElement(buffer, 0);
        nint page = Environment.SystemPageSize;
        (nint first, nint end) = ((start + page - 1) & -page, (start + buffer.Length) & -page);
        if (first < end)
        {
            // Locked memory refuses the advice, and then only stays resident.
            _ = Advise(first, (nuint)(end - first), NotNeeded);
        }
    }

    [DllImport("libc", EntryPoint = "madvise")]
    private static extern int Advise(nint address, nuint length, int advice);
}
