using System.Runtime.InteropServices;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Timestamps that advance while the machine is suspended: <c>CLOCK_BOOTTIME</c>. The timestamps of .NET are
/// <c>CLOCK_MONOTONIC</c>, which stops meanwhile (clock_gettime(2)).
/// </summary>
internal sealed class BootTime : TimeProvider
{
    private const int ClockBootTime = 7;

    private const long NanosecondsPerSecond = 1_000_000_000;

    public override long TimestampFrequency => NanosecondsPerSecond;

    public override long GetTimestamp() =>
        ClockGetTime(ClockBootTime, out var now) == 0
            ? (now.Seconds * NanosecondsPerSecond) + now.Nanoseconds
            : throw new PlatformNotSupportedException("This system has no clock that goes on while it is suspended.");

    [DllImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ClockGetTime(int clock, out TimeSpecification time);

    /// <summary>The <c>timespec</c> of 64-bit systems.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly struct TimeSpecification
    {
        public readonly long Seconds;
        public readonly long Nanoseconds;
    }
}
