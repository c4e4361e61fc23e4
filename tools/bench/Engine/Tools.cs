using System.Diagnostics;

namespace Ambry.Bench.Engine;

/// <summary>Operating system utilities for measurements.</summary>
internal static class Tools
{
    public static bool IsInstalled(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator).Any(folder => File.Exists(Path.Combine(folder, program)));

    /// <summary>Writes back the dirty pages of all disks.</summary>
    public static async Task SyncAsync(CancellationToken token)
    {
        using var process = Process.Start("sync");
        await process.WaitForExitAsync(token);
    }

    /// <summary>Empties the page cache; false without permission.</summary>
    public static async Task<bool> TryDropCachesAsync(CancellationToken token)
    {
        await SyncAsync(token);
        try
        {
            await File.WriteAllTextAsync("/proc/sys/vm/drop_caches", "3", token);
            return true;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
