using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Replication;

/// <summary>
/// Accounts for each <see cref="VersionChange"/> that a target's reader has passed without sending it, because no scan
/// finds those. Records that the feed still has are read again. The others leave a gap, which counts as a failure of
/// the bucket until an operator accepts it. Thread safe.
/// </summary>
internal sealed class MissedChanges(FeedServices services, TargetDefinition target)
{
    private ChangeFeed Feed => services.Feed;

    public string DescribeGap(string bucket) =>
        "the change feed has dropped records, so deletions of versions and changes of replicas may not have arrived; "
        + $"'ambryctl target items {target.Name} --bucket {bucket}' compares the versions, and 'target skip' ends this";

    /// <summary>
    /// Returns the reader from which a worker goes on. Release 0.3.0 sends no such change, and its notes lack
    /// <see cref="ScanProgress.Dropped"/>, as do those of a target that was added anew.
    /// </summary>
    public async ValueTask<FeedReader> RewindAsync(int shard, FeedReader reader, CancellationToken token)
    {
        if (target.Type != KnownTarget.S3Type
            || ScanProgress.Parse(reader.Note, target.Id) is not { Dropped: null } progress)
        {
            return reader;
        }

        await Feed.CatchUpAsync(token);
        FeedPosition tail = (await Feed.ReadAsync(shard, reader.Position, waits: false, token)).Tail;
        ulong? start = (await ListRulesAsync(token)).Min(one => StartOf(one.Rule, shard));
        if (start is { } after && Math.Max(after, tail.Sequence) < reader.Position.Sequence)
        {
            var first = await Feed.FindAsync(shard, new HashSet<ulong> { after + 1 }, token);
            reader = reader with { Position = first is [var found] ? found.Before : tail };
        }

        return reader with { Note = (progress with { Dropped = tail.Sequence }).ToNoteOf(reader) };
    }

    /// <summary>Returns the rules that have a gap, also one that no worker has noticed yet.</summary>
    public async Task<List<(ReplicatedBucket Source, ReplicationRule Rule)>> ListGapsAsync(CancellationToken token)
    {
        var rules = target.Type == KnownTarget.S3Type ? await ListRulesAsync(token) : [];
        List<(int Shard, ulong Dropped, ScanProgress Progress)> shards = [];
        foreach (var (shard, tail) in rules is [] ? [] : (await Feed.GetTailAsync(token)).Positions.Index())
        {
            FeedReader reader = await Feed.Readers.FindAsync(shard, target.Name, token) ?? new(target.Name, tail);
            var progress = ScanProgress.Parse(reader.Note, target.Id);
            shards.Add((shard, DroppedOf(reader, progress, tail), progress));
        }

        return rules.FindAll(use => shards.Exists(one => one.Dropped > StartOf(use.Rule, one.Shard)
            && one.Dropped > (one.Progress.Accepted?.GetValueOrDefault(use.Source.Bucket.Id.Value) ?? 0)));
    }

    /// <summary>Ends the present gaps of a bucket. A later overrun makes a new one.</summary>
    public async Task AcceptAsync(BucketId bucket, CancellationToken token)
    {
        FeedCursor tail = await Feed.GetTailAsync(token);
        await Feed.Readers.ChangeNotesAsync(target.Name, Accept, token);

        byte[] Accept(int shard, FeedReader reader)
        {
            var progress = ScanProgress.Parse(reader.Note, target.Id);
            ulong dropped = Math.Max(progress.Dropped ?? 0, tail.Positions[shard].Sequence);
            return (progress with { Accepted = (progress.Accepted ?? []).SetItem(bucket.Value, dropped) })
                .ToNoteOf(reader);
        }
    }

    private static ulong DroppedOf(FeedReader reader, ScanProgress progress, FeedPosition tail) =>
        progress.Dropped is { } noted && reader.Position.Sequence >= tail.Sequence ? noted : tail.Sequence;

    /// <summary>The sequence after which a rule needs every record; null if it needs none.</summary>
    private static ulong? StartOf(ReplicationRule rule, int shard) =>
        new[] { rule.DeletionsAfter, rule.ReplicaChangesAfter }.Min(all => all is [] ? null : (ulong?)all[shard]);

    private async Task<List<(ReplicatedBucket Source, ReplicationRule Rule)>> ListRulesAsync(CancellationToken token)
    {
        List<(ReplicatedBucket, ReplicationRule)> rules = [];
        foreach (BucketRecord bucket in await services.Metadata.ListBucketsAsync(token))
        {
            if (await ReplicatedBucket.FindAsync(services.Metadata, bucket, token) is { } source)
            {
                rules.AddRange(
                    from rule in source.Rules.All
                    where rule.IsEnabled && rule.Target == target.Name && StartOf(rule, shard: 0) is not null
                    select (source, rule));
            }
        }

        return rules;
    }
}
