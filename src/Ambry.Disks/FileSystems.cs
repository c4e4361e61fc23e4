namespace Ambry.Disks;

/// <summary>Finds out where an existing folder lies. Both answers are false when the system gives none.</summary>
public static class FileSystems
{
    public static bool IsMountPoint(string folder) => OperatingSystem.IsLinux() && LibC.IsMountRoot(folder);

    public static bool IsOnRoot(string folder) =>
        OperatingSystem.IsLinux() && LibC.DeviceOf(folder) is { } device && device == LibC.DeviceOf("/");
}
