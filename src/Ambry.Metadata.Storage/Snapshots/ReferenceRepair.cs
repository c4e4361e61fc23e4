using System.Runtime.CompilerServices;
using Ambry.Log;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Quotas;
using Ambry.Metadata.State;
using Ambry.Metadata.Undo;
using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// Completes the reference sets of a restored metadata store. The shards of a backup reflect different moments, so a
/// set may lack a copy or shared part in another shard, and deleting the owning key would destroy the content of both.
/// A reference without a key stays: it leaks a blob but loses none. Rationale: docs/adr/0011-holders-in-backups.md.
/// Used once, before the store serves requests.
/// </summary>
/// <param name="shards">All shards, by number.</param>
/// <param name="index">At least every shard's index. Changes are applied after it.</param>
internal sealed class ReferenceRepair(IReadOnlyList<IShardState> shards, long index)
{
    private const int PageItems = 512;

    private static readonly byte[] Present = [1];

    /// <summary>Objects that a newer composite may be made of.</summary>
    private readonly HashSet<BlobId> _pieces = [];

    /// <summary>The tables that <see cref="AddAsync"/> takes, in order: owning keys, then references.</summary>
    public static IReadOnlyList<byte> Tables { get; } = [StateKeys.OwningKeyOfTable, StateKeys.ReferenceTable];

    /// <summary>The index of the last change.</summary>
    public long Index { get; private set; } = index;

    /// <summary>The number of missing references added.</summary>
    public long Added { get; private set; }

    /// <summary>Adds a shard's references as read at the end of the backup.</summary>
    /// <exception cref="CorruptRecordException">An item belongs to another table.</exception>
    /// <exception cref="IOException">The disk has no room.</exception>
    public async ValueTask AddAsync(int shard, IReadOnlyList<ShardItem> items, CancellationToken token)
    {
        var context = await BeginAsync(shards[shard], token).ConfigureAwait(false);
        foreach (var item in items)
        {
            if (item.Key.Length <= BlobId.EncodedLength || !BlobId.TryRead(item.Key.Span[1..], out var blob)
                || !Tables.Contains(item.Key.Span[0]))
            {
                throw new CorruptRecordException("The backup has a reference that does not decode.");
            }

            if (await context.Writes.GetAsync(item.Key, token).ConfigureAwait(false) is not null)
            {
                continue;
            }

            if (item.Key.Span[0] == StateKeys.OwningKeyOfTable)
            {
                var (bucket, key) = StoredValues.OwningKey(item.Value);
                await BeginSetAsync(context, blob, bucket, key, token).ConfigureAwait(false);
            }
            else
            {
                context.Writes.Set(item.Key, item.Value);
                Added++;
            }
        }

        await ApplyAsync(shards[shard], context, token).ConfigureAwait(false);
    }

    /// <summary>Adds a reference for every copy in the store.</summary>
    /// <exception cref="IOException">The disk has no room.</exception>
    public async ValueTask AddCopiesAsync(CancellationToken token)
    {
        byte[] tables = [StateKeys.ObjectTable, StateKeys.TrashTable];
        foreach (var (shard, table) in shards.SelectMany(_ => tables, (shard, table) => (shard, table)))
        {
            ReadOnlyMemory<byte> from = StateKeys.Table(table);
            while (!from.IsEmpty)
            {
                var items = await shard.ScanAsync(
                    from, StateKeys.Table((byte)(table + 1)), PageItems, token).ConfigureAwait(false);
                await AddCopiesAsync(items, token).ConfigureAwait(false);
                from = items.Count < PageItems ? default : (byte[])[.. items[^1].Key.Span, 0];
            }
        }
    }

    /// <summary>
    /// Records that shared parts may lack their references, so a seemingly unreferenced blob may be in use.
    /// </summary>
    /// <exception cref="IOException">The store has no room for the mark.</exception>
    public async ValueTask MarkIncompleteAsync(CancellationToken token)
    {
        var context = new ApplyContext(new WriteSet(shards[0])) { Number = (ulong)(Index + 1) << 16 };
        var put = new PutSettingCommand(MetadataIdentityRecord.Rebuilt, Present, Expected: null);
        var outcome = await SettingCommands.ApplyAsync(context, put, token).ConfigureAwait(false);
        if (outcome.Error != MetadataError.None)
        {
            throw new IOException($"That the backup lacks references cannot be noted: {outcome.Error}.");
        }

        await ApplyAsync(shards[0], context, token).ConfigureAwait(false);
    }

    private async ValueTask AddCopiesAsync(IReadOnlyList<ShardItem> versions, CancellationToken token)
    {
        var copies = versions.Select(Read).Where(used => used.Blob?.OwningKey is not null);
        foreach (var group in copies.GroupBy(copy => ShardOf(copy.Blob!.OwningKey!)))
        {
            var context = await BeginAsync(shards[group.Key], token).ConfigureAwait(false);
            foreach (var (referenceId, blob) in group)
            {
                byte[] added = StateKeys.ReferenceId(blob!.Id, referenceId);
                if (await context.Writes.GetAsync(added, token).ConfigureAwait(false) is null)
                {
                    var owningKey = blob.OwningKey!;
                    await BeginSetAsync(context, blob.Id, owningKey.Bucket.Id, owningKey.Key, token)
                        .ConfigureAwait(false);
                    context.Writes.Set(added, Present);
                    Added++;
                }
            }

            await ApplyAsync(shards[group.Key], context, token).ConfigureAwait(false);
        }
    }

    public static async ValueTask<ApplyContext> BeginAsync(IShardState shard, CancellationToken token)
    {
        var writes = new WriteSet(shard);
        var counters = await UsageCounters.OpenAsync(writes, token).ConfigureAwait(false);
        return new ApplyContext(writes) { Counters = counters };
    }

    /// <summary>Applies a repair at the next index.</summary>
    public async ValueTask ApplyAsync(IShardState shard, ApplyContext context, CancellationToken token)
    {
        context.Counters?.Flush();
        if (context.Writes.Changes.Count == 0)
        {
            return;
        }

        var refusal = await shard.WaitForRoomAsync(token).ConfigureAwait(false);
        if (refusal != MetadataError.None)
        {
            throw new IOException($"The references of blobs cannot be written: {refusal}.");
        }

        shard.Apply(++Index, context.Writes.Changes);
    }

    /// <summary>
    /// Prepares a set for a reference unknown to the owning shard. The owning key needed no set so far and must now be
    /// in it too.
    /// </summary>
    private async ValueTask BeginSetAsync(
        ApplyContext context, BlobId blob, BucketId bucket, ObjectKey key, CancellationToken token)
    {
        context.KeepOwningKey(blob, bucket, key);
        if (await context.IsAnyAsync(StateKeys.ReferencePrefix(blob), token).ConfigureAwait(false))
        {
            return;
        }

        if (await FindFirstReferenceAsync(context.Writes, blob, bucket, key, token).ConfigureAwait(false) is { } first)
        {
            context.Writes.Set(StateKeys.ReferenceId(blob, first), Present);
        }
        else if (blob.Kind == BlobKind.Composite)
        {
            await KeepPiecesAsync(context, blob, bucket, key, token).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// The reference id of the version that the blob was written for; null if that version is absent.
    /// </summary>
    private static async ValueTask<Guid?> FindFirstReferenceAsync(
        WriteSet writes, BlobId blob, BucketId bucket, ObjectKey key, CancellationToken token)
    {
        var versions = WalkAsync(writes, StateKeys.Object(bucket, key), StateKeys.OlderEnd(bucket, key), token)
            .Concat(WalkAsync(writes, TrashKeys.Begin(bucket, key.Span), TrashKeys.End(bucket, key.Span), token));
        await foreach (var version in versions.ConfigureAwait(false))
        {
            var (referenceId, used) = Read(version);
            if (used is { OwningKey: null } && used.Id == blob)
            {
                return referenceId;
            }
        }

        return null;
    }

    /// <summary>
    /// Handles a composite written after its owning shard was read. It may consist of blobs that the shard has under
    /// the same key: the object before an append, or the parts of a since completed upload. Deleting either side must
    /// not destroy the other. So the object and the composite reference each other permanently, and the uploads are
    /// dropped without queueing their parts.
    /// </summary>
    /// <remarks>A blob that already has a reference set was shared or copied, and is never taken over.</remarks>
    private async ValueTask KeepPiecesAsync(
        ApplyContext context, BlobId composite, BucketId bucket, ObjectKey key, CancellationToken token)
    {
        var found = await VersionChain.FindAsync(context, bucket, key, VersionRef.Null, token).ConfigureAwait(false);
        if (found?.Version is { Kind: VersionKind.Object, Blob: { OwningKey: null } old } version
            && (_pieces.Contains(old.Id)
                || !await context.IsAnyAsync(StateKeys.ReferencePrefix(old.Id), token).ConfigureAwait(false)))
        {
            _pieces.Add(old.Id);
            context.KeepOwningKey(old.Id, bucket, key);
            context.Writes.Set(StateKeys.ReferenceId(old.Id, version.ReferenceId), Present);
            context.Writes.Set(StateKeys.ReferenceId(old.Id, composite.Uuid), Present);
            context.Writes.Set(StateKeys.ReferenceId(composite, old.Id.Uuid), Present);
        }

        byte[] behind = [.. key.Span, 0];
        foreach (byte table in (byte[])[StateKeys.PartTable, StateKeys.UploadTable])
        {
            var rows = WalkAsync(
                context.Writes,
                StateKeys.Name(table, bucket, key.Span),
                StateKeys.Name(table, bucket, behind),
                token);
            await foreach (var row in rows.ConfigureAwait(false))
            {
                var usage = table == StateKeys.PartTable ? Usage.Of(StoredValues.Part(row.Value)) : default;
                context.Remove(row.Key.ToArray(), usage);
            }
        }

        if (context.Counters is { } counters)
        {
            await counters.ChargeReportedAsync(isForced: false, token).ConfigureAwait(false);
        }
    }

    /// <summary>The caller may remove returned items during the scan.</summary>
    public static async IAsyncEnumerable<ShardItem> WalkAsync(
        WriteSet writes,
        ReadOnlyMemory<byte> from,
        ReadOnlyMemory<byte> to,
        [EnumeratorCancellation] CancellationToken token)
    {
        while (!from.IsEmpty)
        {
            var page = await writes.ScanAsync(from, to, PageItems, token).ConfigureAwait(false);
            foreach (var item in page)
            {
                yield return item;
            }

            from = page.Count < PageItems ? default : (byte[])[.. page[^1].Key.Span, 0];
        }
    }

    private int ShardOf(OwningKey owningKey) => SlotMap.ShardOf(owningKey.Bucket, owningKey.Key, shards.Count);

    private static (Guid ReferenceId, BlobReference? Blob) Read(ShardItem version) =>
        VersionCodec.TryReadBlobReference(
            TrashCodec.VersionIn(version.Key.Span, version.Value).Span, out var referenceId, out var blob)
            ? (referenceId, blob)
            : throw new CorruptRecordException("A version of an object does not decode.");
}
