using Ambry.Feed.Delivery;
using Ambry.Feed.Notifications;
using Ambry.Feed.Replication;
using Ambry.Gateway.Events;
using Ambry.Metadata.Feed;

namespace Ambry.Feed;

/// <summary>The size of the feed and the lag of its targets, over all shards. Immutable.</summary>
internal sealed record FeedSurvey(FeedBacklog All, IReadOnlyList<ReaderSurvey> Readers)
{
    private const int LettersMax = 1000;

    /// <summary>Also counts the first dead letters and the gaps of each target.</summary>
    public static async Task<FeedSurvey> TakeAsync(FeedServices services, CancellationToken token)
    {
        FeedSurvey survey = await TakeAsync(services.Feed, services.Options.BytesMax, token);
        Dictionary<string, long> letters = [];
        foreach (var target in await services.Catalog.ListAsync(token))
        {
            var (names, _) = await new DeadLetters(services, target).ListAsync("", LettersMax, token);

            // An S3 target has letters only for deletions and for changes of replicas.
            long ofKeys = survey.Readers.Where(one => one.Name == target.Name && target.Type == KnownTarget.S3Type)
                .Sum(one => one.SetAside);
            var gaps = await new MissedChanges(services, target).ListGapsAsync(token);
            letters[target.Name] = Math.Max(names.Length, ofKeys) + gaps.DistinctBy(gap => gap.Source).Count();
        }

        return survey with { Readers = [.. survey.Readers.Select(WithLetters)] };

        ReaderSurvey WithLetters(ReaderSurvey reader) =>
            reader with { SetAside = letters.GetValueOrDefault(reader.Name, reader.SetAside) };
    }

    /// <exception cref="IOException">A shard is unavailable, or the feed is off.</exception>
    public static async Task<FeedSurvey> TakeAsync(ChangeFeed feed, long bytesMax, CancellationToken token)
    {
        FeedBacklog all = default;
        var readers = new SortedDictionary<string, ReaderSurvey>(StringComparer.Ordinal);
        for (int shard = 0; shard < feed.ShardCount; shard++)
        {
            FeedBacklog kept = await feed.MeasureAsync(shard, after: null, token);
            all += kept;
            foreach (FeedReader reader in (await feed.Readers.ListAsync(shard, token)).Where(IsOfTarget))
            {
                FeedBacklog unread = await feed.MeasureAsync(shard, reader.Position.Sequence, token);
                double unreadBytes = (double)unread.Records * kept.StoredBytes / Math.Max(1, kept.Records);
                var queue = QueueNote.Of(reader);
                if (queue.Read != reader.Position)
                {
                    unread = await feed.MeasureAsync(shard, queue.Read.Sequence, token)
                        + new FeedBacklog(0, queue.Backlog, queue.Oldest);
                }

                long failed = ScanProgress.Parse(reader.Note, target: null).Failed.Values.Sum();
                ReaderSurvey sum = readers.GetValueOrDefault(reader.Name) ?? new(reader.Name, default, 0, 0);
                readers[reader.Name] = new ReaderSurvey(
                    reader.Name,
                    sum.Backlog + unread,
                    Math.Max(sum.Fill, unreadBytes * feed.ShardCount / bytesMax),
                    sum.Overruns + reader.Overruns)
                {
                    Retrying = sum.Retrying + queue.Retrying,
                    SetAside = sum.SetAside + Math.Max(failed, queue.Recorded),
                };
            }
        }

        return new FeedSurvey(all, [.. readers.Values]);
    }

    private static bool IsOfTarget(FeedReader reader) =>
        !reader.Name.StartsWith(FeedReader.SitePrefix, StringComparison.Ordinal);
}

/// <param name="Fill">The backlog as a share of the limit, in the shard where that is greatest.</param>
internal sealed record ReaderSurvey(string Name, FeedBacklog Backlog, double Fill, int Overruns)
{
    /// <summary>The items that have failed, and are neither dead letters nor failed versions yet.</summary>
    public long Retrying { get; init; }

    /// <summary>The dead letters, or the keys with failed versions.</summary>
    public long SetAside { get; init; }
}
