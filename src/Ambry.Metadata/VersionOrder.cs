namespace Ambry.Metadata;

/// <summary>
/// The order of a key's versions. Imported versions have numbers from <see cref="ImportedFrom"/>, and are older than
/// all versions that were written here. Numbers therefore compare as signed integers. Pure.
/// </summary>
public static class VersionOrder
{
    public const ulong ImportedFrom = 1UL << 63;

    /// <summary>A listing that resumes after this version starts with its key's current version.</summary>
    public static VersionRef AboveAll => new(long.MaxValue);

    public static bool IsImported(ulong number) => number >= ImportedFrom;

    public static bool IsNewer(ulong number, ulong than) => unchecked((long)number > (long)than);
}
