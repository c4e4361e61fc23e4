using System.Runtime.CompilerServices;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata.Undo;

/// <summary>
/// Reads the facts that the deletion log copies into the blob store; see ADR 0156. A method throws
/// <see cref="IOException"/> if a shard is unavailable. Thread safe.
/// </summary>
public sealed class DeletionSource
{
    private const int PageRows = 1024;
    private const int InFlight = 32;

    /// <summary>One query passes this many references of other blobs at most.</summary>
    private const int SkimmedReferences = 64;

    /// <summary>A larger set gets a reference that no deletion names, so its blob always counts as needed.</summary>
    private const int ReferencesOfBlobMax = 1024;

    private readonly ShardSet _shards;

    internal DeletionSource(ShardSet shards) => _shards = shards;

    /// <summary>Whether the store may have a log. Release 0.4.0 would restore objects without a notice in it.</summary>
    public async ValueTask<bool> IsLoggedAsync(CancellationToken token) =>
        await _shards.Settings.FindAsync(CommandLevel.SettingName, token) is { } level
        && CommandLevel.Parse(level.Value.Span) >= CommandLevel.History;

    /// <summary>Allows the log if every replica supports it. Earlier releases then refuse the store.</summary>
    public async ValueTask AllowLogAsync(CancellationToken token) =>
        await _shards.Undo.RaiseAsync(_shards.Settings, token);

    /// <summary>Returns a tally's rows that were removed since a time, oldest first.</summary>
    public async IAsyncEnumerable<RowSummary> WalkAsync(
        ShardTally tally, DateTimeOffset since, [EnumeratorCancellation] CancellationToken token)
    {
        byte[] from = TrashKeys.Order(tally.Bucket, since > tally.Tally.Oldest ? since : tally.Tally.Oldest, 0);
        byte[] to = TrashKeys.Order(tally.Bucket, DateTimeOffset.MaxValue, ulong.MaxValue);
        for (bool isMore = true; isMore;)
        {
            var page = await ScanAsync(_shards.All[tally.Shard], from, to, PageRows, token);
            foreach (var row in page.Rows)
            {
                var entry = TrashCodec.Entry(row.Value!.Value);
                var (id, at) = (TrashKeys.IdOfOrder(row.Key.Span), TrashKeys.TimeOfOrder(row.Key.Span));
                yield return new(tally.Shard, id, at, entry.Blob, entry.ReferenceId, entry.ContentBytes)
                {
                    Place = (tally.Bucket, entry.Key),
                };
            }

            isMore = page.IsTruncated;
            from = isMore ? [.. page.Rows[^1].Key.Span, 0] : from;
        }
    }

    /// <summary>Returns the deletions of the rows that have a blob. Each takes one or two queries.</summary>
    public async ValueTask<List<Deletion>> DescribeAsync(IEnumerable<RowSummary> rows, CancellationToken token)
    {
        List<Deletion> deletions = [];
        foreach (var some in rows.Where(row => row.Blob is not null).Chunk(InFlight))
        {
            deletions.AddRange(await Task.WhenAll(some.Select(row => DescribeOneAsync(row, token))));
        }

        return deletions;
    }

    /// <summary>Returns the present reference sets of the rows' blobs. A blob that was never shared has none.</summary>
    public async ValueTask<HashSet<ReferenceKey>> ListReferencesAsync(
        IEnumerable<RowSummary> rows, CancellationToken token)
    {
        HashSet<ReferenceKey> found = [];
        foreach (var ofShard in rows.Where(row => row.Blob is not null).GroupBy(
            row => row.Blob!.OwningKey is { } owner
                ? _shards.ShardOf(owner.Bucket, owner.Key)
                : _shards.All[row.Shard],
            row => row.Blob!.Id))
        {
            await AddSetsAsync(ofShard.Key, [.. ofShard], found, token);
        }

        return found;
    }

    /// <summary>Returns the reference set of a live version's blob.</summary>
    public ValueTask<HashSet<ReferenceKey>> ListReferencesAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, CancellationToken token) =>
        ListReferencesAsync([new(_shards.ShardOf(bucket, key).Number, 0, default, version.Blob, default, 0)], token);

    /// <summary>A row that was released meanwhile counts as replaced, which takes no key away.</summary>
    private async Task<Deletion> DescribeOneAsync(RowSummary summary, CancellationToken token)
    {
        // A key's rows are stored newest first.
        var (shard, (bucket, key)) = (_shards.All[summary.Shard], summary.Place);
        byte[] from = TrashKeys.Row(bucket, key, summary.Id);
        var page = await ScanAsync(shard, from, TrashKeys.End(bucket, key.Span), rowsMax: 2, token);
        List<TrashRow> rows = [.. page.Rows.Select(one => TrashCodec.Row(one.Key.Span, one.Value!.Value))];
        bool isFound = rows.Count > 0 && rows[0].Id == summary.Id;
        bool isReplaced = !isFound || rows[0].IsReplaced;
        var current = isReplaced
            ? null
            : (await ShardSet.RequireAsync(shard, new GetQuery(null, StateKeys.Object(bucket, key)), token)).FirstValue;
        return new(new(summary.Blob!.Id, summary.ReferenceId), summary.At)
        {
            IsReplaced = isReplaced,
            Survivor = current is { } stored
                && StoredValues.Version(stored) is { IsDeleteMarker: false, Blob.OwningKey: not null } copy
                    ? copy.ReferenceId
                    : null,
            Previous = isFound && rows is [{ Version.IsNull: true }, { Version.IsNull: true } previous]
                ? (previous.Version.ReferenceId, previous.Removal.At)
                : null,
        };
    }

    /// <summary>Skips through the table of references, so a shard that shares little answers one query.</summary>
    private static async ValueTask AddSetsAsync(
        IShard shard, HashSet<BlobId> blobs, HashSet<ReferenceKey> found, CancellationToken token)
    {
        var order = Comparer<byte[]>.Create((one, other) => one.AsSpan().SequenceCompareTo(other));
        byte[] end = StateKeys.Table(StateKeys.ReferenceTable + 1);
        byte[] readTo = [];
        foreach (var blob in blobs.OrderBy(StateKeys.ReferencePrefix, order))
        {
            byte[] from = StateKeys.ReferencePrefix(blob);
            if (order.Compare(from, readTo) < 0)
            {
                continue;
            }

            var page = await ScanAsync(shard, from, end, SkimmedReferences, token);
            page = EndsIn(page, blob) ? await ScanAsync(shard, from, end, ReferencesOfBlobMax, token) : page;
            var read = page.Rows.Select(row => StateKeys.ReadReference(row.Key.Span)).ToList();
            found.UnionWith(EndsIn(page, blob) ? [new(blob, Guid.Empty)] : read.Where(one => blobs.Contains(one.Blob)));
            readTo = page.IsTruncated ? StateKeys.ReferencePrefix(read[^1].Blob) : end;
        }

        static bool EndsIn(ShardPage page, BlobId blob) =>
            page.IsTruncated && StateKeys.ReadReference(page.Rows[^1].Key.Span).Blob == blob;
    }

    private static async ValueTask<ShardPage> ScanAsync(
        IShard shard, byte[] from, byte[] to, int rowsMax, CancellationToken token) =>
        await ShardSet.RequireAsync(shard, new ScanQuery(null, from, to, rowsMax), token);
}

/// <summary>A row of undo without its version.</summary>
/// <param name="Blob">Null for a delete marker, and for a version that has returned.</param>
public readonly record struct RowSummary(
    int Shard, ulong Id, DateTimeOffset At, BlobReference? Blob, Guid ReferenceId, long ContentBytes)
{
    internal (BucketId Bucket, ObjectKey Key) Place { get; init; }
}
