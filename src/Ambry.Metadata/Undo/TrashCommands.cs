using Ambry.Metadata.Commands;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Undo;

/// <summary>
/// Applies the commands of undo. A reference moves from a version to a row, and from there to its release, each in one
/// write set and never back. A row, its entry and its bucket's tally change together. The commands also work for
/// deleted buckets. Stateless.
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
        if (context.Attribution is not { } removal || version.IsDeleteMarker)
        {
            await context.ReleaseAsync(version, token);
            return;
        }

        bool isReplaced = successor is { IsDeleteMarker: false } && !ReferenceEquals(successor, version);
        long content = successor?.Blob.Id == version.Blob.Id ? 0 : version.SizeBytes;
        byte[] at = TrashKeys.Row(bucket, key, context.Number);
        byte[] row = TrashCodec.EncodeRow(removal, isReplaced, version);
        long stored = at.Length + row.Length + key.Bytes.Length + EntryBytes;
        var entry = new TrashEntry(key, version.ReferenceId, version.Blob, content, stored);
        context.Writes.Set(at, row);
        context.Writes.Set(TrashKeys.Order(bucket, removal.At, context.Number), TrashCodec.Encode(entry));

        var tally = await ReadTallyAsync(context, bucket, token);
        var oldest = tally.Rows > 0 && tally.Oldest < removal.At ? tally.Oldest : removal.At;
        Write(context, bucket, Count(tally, entry, 1) with { Oldest = oldest, Added = tally.Added + 1 });
    }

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
        context.Attribution = command.Attribution;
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
        if (await FindEntryAsync(context, bucket, key, id, token) is not { } item)
        {
            return new CommandOutcome(MetadataError.NoSuchKey);
        }

        var entry = await ReleaseAsync(context, bucket, item, skipsRetention: true, token);
        var tally = Advance(Count(await ReadTallyAsync(context, bucket, token), entry, -1), horizon);
        var removedAt = TrashKeys.TimeOfOrder(item.Key.Span);
        Write(context, bucket, tally.Erased > removedAt ? tally : tally with { Erased = removedAt });
        bool isShared = entry.Blob.OwningKey is not null
            || await context.IsAnyAsync(StateKeys.ReferencePrefix(entry.Blob.Id), token);
        return new CommandOutcome(MetadataError.None, Number: isShared ? 1UL : 0);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, ShareTrashCommand command, CancellationToken token)
    {
        var (bucket, key, id) = command;
        if (await FindEntryAsync(context, bucket, key, id, token) is not { } item)
        {
            return new CommandOutcome(MetadataError.NoSuchKey);
        }

        var entry = TrashCodec.Entry(item.Value);
        if (entry.Blob.OwningKey is null && !await context.IsAnyAsync(StateKeys.ReferencePrefix(entry.Blob.Id), token))
        {
            ReferenceCommands.BeginSet(context, bucket, key, entry.Blob.Id, entry.ReferenceId);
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

    private static async ValueTask<ShardItem?> FindEntryAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, ulong id, CancellationToken token)
    {
        byte[] at = TrashKeys.Row(bucket, key, id);
        if (await context.Writes.GetAsync(at, token) is not { } row)
        {
            return null;
        }

        byte[] order = TrashKeys.Order(bucket, TrashCodec.Row(at, row).Removal.At, id);
        return new ShardItem(order, await context.Writes.GetAsync(order, token) ?? default);
    }

    private static async ValueTask<TrashEntry> ReleaseAsync(
        ApplyContext context, BucketId bucket, ShardItem item, bool skipsRetention, CancellationToken token)
    {
        var entry = TrashCodec.Entry(item.Value);
        context.Writes.Remove(item.Key);
        context.Writes.Remove(TrashKeys.Row(bucket, entry.Key, TrashKeys.IdOfOrder(item.Key.Span)));
        await context.ReleaseAsync(entry.Blob, entry.ReferenceId, skipsRetention, token);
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
