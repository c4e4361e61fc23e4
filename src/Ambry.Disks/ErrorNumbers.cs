namespace Ambry.Disks;

/// <summary>
/// One operating system's numbers for the faults of a disk, as .NET puts them into an exception's HResult: the errno on
/// Unix, and the Win32 error as an HRESULT on Windows. Immutable.
/// </summary>
/// <param name="Held">Another process has locked the file.</param>
/// <param name="Exhausted">The process or the system has no more open files or memory.</param>
internal sealed record ErrorNumbers(int[] Full, int[] ReadOnly, int[] Device, int[] Held, int[] Exhausted)
{
    // These are the same on every Unix.
    public const int AccessDenied = 13;

    private const int NoPermission = 1;
    private const int IoError = 5;
    private const int NoSuchDeviceAddress = 6;
    private const int NoSuchDevice = 19;
    private const int ReadOnlyFileSystem = 30;

    public static ErrorNumbers Linux { get; } = new(
        Full: [LibC.NoSpace, LibC.QuotaExceeded],

        // A read-only remount returns EROFS. Some file systems, and a mount whose owner changed, return EACCES.
        ReadOnly: [ReadOnlyFileSystem, AccessDenied, NoPermission],

        // ESTALE, EUCLEAN and ENOMEDIUM: a lost network or unplugged device, corrupt metadata, and a removed medium.
        Device: [IoError, NoSuchDeviceAddress, NoSuchDevice, 116, 117, 123],
        Held: [LibC.WouldBlock],

        // ENOMEM, ENFILE and EMFILE.
        Exhausted: [12, 23, 24]);

    /// <summary>EDQUOT is 69, ESTALE 70, EPWROFF 82, EDEVERR 83, and EWOULDBLOCK 35.</summary>
    public static ErrorNumbers MacOS { get; } = Linux with
    {
        Full = [LibC.NoSpace, 69],
        Device = [IoError, NoSuchDeviceAddress, NoSuchDevice, 70, 82, 83],
        Held = [35],
    };

    public static ErrorNumbers Windows { get; } = new(
        // ERROR_HANDLE_DISK_FULL, DISK_FULL and DISK_QUOTA_EXCEEDED.
        Full: Win32(39, 112, 1295),

        // ERROR_ACCESS_DENIED and WRITE_PROTECT.
        ReadOnly: Win32(5, 19),

        // ERROR_NOT_READY, CRC, SECTOR_NOT_FOUND, WRITE_FAULT, READ_FAULT, DEV_NOT_EXIST, IO_DEVICE,
        // DEVICE_NOT_CONNECTED, FILE_CORRUPT and DISK_CORRUPT.
        Device: Win32(21, 23, 27, 29, 30, 55, 1117, 1167, 1392, 1393),

        // ERROR_SHARING_VIOLATION and LOCK_VIOLATION.
        Held: Win32(32, 33),

        // ERROR_TOO_MANY_OPEN_FILES, NOT_ENOUGH_MEMORY and NO_SYSTEM_RESOURCES.
        Exhausted: Win32(4, 8, 1450));

    public static ErrorNumbers OfSystem { get; } =
        OperatingSystem.IsWindows() ? Windows : OperatingSystem.IsMacOS() ? MacOS : Linux;

    public DiskFault Classify(int error) =>
        Full.Contains(error) ? DiskFault.Full
        : ReadOnly.Contains(error) ? DiskFault.ReadOnly
        : Device.Contains(error) ? DiskFault.Device
        : DiskFault.None;

    private static int[] Win32(params int[] errors) =>
        Array.ConvertAll(errors, error => unchecked((int)0x80070000) | error);
}
