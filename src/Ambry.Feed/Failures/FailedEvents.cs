using System.Text;
using Ambry.Feed.Delivery;
using Ambry.Feed.Notifications;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Feed.Failures;

/// <summary>The failed events or purges of a target. A retry sends the dead letters from this process.</summary>
internal sealed class FailedEvents(FeedServices services, TargetDefinition target, FailureQuery query)
    : FailedItems(services, target, query)
{
    private readonly DeadLetters _letters = new(services, target);

    protected override async Task VisitQueuedAsync(int shard, QueuedFailure[] queued, CancellationToken token)
    {
        bool skips = Query.Action == FailureAction.Skip;
        if (skips && queued.Length > 0)
        {
            var sequences = queued.Select(one => one.Entry.Sequence).ToHashSet();
            await Services.Feed.Readers.ChangeNotesAsync(
                Target.Name,
                (each, reader) =>
                    each == shard ? QueueNote.Of(reader).Without(sequences).AddTo(default).ToArray() : null,
                token);
            await Workers.NoteChangeAsync(shard, token);
        }

        foreach (var (bucket, key, entry, record) in queued.Where(one => !one.Entry.IsRecorded))
        {
            ItemState state = skips ? ItemState.Skipped : ItemState.Retrying;
            Add(new FailedItem(bucket, $"{key}", ChangeRecords.VersionIdOf(record!), state, entry.Cause!));
        }
    }

    protected override async Task<FailureCursor?> VisitSetAsideAsync(FailureCursor cursor, CancellationToken token)
    {
        await using var connection = new EventConnection(Services, Target);
        var (names, isTruncated) = await _letters.ListAsync(cursor.Key, PageItems, token);
        foreach (string name in names)
        {
            if (await _letters.ReadAsync(name, token) is { } letter && Query.Matches(letter.Bucket, letter.Key))
            {
                var (state, cause) = Query.Action switch
                {
                    FailureAction.Retry => await ResendAsync(connection, letter, token),
                    FailureAction.Skip => (ItemState.Skipped, letter.Reason),
                    _ => (ItemState.SetAside, letter.Reason),
                };
                if (state != ItemState.SetAside)
                {
                    await _letters.RemoveAsync(name, token);
                }

                Add(new FailedItem(letter.Bucket, letter.Key, letter.VersionId, state, cause));
            }

            cursor = cursor with { Key = name };
            if (IsPageFull)
            {
                return cursor;
            }
        }

        return isTruncated ? cursor : null;
    }

    private async Task<(ItemState, string)> ResendAsync(
        EventConnection connection, DeadLetter letter, CancellationToken token)
    {
        bool changesKey = !Notifier.IsMirror(Services, Target) || await IsLatestAsync(letter, token);
        try
        {
            await connection.SendAsync(letter.Message with { ChangesKey = changesKey }, token);
            Services.Metrics.Attempted(Target.Name, "sent");
            return (ItemState.Delivered, letter.Reason);
        }
        catch (Exception fault) when (!token.IsCancellationRequested)
        {
            Services.Metrics.Attempted(Target.Name, "failed");
            return (ItemState.SetAside, TargetRetries.Describe(fault));
        }
    }

    /// <summary>An old event must not replace a newer one in a mirror of the keys.</summary>
    private async Task<bool> IsLatestAsync(DeadLetter letter, CancellationToken token)
    {
        var key = new ObjectKey(Encoding.UTF8.GetBytes(letter.Key));
        ObjectVersion? current = await Services.Metadata.FindBucketAsync(letter.Bucket, token) is { } bucket
            ? (await Services.Metadata.FindObjectAsync(bucket, key, token)).OrAbsent()
            : null;
        return current is null or { IsDeleteMarker: true }
            ? letter.Message.RemovesKey
            : current.ETag == letter.ETag && (current.IsNull || VersionIds.Format(current) == letter.VersionId);
    }
}
