using Ambry.Feed.Delivery;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Replication;

/// <summary>
/// Brings one key of one shard up to date at a target, from the present state of its versions. The target orders
/// versions by arrival, so they go oldest first, and never after a newer one. One caller for each key at a time.
/// </summary>
internal sealed class KeySender(FeedServices services, RunningTarget running, S3Target target, int shard)
{
    /// <summary>Bounds the memory of a key with a long history.</summary>
    private const int UnsentMax = 1024;
    private const int ListedMax = 256;

    public IEnumerable<ReplicationRule> Select(ReplicatedBucket source, ObjectKey key, ObjectVersion version) =>
        source.Rules.Select(key, version, shard).Where(rule => rule.Target == running.Known.Name);

    /// <summary>Sends the versions that have no outcome yet.</summary>
    /// <param name="mayHaveArrived">See <see cref="VersionSender.SendAsync"/>.</param>
    public async Task SendNewAsync(
        ReplicatedBucket source, ObjectKey key, Func<ObjectVersion, bool> mayHaveArrived, CancellationToken token)
    {
        foreach (string destination in source.DestinationsOf(running.Known.Name, key))
        {
            await SendUnsentAsync(source, key, destination, retries: false, mayHaveArrived, token);
        }
    }

    /// <summary>Sends whatever these versions of a key lack at their destinations, also after a failure.</summary>
    public async Task CompareAsync(
        ReplicatedBucket source,
        ObjectKey key,
        IEnumerable<ObjectVersion> versions,
        bool mayHaveArrived,
        CancellationToken token)
    {
        var wanted = versions.SelectMany(version => Select(source, key, version), (version, rule) => (version, rule));
        foreach (var group in wanted.GroupBy(pair => pair.rule.Bucket, pair => pair.version))
        {
            var sender = new VersionSender(services, running, target, source.Bucket, key, group.Key);
            (ObjectVersion Version, RemoteCopy? Copy)[] states =
                [.. group.Select(version => (version, ReplicationState.Of(version).Find(sender.Destination)))];
            ulong? newestThere = states.All(state => state.Copy?.HasArrived == true)
                ? null
                : await SendUnsentAsync(source, key, group.Key, retries: true, _ => mayHaveArrived, token);
            foreach (var (version, copy) in states)
            {
                if (copy is { VersionId: { } id }
                    && (copy.Failure is not null || copy.Attributes != ReplicationRules.AttributesOf(version)))
                {
                    await sender.UpdateAsync(version, id, token);
                }
                else if (copy is null && newestThere is { } newest && VersionOrder.IsNewer(newest, version.Number))
                {
                    await sender.StoreAsync(version, null, "a newer version of the key had arrived before", token);
                }
            }
        }
    }

    /// <summary>Returns the number of the newest version that had an outcome before; null for none.</summary>
    /// <param name="retries">Whether a failed version counts as having none.</param>
    private async Task<ulong?> SendUnsentAsync(
        ReplicatedBucket source,
        ObjectKey key,
        string destination,
        bool retries,
        Func<ObjectVersion, bool> mayHaveArrived,
        CancellationToken token)
    {
        var sender = new VersionSender(services, running, target, source.Bucket, key, destination);
        ulong? first = null;
        for (var (isFirst, sentUpTo) = (true, (ulong?)null); ; isFirst = false)
        {
            var (unsent, hasMore, settled) = await ListUnsentAsync(source, key, destination, retries, sentUpTo, token);
            first = isFirst ? settled : first;
            foreach (var (version, rule) in unsent.Reverse())
            {
                bool isRetry = ReplicationState.Of(version).Find(sender.Destination) is not null;
                if (!await sender.SendAsync(version, rule, mayHaveArrived(version) || isRetry, token))
                {
                    // Its removal may have moved an older version past the listing, so that is read again.
                    hasMore |= !await ExistsAsync(source, key, version, token);
                    continue;
                }

                sentUpTo = version.Number;
            }

            if (!hasMore)
            {
                return first;
            }
        }
    }

    private async ValueTask<bool> ExistsAsync(
        ReplicatedBucket source, ObjectKey key, ObjectVersion version, CancellationToken token) =>
        (await services.Metadata.FindVersionAsync(source.Bucket, key, VersionRef.Of(version), token)).Error
            is not (MetadataError.NoSuchVersion or MetadataError.NoSuchKey);

    /// <summary>
    /// Walks from the newest version to the first with an outcome, and returns the oldest of those between.
    /// </summary>
    private async Task<(Queue<(ObjectVersion, ReplicationRule)> Unsent, bool HasMore, ulong? Settled)> ListUnsentAsync(
        ReplicatedBucket source,
        ObjectKey key,
        string destination,
        bool retries,
        ulong? sentUpTo,
        CancellationToken token)
    {
        ulong hash = ReplicationRules.DestinationOf(running.Known, destination);
        var (unsent, hasMore, below) = (new Queue<(ObjectVersion, ReplicationRule)>(), false, (ulong?)null);
        for (var (limit, goesOn) = (4, true); goesOn; limit = Math.Min(4 * limit, ListedMax))
        {
            (var page, goesOn) =
                await services.Feed.Replication.ListVersionsAsync(source.Bucket, key, below, limit, token);

            // A version that stops being current during the read appears twice.
            foreach (var version in page.Where(one => below is not { } last || VersionOrder.IsNewer(last, one.Number)))
            {
                below = version.Number;

                // A replica may be current at the destination, where a late retry would hide it.
                var state = ReplicationState.Of(version);
                if (version.Number == sentUpTo || (retries && state.IsReplica)
                    || (state.Find(hash) is { } copy && (copy.HasArrived || !retries)))
                {
                    return (unsent, hasMore, version.Number);
                }

                if (Select(source, key, version).FirstOrDefault(rule => rule.Bucket == destination) is { } rule)
                {
                    unsent.Enqueue((version, rule));
                    hasMore |= unsent.Count > UnsentMax && unsent.TryDequeue(out _);
                }
            }
        }

        return (unsent, hasMore, null);
    }
}
