using Ambry.Feed.Delivery;
using Ambry.Gateway.Events;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;

namespace Ambry.Feed.Replication;

/// <summary>A bucket with its replication rules. Immutable.</summary>
internal sealed record ReplicatedBucket(BucketRecord Bucket, ReplicationRules Rules)
{
    private static readonly ParsedSettings<ReplicationRules> Parsed =
        new(BucketSettingNames.Replication, ReplicationRules.FromStored);

    /// <summary>Returns null for a bucket without rules.</summary>
    public static async ValueTask<ReplicatedBucket?> FindAsync(
        IMetadataStore store, BucketRecord? bucket, CancellationToken token) =>
        bucket is not null && await Parsed.FindAsync(store, bucket, token) is { } rules ? new(bucket, rules) : null;

    /// <summary>Also counts disabled rules.</summary>
    public bool Names(string target) => Rules.All.Any(rule => rule.Target == target);

    public bool Uses(KnownTarget target) =>
        target.Admits(Bucket.Owner) && Rules.All.Any(rule => rule.IsEnabled && rule.Target == target.Name);

    /// <summary>The state of a version at each of its destinations at one target.</summary>
    public IEnumerable<(ReplicationRule Rule, RemoteCopy? Copy)> ListCopies(
        KnownTarget target, ObjectKey key, ObjectVersion version, int shard) =>
        Rules.ListCopies(key, version, shard, _ => target).Where(one => one.Rule.Target == target.Name);

    /// <summary>The buckets at a target that some version of a key may go to.</summary>
    public IEnumerable<string> DestinationsOf(string target, ObjectKey key)
    {
        string text = key.ToString();
        return Rules.All
            .Where(rule => rule.IsEnabled && rule.Target == target && text.StartsWith(
                rule.Prefix, StringComparison.Ordinal))
            .Select(rule => rule.Bucket).Distinct();
    }
}
