namespace Ambry.Metadata.Sites;

/// <summary>
/// The record of a removed version, which tells other sites to remove it too. A key has one tombstone for all its null
/// versions, with the highest number. Immutable.
/// </summary>
/// <param name="Lock">As it was at the removal.</param>
public sealed record Tombstone(
    bool IsNull, ulong Number, Guid ReferenceId, VersionStamps Stamps, ObjectLock Lock, bool BypassesGovernance)
{
    public VersionRef Version => new(IsNull ? null : Number);

    /// <param name="version">One that <see cref="Version"/> selects.</param>
    public bool Covers(ObjectVersion version) =>
        !VersionOrder.IsNewer(version.Number, Number) && VersionStamps.Of(version).Life <= Stamps.Life;

    public static Tombstone Of(ObjectVersion version, bool bypassesGovernance) => new(
        version.IsNull,
        version.Number,
        version.ReferenceId,
        VersionStamps.Of(version),
        ObjectLock.Of(version),
        bypassesGovernance);

    /// <summary>Returns a tombstone that covers all that either covers; this one if the other adds nothing.</summary>
    internal Tombstone Join(Tombstone other)
    {
        bool isNewer = other.Number == Number
            ? other.Stamps.Life > Stamps.Life
            : VersionOrder.IsNewer(other.Number, Number);
        var (newer, life) = (isNewer ? other : this, Math.Max(Stamps.Life, other.Stamps.Life));
        return newer.Stamps.Life == life ? newer : newer with { Stamps = newer.Stamps with { Life = life } };
    }
}
