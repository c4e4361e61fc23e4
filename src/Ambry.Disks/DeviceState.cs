using System.Runtime.InteropServices;

namespace Ambry.Disks;

#pragma warning disable RS0030 // The list of block devices lies outside any disk.

/// <summary>
/// Describes the storage behind a folder from the kernel's memory, so a sleeping disk stays asleep. Only a change of
/// the text has a meaning. Stateless.
/// </summary>
internal static class DeviceState
{
    /// <summary>W_OK. The check also fails on a file system that is read-only or shut down.</summary>
    private const int MayWrite = 2;

    private static readonly string[] Attributes = ["size", "ro", "device/state"];

    public static string Read(string folder) => OperatingSystem.IsLinux() && LibC.DeviceOf(folder) is { } number
        ? $"{number} {Access(folder, MayWrite)} {Read($"{number >> 32}:{(uint)number}", "/sys")}"
        : "";

    /// <param name="id">MAJOR:MINOR.</param>
    /// <param name="system">The root of sysfs.</param>
    public static string Read(string id, string system)
    {
        try
        {
            // The number of a btrfs, ZFS or overlay mount names no device, so every physical disk counts.
            IEnumerable<string> disks = Directory.Exists($"{system}/dev/block/{id}")
                ? FolderDevice.DisksOf($"{system}/dev/block/{id}").Select(name => $"{system}/block/{name}")
                : Directory.GetDirectories($"{system}/block").Where(disk => Directory.Exists($"{disk}/device"));
            return string.Concat(
                from disk in disks.Order(StringComparer.Ordinal)
                from name in Attributes
                where File.Exists($"{disk}/{name}")
                select $"{disk}/{name}={File.ReadAllText($"{disk}/{name}")}");
        }
        catch (Exception hidden) when (hidden is IOException or UnauthorizedAccessException)
        {
            return hidden.Message;
        }
    }

    [DllImport("libc", EntryPoint = "access")]
    private static extern int Access([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int mode);
}
