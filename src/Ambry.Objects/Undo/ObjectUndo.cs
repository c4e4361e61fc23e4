using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Undo;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Undo;

/// <summary>
/// Lists, restores and erases the objects that undo keeps, in bounded steps; see ADR 0122. The caller authorizes. A
/// step throws <see cref="IOException"/> for a fault that may pass, and may then be repeated. Thread safe.
/// </summary>
public sealed class ObjectUndo
{
    public const int PageRowsMax = 1000;

    /// <summary>Bounds a page of a listing whose filter rejects most rows.</summary>
    internal const int ExaminedRowsMax = 20 * PageRowsMax;

    /// <summary>Enough to share the syncs of the shards. A peer takes 128 small requests at once.</summary>
    private const int InFlight = 96;

    /// <summary>A longer pause separates two runs of deletions.</summary>
    private const int RunPauseMinutes = 10;

    private readonly ShardedMetadataStore _metadata;
    private readonly IBlobRouter _router;
    private readonly KeyRestores _keys;

    internal ObjectUndo(ShardedMetadataStore metadata, IBlobRouter router, KeyRestores keys) =>
        (_metadata, _router, _keys) = (metadata, router, keys);

    /// <inheritdoc cref="Trash.Policy"/>
    public UndoPolicy? Policy => _metadata.Trash.Policy;

    public RemovalEvents Events => new(_metadata.Trash, this);

    public HiddenMarkers Markers => new(_metadata.Trash);

    /// <summary>Lists the rows that were removed since a time. A page may be short, and not the last.</summary>
    public async ValueTask<TrashPage> ListAsync(
        TrashRange range, DateTimeOffset? since, int rowsMax, CancellationToken token)
    {
        (List<TrashRow> rows, int examined) = ([], 0);
        (TrashRow? last, TrashRow? next) = (null, null);
        await foreach (var row in _metadata.Trash.WalkAsync(range, token))
        {
            if (rows.Count >= rowsMax || examined++ == ExaminedRowsMax)
            {
                next = last;
                break;
            }

            last = row;
            if (!(row.Removal.At < since))
            {
                rows.Add(row);
            }
        }

        return new(rows, next, await MissedKeys.FindHorizonAsync(_metadata, range, token));
    }

    /// <summary>Returns for each row what its key has now.</summary>
    public Task<List<KeyContent>> ReadStatesAsync(
        BucketRecord bucket, IEnumerable<TrashRow> rows, CancellationToken token) =>
        RunAllAsync(rows, async row => row.IsReturned
            ? KeyContent.Same
            : await _keys.FindAsync(bucket, row.Key, token) switch
            {
                null or { IsDeleteMarker: true } => KeyContent.Absent,
                var current => current.Blob.Id == row.Version.Blob.Id ? KeyContent.Same : KeyContent.Other,
            });

    /// <summary>Restores the next keys.</summary>
    /// <param name="cursor">Null at first.</param>
    public async ValueTask<RestoreStep> RestoreAsync(
        RestorePlan plan, RestoreCursor? cursor, RestoreCheck check, CancellationToken token)
    {
        var choice = new RestoreChoice(_metadata, _keys, plan, check, token);
        var next = await choice.ChooseAsync(cursor);

        // Read after the rows: a sweep that has taken one of them has also advanced the horizon.
        if (plan.At is { } moment && await _metadata.Trash.FindHorizonAsync(plan.Source.Bucket, token) is var horizon
            && moment < horizon)
        {
            return new RestoreStep([], Next: null) { MissedHorizon = horizon };
        }

        if (plan.DeletesNewer && await _metadata.Trash.FindErasedAsync(plan.Source.Bucket, token) is var erased
            && plan.At < erased)
        {
            return new RestoreStep([], Next: null) { MissedHorizon = erased };
        }

        ChangeOrigin.Current = (ChangeOrigin.Current ?? new(ChangeCause.Other)).AsUndo();
        var missed = next is null ? await MissedKeys.ListAsync(_metadata, plan, token) : [];
        return new RestoreStep([.. await RunAllAsync(choice.Work, run => run()), .. missed], next);
    }

    /// <summary>Releases rows of a range now. Returns those whose content other references may still hold.</summary>
    public async Task<List<TrashRow>> EraseAsync(
        TrashRange range, IReadOnlyList<TrashRow> rows, CancellationToken token)
    {
        var areShared = await RunAllAsync(
            rows, row => _metadata.Trash.EraseAsync(range.Bucket, row, range.Prefix.IsEmpty, token).AsTask());
        return [.. rows.Where((_, at) => areShared[at])];
    }

    /// <summary>
    /// Releases the kept delete markers of a page's keys, after its versions were erased. A key that still has a kept
    /// version keeps its markers, because a restore would otherwise show an object that was hidden.
    /// </summary>
    /// <param name="range">The range of the page. Without its markers, nothing is released.</param>
    public async Task EraseMarkersAsync(
        TrashRange range, IReadOnlyList<TrashRow> page, Func<TrashRow, bool> mayErase, CancellationToken token)
    {
        // The markers of the first key may have been on an earlier page.
        var keys = page.Where((row, at) => range.HasMarkers && (at == 0 || row.Version.IsDeleteMarker))
            .Select(row => row.Key).Distinct();
        var markers = await RunAllAsync(keys, async key =>
        {
            List<TrashRow> found = [];
            var whole = new TrashRange(range.Bucket, key.Bytes, IsKey: true) { HasMarkers = true };
            await foreach (var row in _metadata.Trash.WalkAsync(whole, token))
            {
                if (!row.Version.IsDeleteMarker)
                {
                    return [];
                }

                found.Add(row);
            }

            return found;
        });
        await EraseAsync(range, [.. markers.SelectMany(rows => rows).Where(mayErase)], token);
    }

    /// <summary>Returns the blobs of other objects that a row's version has as shared parts.</summary>
    public async Task<List<BlobId>> ListSourcesAsync(TrashRow row, CancellationToken token)
    {
        if (row.Version.Blob.Id.Kind != BlobKind.Composite)
        {
            return [];
        }

        var list = await _router.GetPartsAsync(row.Version.Blob.Id, ReadScope.IncludeDeleted, token);
        var reads = await RunAllAsync(
            list.Parts.Where(part => part.Id.Kind == BlobKind.Loan),
            part => _router.GetPropertiesAsync(part.Id, ReadScope.IncludeDeleted, token).AsTask());
        if (reads.Select(read => read.Error).Append(list.Error).Except([RouterError.None, RouterError.NotFound]).Any())
        {
            throw new IOException("the parts of an object cannot be read");
        }

        return [.. reads.Select(read => ObjectBlobMetadata.TryDecode(read.UserMetadata, out var part)
            ? part!.SharedPart?.Blob
            : null).OfType<BlobId>()];
    }

    /// <summary>Returns a time in the pause before a bucket's last run of deletions; null without any.</summary>
    public async Task<DateTimeOffset?> FindLastRunAsync(BucketRecord bucket, CancellationToken token)
    {
        var minutes = await _metadata.Trash.WalkAsync(new(bucket, default) { HasMarkers = true }, token)
            .Where(row => !row.IsReplaced)
            .Select(row => row.Removal.At.ToUnixTimeSeconds() / 60).ToHashSetAsync(null, token);
        return minutes.Count == 0 ? null : DateTimeOffset.UnixEpoch.AddMinutes(
            minutes.OrderDescending().Aggregate((first, next) => first - next <= RunPauseMinutes ? next : first) - 1);
    }

    /// <summary>Whether a plan's source lacks a key that an earlier bucket of its name has lost.</summary>
    public async Task<bool> LacksAnyAsync(RestorePlan plan, BucketRecord earlier, CancellationToken token)
    {
        var lost = _metadata.Trash.WalkAsync(plan.Source with { Bucket = earlier }, token)
            .Where(row => !row.IsReplaced && plan.Selects(row.Removal));
        await foreach (var rows in lost.Chunk(InFlight).WithCancellation(token))
        {
            if ((await RunAllAsync(rows, row => _keys.FindAsync(plan.Source.Bucket, row.Key, token).AsTask()))
                .Contains(null))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether undo may have forgotten a delete marker that hid one of the plan's versions.</summary>
    public async Task<bool> MayLackMarkersAsync(RestorePlan plan, CancellationToken token) =>
        plan.HasHistory && await _metadata.Trash.WalkAsync(plan.Source, token)
            .AnyAsync(row => KeyHistory.Concerns(plan, row) && HistoryRestore.IsUncertain(plan, row), token);

    /// <summary>Returns the horizon if deletions that the plan selects may no longer be kept.</summary>
    public async Task<DateTimeOffset?> FindGapAsync(RestorePlan plan, CancellationToken token) =>
        plan is { Id: null, At: null } && await _metadata.Trash.FindHorizonAsync(plan.Source.Bucket, token) is var end
        && !(plan.Since > end) && end > plan.Source.Bucket.CreatedAt
            ? end
            : null;

    /// <summary>Returns for each blob of an erased object whether its content can be overwritten.</summary>
    public Task<List<ErasedContent>> FindRemainsAsync(IEnumerable<BlobId> blobs, CancellationToken token) =>
        RunAllAsync(blobs, async blob => (await _router.GetPropertiesAsync(blob, token)).Error switch
        {
            RouterError.None => ErasedContent.Live,
            RouterError.NotFound => await FindRetainedAsync(blob, token),
            _ => ErasedContent.Unknown,
        });

    internal static async Task<List<TResult>> RunAllAsync<T, TResult>(IEnumerable<T> items, Func<T, Task<TResult>> run)
    {
        List<TResult> results = [];
        foreach (var some in items.Chunk(InFlight))
        {
            results.AddRange(await Task.WhenAll(some.Select(run)));
        }

        return results;
    }

    /// <summary>A deleted list is always retained. Its own parts were deleted alike, so one stands for all.</summary>
    private async Task<ErasedContent> FindRetainedAsync(BlobId deleted, CancellationToken token)
    {
        if (deleted.Kind != BlobKind.Composite)
        {
            return ToState((await _router.GetPropertiesAsync(deleted, ReadScope.IncludeDeleted, token)).Error);
        }

        var list = await _router.GetPartsAsync(deleted, ReadScope.IncludeDeleted, token);
        return list.Error != RouterError.None ? ToState(list.Error)
            : list.Parts.Where(part => part.Id.Kind != BlobKind.Loan).ToList() is [.., var last]
                ? await FindRetainedAsync(last.Id, token)
                : ErasedContent.Gone;

        static ErasedContent ToState(RouterError error) => error switch
        {
            RouterError.None => ErasedContent.Retained,
            RouterError.NotFound => ErasedContent.Gone,
            _ => ErasedContent.Unknown,
        };
    }
}
