namespace Ambry.Metadata.Feed;

/// <summary>The state of a named reader in one shard. The feed keeps the records after it. Immutable.</summary>
public sealed record FeedReader(string Name, FeedPosition Position)
{
    /// <summary>Begins the name of another site's reader. No target can have a name with a colon.</summary>
    public const string SitePrefix = "site:";

    public const int CountMax = 64;
    public const int NoteBytesMax = 256 * 1024;

    /// <summary>The <see cref="LeaseEnd"/> of a reader whose worker renews the lease only when it has work.</summary>
    public static readonly DateTimeOffset Suspended = DateTimeOffset.UnixEpoch.AddSeconds(1);

    /// <summary>Set by the shard, and 0 for a reader that is not stored. A change must name the present one.</summary>
    public ulong Generation { get; init; }

    /// <summary>Until then, other processes leave the reader to the one that claimed it.</summary>
    public DateTimeOffset LeaseEnd { get; init; } = DateTimeOffset.UnixEpoch;

    /// <summary>How often the feed has dropped records that this reader had not read.</summary>
    public int Overruns { get; init; }

    /// <summary>The consumer's own progress.</summary>
    public ReadOnlyMemory<byte> Note { get; init; }
}
