using Ambry.Gateway.Events;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Gateway.Replication;

/// <summary>The replication status that GET and HEAD show.</summary>
public sealed record ReplicationStatus(ReplicationRules Rules, ITargetDirectory Targets)
{
    public const string Header = "x-amz-replication-status";
    public const string Replica = "REPLICA";
    public const string Pending = "PENDING";
    public const string Completed = "COMPLETED";
    public const string Failed = "FAILED";

    /// <summary>Gives another store's replication the ids of a version's copies, so that it finds its own.</summary>
    public const string CopiesHeader = "x-ambry-copies";

    /// <summary>Returns null for a version that has nothing to do with replication.</summary>
    /// <param name="present">Null for a bucket without rules.</param>
    public static string? Of(ReplicationStatus? present, BucketRecord bucket, ObjectKey key, ObjectVersion version)
    {
        var state = ReplicationState.Of(version);
        if (state.IsReplica || (present is null && state.Copies.Count == 0))
        {
            return state.IsReplica ? Replica : null;
        }

        string[] wanted = [.. present?.ListCopies(bucket, key, version).Select(one => Of(one.Copy, version)) ?? []];
        string[] all = wanted.Length > 0
            ? wanted
            : [.. state.Copies.Select(one => one.Failure is not null ? Failed : one.HasArrived ? Completed : Pending)];
        return all.Contains(Failed) ? Failed : all.Contains(Pending) ? Pending : all.FirstOrDefault();
    }

    /// <summary>Whether a destination lacks the version or its attributes, and no operator has skipped it.</summary>
    public static bool IsOwed(RemoteCopy? copy, ObjectVersion version) =>
        copy?.IsSkipped != true && Of(copy, version) != Completed;

    /// <summary>The state of a version at each destination that the rules give it.</summary>
    public IEnumerable<(ReplicationRule Rule, RemoteCopy? Copy)> ListCopies(
        BucketRecord bucket, ObjectKey key, ObjectVersion version) =>
        Rules.ListCopies(key, version, Targets.Feed.Replication.ShardOf(bucket, key), Targets.FindCached);

    public static string Of(RemoteCopy? copy, ObjectVersion version) => copy?.Failure is not null ? Failed
        : copy?.Attributes == ReplicationRules.AttributesOf(version) ? Completed
        : Pending;
}
