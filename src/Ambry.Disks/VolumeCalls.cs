using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>The calls of 64-bit Linux that ask a file system about its space, its copies and its snapshots.</summary>
internal static class VolumeCalls
{
    // BTRFS_IOC_SPACE_INFO: two words, then three for each kind of block group, the first with its flags.
    private const nuint SpaceInfo = 0xC0109414;
    private const int SpacesMax = 32;
    private const ulong DataGroup = 1;

    // RAID1, DUP, RAID10, RAID5 and RAID6; RAID1C3; RAID1C4.
    private const ulong TwoCopies = 0x1F0;
    private const ulong ThreeCopies = 0x200;
    private const ulong FourCopies = 0x400;

    // FS_IOC_FIEMAP: four words, then seven for each extent, the third with its length and the sixth with its flags.
    private const nuint MapExtents = 0xC020660B;
    private const int ExtentsMax = 64;
    private const ulong SharedExtent = 0x2000;

    private const int CloseOnExec = 0x80000;

    public static int ThreadId => (int)Call(RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 186 : 178);

    /// <summary>statvfs(3), whose counts are in units of f_frsize. Returns the errno, or 0.</summary>
    public static int Measure(string path, out VolumeSpace space)
    {
        ulong[] status = new ulong[32];
        int error;
        do
        {
            error = VolumeStatus(path, status) == 0 ? 0 : Marshal.GetLastPInvokeError();
        }
        while (error == LibC.Interrupted);

        ulong unit = status[1] == 0 ? status[0] : status[1];
        space = new(BytesOf(status[2]), BytesOf(status[4]), BytesOf(status[2] - Math.Min(status[2], status[3])));
        return error;

        long BytesOf(ulong blocks) => long.CreateSaturating((UInt128)blocks * unit);
    }

    /// <summary>The most copies that btrfs has of any data; null when it does not answer.</summary>
    public static int? CountBtrfsCopies(string folder)
    {
        using SafeFileHandle handle = LibC.OpenToRead(folder);
        ulong[] words = new ulong[2 + (3 * SpacesMax)];
        words[0] = SpacesMax;
        if (handle.IsInvalid || Control(handle, SpaceInfo, words) != 0)
        {
            return null;
        }

        ulong all = Enumerable.Range(0, (int)Math.Min(words[1], SpacesMax)).Select(i => words[2 + (3 * i)])
            .Where(flags => (flags & DataGroup) != 0).Aggregate(0UL, (sum, flags) => sum | flags);
        return (all & FourCopies) != 0 ? 4 : (all & ThreeCopies) != 0 ? 3 : (all & TwoCopies) != 0 ? 2 : 1;
    }

    /// <summary>Whether most bytes of a file's first extents also belong to a snapshot or to another file.</summary>
    public static bool IsShared(string path)
    {
        using SafeFileHandle handle = LibC.OpenToRead(path);
        ulong[] words = new ulong[4 + (7 * ExtentsMax)];
        (words[1], words[3]) = (ulong.MaxValue, ExtentsMax);
        return !handle.IsInvalid && Control(handle, MapExtents, words) == 0
            && Enumerable.Range(0, (int)(words[2] >> 32)).Select(i => 4 + (7 * i))
                .Sum(at => (words[at + 5] & SharedExtent) != 0 ? (long)words[at + 2] : -(long)words[at + 2]) > 0;
    }

    /// <summary>Makes a descriptor refer to another file, atomically. Running calls finish on the former one.</summary>
    public static int Redirect(SafeFileHandle descriptor, SafeFileHandle to)
    {
        int error;
        do
        {
            error = Duplicate(to, descriptor, CloseOnExec) >= 0 ? 0 : Marshal.GetLastPInvokeError();
        }
        while (error == LibC.Interrupted);

        return error;
    }

    [DllImport("libc", EntryPoint = "statvfs", SetLastError = true)]
    private static extern int VolumeStatus([MarshalAs(UnmanagedType.LPUTF8Str)] string path, [Out] ulong[] status);

    [DllImport("libc", EntryPoint = "ioctl")]
    private static extern int Control(SafeFileHandle file, nuint request, [In, Out] ulong[] words);

    [DllImport("libc", EntryPoint = "dup3", SetLastError = true)]
    private static extern int Duplicate(SafeFileHandle source, SafeFileHandle target, int flags);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern nint Call(nint number);
}
