namespace Ambry.Metadata.Sites;

/// <summary>
/// The hybrid logical clock of a site: milliseconds (44 bits), a counter (12) and the site's number (8). Pure.
/// </summary>
public static class Stamps
{
    private const int SiteBits = 8;
    private const int CounterBits = 12;

    /// <summary>The year 2004. It keeps every stamp above the numbers that a shard gave before it had a site.</summary>
    private const long MillisecondsMin = 1L << 40;

    /// <summary>The year 2213. It leaves the counter 35 years below the numbers of imported versions.</summary>
    private const long MillisecondsMax = 7L << 40;

    /// <summary>The milliseconds of three days, counted in steps of the counter, take a stamp 65 s further.</summary>
    private const ulong Period = 1 << 28;

    /// <summary>A time that is up to 65 s before the one in a stamp does not begin a new period.</summary>
    private const ulong SkewSteps = 1 << 16;

    /// <summary>How far a stamp may be ahead of the time before it counts as one of a wrong clock.</summary>
    public static TimeSpan LeadMax { get; } = TimeSpan.FromSeconds(2);

    /// <summary>Returns the value below all stamps of a time.</summary>
    public static ulong At(DateTimeOffset time) => Next(0, time, 0);

    /// <summary>Whether a version's number was made at a site.</summary>
    public static bool IsStamp(ulong number) =>
        !VersionOrder.IsImported(number) && number >= At(DateTimeOffset.UnixEpoch);

    public static DateTimeOffset TimeOf(ulong stamp) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)(stamp >> (SiteBits + CounterBits)));

    /// <summary>The newest stamp of a version or a tombstone.</summary>
    public static ulong NewestOf(ulong number, VersionStamps stamps) =>
        Math.Max(VersionOrder.IsImported(number) ? 0 : number, stamps.Newest);

    /// <summary>Returns the smallest stamp of a site that is above the clock and not before the time.</summary>
    public static ulong Next(ulong clock, DateTimeOffset time, byte site)
    {
        ulong ticks = (ulong)Math.Clamp(time.ToUnixTimeMilliseconds(), MillisecondsMin, MillisecondsMax) << CounterBits;
        return (Math.Max((clock >> SiteBits) + 1, ticks) << SiteBits) | site;
    }

    /// <summary>
    /// Returns a stamp above one that may be far in the future. Its low bits then hold the time, so that of two sites
    /// that follow the same stamp, the later one still gets the higher.
    /// </summary>
    public static ulong After(ulong stamp, DateTimeOffset time, byte site)
    {
        ulong milliseconds = unchecked((ulong)time.ToUnixTimeMilliseconds());
        ulong steps = unchecked(milliseconds - (stamp >> SiteBits)) % Period;
        if (TimeOf(stamp) - time < TimeSpan.FromMinutes(2))
        {
            // The time soon passes this stamp. A step of one would repeat a stamp that a rollback has lost.
            steps = 1 + (milliseconds % 1024);
        }

        return (((stamp >> SiteBits) + (steps is 0 or > Period - SkewSteps ? 1 : steps)) << SiteBits) | site;
    }
}
