using System.Diagnostics;

namespace Ambry.Bench.S3;

/// <summary>The disk's baseline for large writes: dd writes zeros and syncs once.</summary>
internal static class DiskCopies
{
    public const int Mebibytes = 64;

    /// <summary>The number of files of <see cref="Mebibytes"/> per second.</summary>
    public static async Task<double> CountAsync(TimeSpan length, Func<int, string> nameOf, CancellationToken token)
    {
        string[] arguments = ["if=/dev/zero", "bs=1M", $"count={Mebibytes}", "conv=fdatasync", "status=none"];
        long start = TimeProvider.System.GetTimestamp();
        int count = 0;
        for (; count == 0 || TimeProvider.System.GetElapsedTime(start) < length; count++)
        {
            using var copy = Process.Start("dd", [$"of={nameOf(count)}", .. arguments]);
            await copy.WaitForExitAsync(token);
        }

        return count / TimeProvider.System.GetElapsedTime(start).TotalSeconds;
    }
}
