using System.Globalization;

namespace Ambry.Integration.Tests.Support;

/// <summary>
/// What a bound of time is worth where other work goes on: when more processes want to run than there are processors,
/// each of them takes as many times longer. A bound stays one that a fault breaks, for what waits for nothing but a
/// processor is done in the time allowed, and what waits for ever is not.
/// </summary>
internal static class BusyMachine
{
    private const string LoadFile = "/proc/loadavg";

    /// <summary>What a quiet machine needs at most, for this one as it is now.</summary>
    public static TimeSpan Allow(TimeSpan quiet) => quiet * Math.Max(1, Load() / Environment.ProcessorCount);

    /// <summary>Of the last minute; none where the system does not say.</summary>
    private static double Load() => File.Exists(LoadFile)
        ? double.Parse(File.ReadAllText(LoadFile).Split(' ')[0], CultureInfo.InvariantCulture)
        : 0;
}
