using System.Diagnostics;
using System.Globalization;

namespace Ambry.Bench.S3;

/// <summary>The disk usage of a folder, including preallocated space.</summary>
internal static class DiskUse
{
    public static async Task<double> MebibytesAsync(string folder, CancellationToken token)
    {
        // du warns about files deleted during its scan; that is not a failure.
        var start = new ProcessStartInfo("du", ["-s", "--block-size=1K", folder])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start) ?? throw new InvalidOperationException("du does not start.");
        var complaints = process.StandardError.ReadToEndAsync(token);
        string output = await process.StandardOutput.ReadToEndAsync(token);
        await complaints;
        await process.WaitForExitAsync(token);
        return double.Parse(output.Split('\t')[0], CultureInfo.InvariantCulture) / 1024;
    }
}
