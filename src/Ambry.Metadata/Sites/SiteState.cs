namespace Ambry.Metadata.Sites;

/// <summary>A shard's membership in a group of sites. Immutable.</summary>
/// <param name="Site">From 1 to 255, and permanent.</param>
/// <param name="Clock">Every new stamp follows it. See also <see cref="Ahead"/>.</param>
/// <param name="Restores">Identifies the last restore; 0 without one.</param>
/// <param name="RestoredFrom">
/// The time of the backup, from a restore until the site has caught up. The shard refuses clients' writes meanwhile,
/// because it could make a stamp again that another site has from it.
/// </param>
public sealed record SiteState(byte Site, ulong Clock, int Restores = 0, DateTimeOffset? RestoredFrom = null)
{
    private static readonly DateTimeOffset RestoresBegin = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Null until the clock is first limited. No stamp of the shard is above the clock then.</summary>
    public StampsAhead? Ahead { get; init; }

    /// <summary>A count would repeat after a restore from an older backup, so the number follows the clock.</summary>
    internal int NextRestore(DateTimeOffset now) =>
        (int)Math.Min(Math.Max(Restores + 1.0, (now - RestoresBegin).TotalSeconds), int.MaxValue);

    /// <summary>Several processes may mark one rollback, and all shards must end with the same number.</summary>
    internal SiteState AfterRestore(int number, DateTimeOffset backedUpAt) => this with
    {
        Restores = Math.Max(Restores, number),
        RestoredFrom = RestoredFrom < backedUpAt ? RestoredFrom : backedUpAt,
    };
}

/// <param name="Highest">No stamp of the shard is above both this one and its clock.</param>
/// <param name="Purged">The highest number of a purged tombstone. The clock never goes below it.</param>
public readonly record struct StampsAhead(ulong Highest, ulong Purged);
