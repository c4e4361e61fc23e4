using System.Diagnostics;

namespace Ambry.Bench.S3;

/// <summary>The disk's baseline for large writes: dd writes zeros and syncs once.</summary>
internal static class DiskCopies
{
    public const int Mebibytes = 64;

    /// <summary>The number of files of <see cref="Mebibytes"/> per second.</summary>
    public static Task<double> CountAsync(TimeSpan length, Func<int, string> nameOf, CancellationToken token) =>
        CountAsync(length, nameOf, ["bs=1M", $"count={Mebibytes}"], token);

    /// <summary>The same past the page cache, which shows the device's limit; 0 if the file system refuses.</summary>
    public static Task<double> CountDirectAsync(TimeSpan length, Func<int, string> nameOf, CancellationToken token) =>
        CountAsync(length, nameOf, ["bs=4M", $"count={Mebibytes / 4}", "oflag=direct"], token);

    private static async Task<double> CountAsync(
        TimeSpan length, Func<int, string> nameOf, string[] blocks, CancellationToken token)
    {
        string[] arguments = ["if=/dev/zero", .. blocks, "conv=fdatasync", "status=none"];
        long start = TimeProvider.System.GetTimestamp();
        int count = 0;
        for (; count == 0 || TimeProvider.System.GetElapsedTime(start) < length; count++)
        {
            using var copy = Process.Start("dd", [$"of={nameOf(count)}", .. arguments]);
            await copy.WaitForExitAsync(token);
            if (copy.ExitCode != 0)
            {
                return 0;
            }
        }

        return count / TimeProvider.System.GetElapsedTime(start).TotalSeconds;
    }
}
