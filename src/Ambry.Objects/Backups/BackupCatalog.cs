using System.Text.Json.Serialization;
using Ambry.Protocol;

namespace Ambry.Objects.Backups;

/// <summary>
/// The backups that one store has taken, and so may delete. A restored store has another birth time and begins a new
/// catalog, so it never deletes the backups of its predecessor. Layout: docs/formats.md, "Metadata: background work".
/// Immutable.
/// </summary>
/// <param name="BornAt">The store's birth time.</param>
/// <param name="Series">When the catalog began.</param>
/// <param name="Backups">Oldest first.</param>
/// <param name="Digests">The digests of the newest backup's shards; empty if unknown.</param>
/// <param name="CurrentAt">The last time at which the newest backup was known to equal the store.</param>
/// <param name="Unfinished">The backups that were begun and may have left chunks.</param>
/// <param name="Expired">The backups beyond the bound, until they are deleted.</param>
/// <param name="Attempts">The backups begun since the last success.</param>
/// <param name="Fault">Why the last attempt failed; null after a success.</param>
public sealed record BackupCatalog(
    DateTimeOffset BornAt,
    DateTimeOffset Series,
    IReadOnlyList<StoredBackup> Backups,
    IReadOnlyList<ulong> Digests,
    DateTimeOffset? CurrentAt,
    IReadOnlyList<Guid> Unfinished,
    IReadOnlyList<StoredBackup> Expired,
    int Attempts,
    DateTimeOffset? AttemptedAt,
    string? Fault)
{
    /// <summary>Bounds the setting. A month of failures at the default interval fits.</summary>
    private const int UnfinishedMax = 256;

    /// <summary>A new store gets time to fill, and a restored one time to be checked.</summary>
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMinutes(10);

    /// <summary>Doubles up to the interval, because a failed backup holds space until it is compacted.</summary>
    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromMinutes(1);

    /// <summary>The digest of the master keys that the newest backup has, or null. Other text requests one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MasterKeys { get; init; }

    /// <summary>The blob of the newest backup, if that was taken ahead of its time for a master key.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Early { get; init; }

    internal static BackupCatalog Begin(DateTimeOffset bornAt, DateTimeOffset now) =>
        new(bornAt, now, [], [], null, [], [], 0, null, null);

    /// <summary>Uses only stored times, so restarts neither delay nor repeat a backup.</summary>
    internal bool IsDue(DateTimeOffset now, TimeSpan interval)
    {
        var (since, wait) = (AttemptedAt, CurrentAt) switch
        {
            ({ } at, _) when Attempts > 0 => (at, Backoff.Doubled(RetryDelayMin, interval, Attempts - 1)),
            (_, { } at) => (at, interval),
            _ => (BornAt, FirstDelay),
        };

        // A time far in the future comes from a wrong clock.
        return now - since >= (wait < interval ? wait : interval) || since - now > interval;
    }

    /// <summary>
    /// A restore finds later objects in the blobs, but not the master keys that open them. The first backup and the
    /// retries keep their delays.
    /// </summary>
    internal bool Lacks(string? masterKeys) => CurrentAt is not null && Attempts == 0 && MasterKeys != masterKeys;

    /// <summary>A request that arrives during a backup stays, because the backup may lack its changes.</summary>
    internal string? MasterKeysAfter(BackupCatalog begun, string? digest) =>
        MasterKeys == begun.MasterKeys ? digest : MasterKeys;

    /// <summary>One early backup replaces another, so that a few new keys do not displace all older states.</summary>
    internal BackupCatalog WithoutEarly(StoredBackup successor) =>
        Backups is [.., var last] && last.Blob == Early && last != successor ? WithExpired(last) : this;

    internal BackupLabel NextLabel(Guid id, DateTimeOffset now) => new(
        id,
        now,
        Backups is [.., var last] && last.Label.Order >= now ? last.Label.Order.AddMilliseconds(1) : now,
        Series,
        Items: 0);

    internal BackupCatalog WithAttempt(BackupLabel label) => this with
    {
        Unfinished = [.. Unfinished.TakeLast(UnfinishedMax - 1), label.Id],
        Attempts = Attempts + 1,
        AttemptedAt = label.TakenAt,
    };

    internal BackupCatalog WithCurrent(DateTimeOffset at) => this with { CurrentAt = at, Attempts = 0, Fault = null };

    /// <summary>Adds a backup that was read back, and expires the oldest ones beyond the bound.</summary>
    internal BackupCatalog With(StoredBackup backup, IReadOnlyList<ulong> digests, int keptMax)
    {
        List<StoredBackup> all =
            [.. Backups.Where(other => other.Blob != backup.Blob).Append(backup).OrderBy(other => other.Label.Order)];
        var added = this with
        {
            Backups = [.. all.TakeLast(keptMax)],
            Expired = [.. Expired, .. all.SkipLast(keptMax)],
            Unfinished = [.. Unfinished.Where(id => id != backup.Label.Id)],
        };
        return all[^1] == backup ? added.WithCurrent(backup.Label.TakenAt) with { Digests = digests } : added;
    }

    internal BackupCatalog WithExpired(StoredBackup backup) => this with
    {
        Backups = [.. Backups.Where(other => other.Blob != backup.Blob)],
        Digests = Backups is [.., var last] && last.Blob == backup.Blob ? [] : Digests,
        MasterKeys = Backups is [.., var newest] && newest.Blob == backup.Blob ? null : MasterKeys,
        Expired = [.. Expired.Where(other => other.Blob != backup.Blob), backup],
    };
}
