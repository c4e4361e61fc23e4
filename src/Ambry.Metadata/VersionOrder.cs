namespace Ambry.Metadata;

/// <summary>
/// The order of a key's versions. Imported versions have numbers from <see cref="ImportedFrom"/>, and are older than
/// all versions that were written here. Numbers therefore compare as signed integers. Pure.
/// </summary>
public static class VersionOrder
{
    public const ulong ImportedFrom = 1UL << 63;

    /// <summary>An imported number has the time in milliseconds above these bits, which order equal times.</summary>
    private const int TieBits = 20;

    private const long MillisecondsMax = (1L << (62 - TieBits)) - 1;

    /// <summary>A listing that resumes after this version starts with its key's current version.</summary>
    public static VersionRef AboveAll => new(long.MaxValue);

    /// <summary>The number in the middle of those for imported versions of this time.</summary>
    public static ulong ImportedAt(DateTimeOffset time) => ImportedFrom
        | (ulong)((Math.Clamp(time.ToUnixTimeMilliseconds(), 0, MillisecondsMax) << TieBits) | (1L << (TieBits - 1)));

    public static bool IsImported(ulong number) => number >= ImportedFrom;

    public static bool IsNewer(ulong number, ulong than) => unchecked((long)number > (long)than);
}
