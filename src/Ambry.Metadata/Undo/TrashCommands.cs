using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Undo;

/// <summary>
/// Applies the commands of undo. A reference moves from a version to a row, and from there to its release or back to
/// its version, each in one write set. A row, its entry and its bucket's tally change together. The commands also work
/// for deleted buckets. Stateless.
/// </summary>
internal static class TrashCommands
{
    /// <summary>About the size of an entry without the object's key.</summary>
    private const int EntryBytes = 80;

    /// <summary>Takes over the reference of a version that has left its chain, or else releases it.</summary>
    /// <param name="successor">The version that takes its place; itself if it lives on under another key.</param>
    public static async ValueTask KeepAsync(
        ApplyContext context,
        BucketId bucket,
        ObjectKey key,
        ObjectVersion version,
        ObjectVersion? successor,
        CancellationToken token)
    {
        if (context.Attribution is not { } removal
            || (version.IsDeleteMarker && context.Markers == MarkerRemoval.Forgotten))
        {
            await context.ReleaseAsync(version, token);
            return;
        }

        bool isReplaced = (successor is { IsDeleteMarker: false } && !ReferenceEquals(successor, version))
            || (version.IsDeleteMarker && context.Markers == MarkerRemoval.Replaced);
        var row = new TrashRow(key, context.Number, removal, isReplaced, version)
        {
            KnowsMarkers = context.Markers != MarkerRemoval.Forgotten,
        };
        long content = successor?.Blob.Id == version.Blob.Id ? 0 : version.SizeBytes;
        var (at, value, order) =
            (TrashKeys.Row(bucket, key, row.Id), TrashCodec.Encode(row), TrashKeys.Order(bucket, row));
        long stored = at.Length + value.Length + key.Bytes.Length + EntryBytes;
        var entry = new TrashEntry(
            key, version.ReferenceId, version.IsDeleteMarker ? null : version.Blob, content, stored);
        context.Writes.Set(at, value);
        context.Writes.Set(order, TrashCodec.Encode(entry));

        var (tally, due) = (await ReadTallyAsync(context, bucket, token), TrashKeys.TimeOfOrder(order));
        var oldest = tally.Rows > 0 && tally.Oldest < due ? tally.Oldest : due;
        Write(context, bucket, Count(tally, entry, 1) with { Oldest = oldest, Added = tally.Added + 1 });
    }

    /// <summary>Passes a row's reference back to its version. The row stays, so a scan still meets it.</summary>
    public static async ValueTask ReturnAsync(
        ApplyContext context, BucketId bucket, TrashRow row, CancellationToken token)
    {
        byte[] order = TrashKeys.Order(bucket, row);
        var entry = TrashCodec.Entry(await context.Writes.GetAsync(order, token) ?? default);
        context.Writes.Set(TrashKeys.Row(bucket, row.Key, row.Id), TrashCodec.Encode(row with { IsReturned = true }));
        context.Writes.Set(order, TrashCodec.Encode(entry with { Blob = null, ContentBytes = 0 }));
        var tally = await ReadTallyAsync(context, bucket, token);
        Write(context, bucket, tally with { ContentBytes = tally.ContentBytes - entry.ContentBytes });
    }

    public static async ValueTask<TrashRow?> FindRowAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, ulong id, CancellationToken token) =>
        TrashKeys.Row(bucket, key, id) is var at && await context.Writes.GetAsync(at, token) is { } stored
            ? TrashCodec.Row(at, stored)
            : null;

    public static void KeepBucket(ApplyContext context, BucketRecord bucket)
    {
        if (context.Attribution is { } removal)
        {
            var brief = BucketSettings.WithoutDocuments(bucket) with { Documents = BucketSettings.NoDocuments };
            context.Writes.Set(TrashKeys.Bucket(bucket.Id), TrashCodec.Encode(new TrashedBucket(brief, removal)));
            context.Writes.Set(TrashKeys.Settings(bucket.Id), TrashCodec.Encode(new TrashedBucket(bucket, removal)));
        }
    }

    public static ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, RetainCommand command, CancellationToken token)
    {
        var inner = command.Inner is InContextCommand wrapped ? wrapped.Inner : command.Inner;
        context.Attribution = command.Attribution;

        // No client's deletion has this condition.
        context.Markers = command.Kind == CommandKind.Retain ? MarkerRemoval.Forgotten
            : inner is DeleteVersionCommand { Condition.IfNoneMatch: "*" } ? MarkerRemoval.Replaced
            : MarkerRemoval.Deleted;
        return CommandTable.ApplyAsync(context, command.Inner, token);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, SweepTrashCommand command, CancellationToken token)
    {
        var bucket = command.Bucket;
        var tally = await ReadTallyAsync(context, bucket, token);
        if (tally.Rows == 0)
        {
            return CommandOutcome.Done;
        }

        // Starting at the oldest time skips the range of the entries that were removed before.
        byte[] end = TrashKeys.Order(bucket, DateTimeOffset.MaxValue, ulong.MaxValue);
        var entries = await context.Writes.ScanAsync(
            TrashKeys.Order(bucket, tally.Oldest, 0), end, command.RowsMax + 1, token);
        int released = 0;
        foreach (var item in entries)
        {
            var time = TrashKeys.TimeOfOrder(item.Key.Span);
            tally = tally with { Oldest = time };
            if (time >= command.Before || released == command.RowsMax)
            {
                break;
            }

            var entry = await ReleaseAsync(context, bucket, item, skipsRetention: !command.IsEarly, token);
            tally = Advance(Count(tally, entry, -1), time < command.Now ? time : command.Now);
            released++;
        }

        Write(context, bucket, tally);
        return new CommandOutcome(MetadataError.None, Number: (ulong)released);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, EraseTrashCommand command, CancellationToken token)
    {
        var (bucket, key, id, horizon) = command;
        if (await FindEntryAsync(context, bucket, key, id, token) is not var (row, item))
        {
            return new CommandOutcome(MetadataError.NoSuchKey);
        }

        var entry = await ReleaseAsync(context, bucket, item, skipsRetention: true, token);
        var tally = Advance(Count(await ReadTallyAsync(context, bucket, token), entry, -1), horizon);
        var removedAt = row.Removal.At;
        Write(context, bucket, tally.Erased > removedAt ? tally : tally with { Erased = removedAt });
        bool isShared = entry.Blob is not { } blob ? !row.Version.IsDeleteMarker
            : blob.OwningKey is not null || await context.IsAnyAsync(StateKeys.ReferencePrefix(blob.Id), token);
        return new CommandOutcome(MetadataError.None, Number: isShared ? 1UL : 0);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, ShareTrashCommand command, CancellationToken token)
    {
        var (bucket, key, id) = command;
        if (await FindEntryAsync(context, bucket, key, id, token) is not var (_, item))
        {
            return new CommandOutcome(MetadataError.NoSuchKey);
        }

        var entry = TrashCodec.Entry(item.Value);
        if (entry.Blob is { OwningKey: null, Id: var blob }
            && !await context.IsAnyAsync(StateKeys.ReferencePrefix(blob), token))
        {
            ReferenceCommands.BeginSet(context, bucket, key, blob, entry.ReferenceId);
        }

        // The content now counts as the restored object's.
        var tally = await ReadTallyAsync(context, bucket, token);
        context.Writes.Set(item.Key.ToArray(), TrashCodec.Encode(entry with { ContentBytes = 0 }));
        Write(context, bucket, tally with { ContentBytes = tally.ContentBytes - entry.ContentBytes });
        return CommandOutcome.Done;
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, ForgetTrashCommand command, CancellationToken token)
    {
        context.Writes.Remove(TrashKeys.Bucket(command.Bucket));
        context.Writes.Remove(TrashKeys.Settings(command.Bucket));
        if ((await ReadTallyAsync(context, command.Bucket, token)).Rows == 0
            && await context.IsClosedAsync(command.Bucket, token))
        {
            context.Writes.Remove(TrashKeys.Tally(command.Bucket));
        }

        return CommandOutcome.Done;
    }

    private static async ValueTask<(TrashRow Row, ShardItem Entry)?> FindEntryAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, ulong id, CancellationToken token)
    {
        if (await FindRowAsync(context, bucket, key, id, token) is not { } row)
        {
            return null;
        }

        byte[] order = TrashKeys.Order(bucket, row);
        return (row, new ShardItem(order, await context.Writes.GetAsync(order, token) ?? default));
    }

    private static async ValueTask<TrashEntry> ReleaseAsync(
        ApplyContext context, BucketId bucket, ShardItem item, bool skipsRetention, CancellationToken token)
    {
        var entry = TrashCodec.Entry(item.Value);
        context.Writes.Remove(item.Key);
        context.Writes.Remove(TrashKeys.Row(bucket, entry.Key, TrashKeys.IdOfOrder(item.Key.Span)));
        if (entry.Blob is { } blob)
        {
            await context.ReleaseAsync(blob, entry.ReferenceId, skipsRetention, token);
        }

        return entry;
    }

    private static TrashTally Count(TrashTally tally, TrashEntry entry, int sign) => tally with
    {
        Rows = tally.Rows + sign,
        ContentBytes = tally.ContentBytes + (sign * entry.ContentBytes),
        StoredBytes = tally.StoredBytes + (sign * entry.StoredBytes),
    };

    private static TrashTally Advance(TrashTally tally, DateTimeOffset horizon) =>
        horizon > tally.Horizon ? tally with { Horizon = horizon } : tally;

    private static async ValueTask<TrashTally> ReadTallyAsync(
        ApplyContext context, BucketId bucket, CancellationToken token) =>
        TrashCodec.Tally(await context.Writes.GetAsync(TrashKeys.Tally(bucket), token));

    private static void Write(ApplyContext context, BucketId bucket, TrashTally tally) =>
        context.Writes.Set(TrashKeys.Tally(bucket), TrashCodec.Encode(tally));
}
