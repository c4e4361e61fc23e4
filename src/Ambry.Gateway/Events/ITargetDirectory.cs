using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Gateway.Events;

/// <summary>
/// The change feed, and the targets that operators have defined for notifications and replication. A method throws an
/// IOException if the metadata store is unavailable. Thread safe.
/// </summary>
public interface ITargetDirectory
{
    ChangeFeed Feed { get; }

    /// <summary>Sees a target that any process has defined before the call.</summary>
    ValueTask<KnownTarget?> FindAsync(string name, CancellationToken token);

    /// <summary>May lag by about a second.</summary>
    KnownTarget? FindCached(string name);

    /// <summary>Turns the feed on, and makes it keep the target's records from now on.</summary>
    ValueTask PrepareAsync(KnownTarget target, CancellationToken token);

    /// <summary>Sends a test event that names the bucket. Returns whether the target took it.</summary>
    Task<bool> TestAsync(KnownTarget target, string bucket, CancellationToken token);

    /// <summary>Logs the events that new rules name in vain, because S3's answer has no place for a warning.</summary>
    void WarnOfUnsentEvents(string bucket, IEnumerable<NotificationRule> rules);

    /// <summary>Asks a rule's destination. Returns a sentence for the client if no version could arrive.</summary>
    Task<string?> FindFaultAsync(BucketRecord source, ReplicationRule rule, CancellationToken token);

    /// <summary>False if a rule's destination is known to have no replication rules of its own.</summary>
    Task<bool> MaySendOnAsync(ReplicationRule rule, CancellationToken token);

    /// <summary>Whether a rule's destination knows a replica's mark as that of one of its own targets.</summary>
    Task<bool> HasSentAsync(ReplicationRule rule, string mark, CancellationToken token);
}

/// <summary>A target without its settings. Immutable.</summary>
/// <param name="Id">Changes when the name comes to mean another server.</param>
/// <param name="Owners">The accounts whose buckets may use it; null for all.</param>
public sealed record KnownTarget(string Name, string Type, Guid Id, IReadOnlyList<string>? Owners)
{
    /// <summary>The type of a target of bucket replication.</summary>
    public const string S3Type = "s3";

    /// <summary>The type of a cache that is purged. The other types take events.</summary>
    public const string PurgeType = "purge";

    /// <summary>Whether it came from MinIO, and the move is not confirmed yet.</summary>
    public bool HoldsDeletions { get; init; }

    public bool Admits(string owner) => Owners?.Contains(owner) != false;
}
