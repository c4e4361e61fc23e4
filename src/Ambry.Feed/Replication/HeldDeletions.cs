using Ambry.Feed.Failures;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Replication;

/// <summary>
/// A target that came from MinIO gets no deletion until the move is confirmed. Meanwhile a delete marker stays pending,
/// and the deletion of a version waits as a dead letter, which outlasts the feed. Stateless.
/// </summary>
internal static class HeldDeletions
{
    public const string Cause = "it is held until 'ambryctl import confirm'";

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    /// <summary>Ends the hold, and sends the dead letters. A repetition sends those that are left.</summary>
    /// <param name="report">Receives each of them.</param>
    public static async Task ReleaseAsync(
        TargetHost host, TargetDefinition target, Action<FailedItem> report, CancellationToken token)
    {
        FeedServices services = host.Services;
        if (target.Minio is { HoldsDeletions: true } origin)
        {
            TargetSettings settings = await services.Catalog.OpenAsync(target, token);
            target = target with { Minio = origin with { HoldsDeletions = false }, Revision = services.Ids.NextId() };
            await services.Catalog.PutAsync(target, settings, token);
        }

        // The workers of the former revision would add letters behind the walk.
        while (host.FindCached(target.Name) is not { HoldsDeletions: false }
            && await services.Catalog.FindAsync(target.Name, token) is { Minio.HoldsDeletions: false })
        {
            services.Activity.Note();
            await Task.Delay(Poll, services.Time, token);
        }

        FailureCursor? cursor = new(services.Feed.ShardCount, Bucket: FailedVersions.LettersPlace);
        while (cursor is not null)
        {
            (var items, cursor) =
                await FailedItems.Of(services, target, new(FailureAction.Retry, null, null)).RunAsync(cursor, token);
            items.ToList().ForEach(report);
        }
    }
}
