using System.Runtime.CompilerServices;
using Ambry.Feed.Delivery;
using Ambry.Feed.Notifications;
using Ambry.Feed.Targets;
using Ambry.Gateway.Replication;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Replication;

/// <param name="Key">Empty for a gap in the feed, like the id.</param>
/// <param name="Failure">Null while it waits.</param>
internal sealed record OpenDeletion(
    ReplicationRule Rule, string Key, string VersionId, DateTimeOffset Time, string? Failure);

/// <summary>
/// Lists a bucket's deletions that have not reached their destinations. No version is left to show them, so they come
/// from each target's backlog, its gaps and its first dead letters. Stateless.
/// </summary>
internal static class OpenDeletions
{
    private const int LettersMax = 1000;

    public static async IAsyncEnumerable<OpenDeletion> ListAsync(
        FeedServices services, ReplicatedBucket source, [EnumeratorCancellation] CancellationToken token)
    {
        var sending = source.Rules.All.Where(rule => rule.SendsDeletions || rule.SendsReplicaChanges);
        foreach (var rules in sending.GroupBy(rule => rule.Target))
        {
            if (await services.Catalog.FindAsync(rules.Key, token) is not { } target)
            {
                continue;
            }

            var missed = new MissedChanges(services, target);
            await foreach (FeedRecord record in ListBacklogAsync(services.Feed, target.Name, missed, token))
            {
                if (record.Bucket == source.Bucket.Id && Of(record, source, target.Name) is { } open)
                {
                    yield return open;
                }
            }

            var gaps = (await missed.ListGapsAsync(token)).Where(gap => gap.Source.Bucket.Id == source.Bucket.Id);
            foreach (var rule in rules.IntersectBy(gaps.Select(gap => gap.Rule.Bucket), one => one.Bucket))
            {
                yield return new(rule, "", "", services.Time.GetUtcNow(), missed.DescribeGap(source.Bucket.Name));
            }

            var letters = new DeadLetters(services, target);
            foreach (string name in (await letters.ListAsync("", LettersMax, token)).Names)
            {
                if (await letters.ReadAsync(name, token) is { } letter && letter.Bucket == source.Bucket.Name
                    && VersionChangeItem.TryParse(letter)?.Version is { } version)
                {
                    yield return new(rules.First(), letter.Key, version.Id, letter.Message.Time, letter.Reason);
                }
            }
        }
    }

    /// <summary>Returns the first deletion in a target's backlog whose bucket and key match.</summary>
    public static async Task<(string Bucket, OpenDeletion Deletion)?> FindWaitingAsync(
        FeedServices services, TargetDefinition target, Func<string, string, bool> matches, CancellationToken token)
    {
        ChangeFeed feed = services.Feed;
        await foreach (var record in ListBacklogAsync(feed, target.Name, new MissedChanges(services, target), token))
        {
            if (record.Kind == RecordKind.Removed
                && await ReplicatedBucket.FindAsync(services.Metadata, feed.FindBucket(record.Bucket), token) is { } of
                && Of(record, of, target.Name) is { } open && matches(of.Bucket.Name, open.Key))
            {
                return (of.Bucket.Name, open);
            }
        }

        return null;
    }

    private static OpenDeletion? Of(FeedRecord record, ReplicatedBucket source, string target) =>
        record.IsOfVersion && VersionChange.Of(record) is { Kind: VersionChangeKind.Deletion } change
        && source.Rules.Select(record.Key, [])
            .FirstOrDefault(one => one.Target == target && change.Concerns(one)) is { } rule
            ? new(rule, change.Key, change.Version.Id, record.Time, Failure: null)
            : null;

    private static async IAsyncEnumerable<FeedRecord> ListBacklogAsync(
        ChangeFeed feed, string target, MissedChanges missed, [EnumeratorCancellation] CancellationToken token)
    {
        var (tail, head) = (await feed.GetTailAsync(token), await feed.GetHeadAsync(token));
        for (int shard = 0; shard < feed.ShardCount; shard++)
        {
            if (await feed.Readers.FindAsync(shard, target, token) is not { } reader)
            {
                continue;
            }

            var queue = QueueNote.Of(await missed.RewindAsync(shard, reader, token));
            var queued = queue.ListEntries().Where(one => !one.IsRecorded).Select(one => one.Sequence).ToHashSet();
            foreach (var (_, record) in await feed.FindAsync(shard, queued, token))
            {
                yield return record;
            }

            // After an overrun, the reader's position is older than the feed.
            FeedPosition oldest = tail.Positions[shard];
            FeedPosition after = queue.Read.Sequence < oldest.Sequence ? oldest : queue.Read;
            while (after.Sequence < head.Positions[shard].Sequence
                && await feed.ReadAsync(shard, after, waits: false, token) is { Records: [.., var last] } page)
            {
                after = last.Position;
                foreach (FeedRecord record in page.Records)
                {
                    yield return record;
                }
            }
        }
    }
}
