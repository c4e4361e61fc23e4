using Ambry.Metadata;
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
    private const int ExaminedRowsMax = 20 * PageRowsMax;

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

        return new(rows, next, await _metadata.Trash.FindHorizonAsync(range.Bucket, token));
    }

    /// <summary>Returns for each row what its key has now.</summary>
    public Task<List<KeyContent>> ReadStatesAsync(
        BucketRecord bucket, IEnumerable<TrashRow> rows, CancellationToken token) =>
        RunAllAsync(rows, async row => await _keys.FindAsync(bucket, row.Key, token) switch
        {
            null or { IsDeleteMarker: true } => KeyContent.Absent,
            var current => current.Blob.Id == row.Version.Blob.Id ? KeyContent.Same : KeyContent.Other,
        });

    /// <summary>Restores the next keys.</summary>
    /// <param name="cursor">Null at first.</param>
    public async ValueTask<RestoreStep> RestoreAsync(
        RestorePlan plan, RestoreCursor? cursor, RestoreCheck check, CancellationToken token)
    {
        bool visitsLive = plan.DeletesNewer || plan.MarkersSince is not null
            || plan is { At: not null, IsInPlace: false };
        cursor ??= new RestoreCursor(IsAtRows: !visitsLive, []);
        List<Func<Task<RestoredKey>>> work = [];
        var next = cursor.IsAtRows
            ? await ChooseRowsAsync(plan, cursor, check, work, token)
            : await ChooseLiveAsync(plan, cursor, check, work, token);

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

        return new RestoreStep(await RunAllAsync(work, run => run()), next);
    }

    /// <summary>Releases rows of a range now. Returns those whose content other references may still hold.</summary>
    public async Task<List<TrashRow>> EraseAsync(
        TrashRange range, IReadOnlyList<TrashRow> rows, CancellationToken token)
    {
        var areShared = await RunAllAsync(
            rows, row => _metadata.Trash.EraseAsync(range.Bucket, row, range.Prefix.IsEmpty, token).AsTask());
        return [.. rows.Where((_, at) => areShared[at])];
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
        var minutes = await _metadata.Trash.WalkAsync(new(bucket, default), token).Where(row => !row.IsReplaced)
            .Select(row => row.Removal.At.ToUnixTimeSeconds() / 60).ToHashSetAsync(null, token);
        return minutes.Count == 0 ? null : DateTimeOffset.UnixEpoch.AddMinutes(
            minutes.OrderDescending().Aggregate((first, next) => first - next <= RunPauseMinutes ? next : first) - 1);
    }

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

    private static async Task<List<TResult>> RunAllAsync<T, TResult>(IEnumerable<T> items, Func<T, Task<TResult>> run)
    {
        List<TResult> results = [];
        foreach (var some in items.Chunk(InFlight))
        {
            results.AddRange(await Task.WhenAll(some.Select(run)));
        }

        return results;
    }

    /// <summary>Whether the plan prefers a row to the one chosen among the key's later rows.</summary>
    private static bool Prefers(RestorePlan plan, TrashRow row, TrashRow? chosen) => plan switch
    {
        { Id: { } id } => row.Id == id,
        { At: { } moment } => chosen is null && row.Covers(moment),
        _ when row.Removal.At < plan.Since => false,

        // Clients remove the versions of a key in any order.
        _ => chosen is null || (plan.Source.Bucket.Versioning != VersioningMode.Off
            && VersionOrder.IsNewer(row.Version.Number, chosen.Version.Number)),
    };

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

    private async ValueTask<RestoreCursor?> ChooseRowsAsync(
        RestorePlan plan,
        RestoreCursor cursor,
        RestoreCheck check,
        List<Func<Task<RestoredKey>>> work,
        CancellationToken token)
    {
        (TrashRow? newest, TrashRow? chosen, int examined) = (null, null, 0);
        await foreach (var row in _metadata.Trash.WalkAsync(plan.Source with { AfterKey = cursor.After }, token))
        {
            if (row.Key != newest?.Key)
            {
                Add(chosen);
                if (work.Count >= PageRowsMax || examined >= ExaminedRowsMax)
                {
                    return cursor with { After = newest!.Key.Bytes.ToArray() };
                }

                (newest, chosen) = (row, null);
            }

            chosen = Prefers(plan, row, chosen) ? row : chosen;
            examined++;
        }

        Add(chosen);
        return null;

        void Add(TrashRow? row)
        {
            if (row is null || (row.IsReplaced && plan is { Id: null, At: null }))
            {
                return;
            }

            bool isDeletedSince = plan.IsInPlace && !newest!.IsReplaced && newest.Removal.At > plan.StartedAt;
            work.Add(isDeletedSince
                ? () => Task.FromResult(new RestoredKey(row.Key, RestoreOutcome.Skipped, 0, KeyRestores.Changed))
                : () => _keys.RestoreAsync(plan, row.Key, row.Version, row, check, token));
        }
    }

    private async ValueTask<RestoreCursor> ChooseLiveAsync(
        RestorePlan plan,
        RestoreCursor cursor,
        RestoreCheck check,
        List<Func<Task<RestoredKey>>> work,
        CancellationToken token)
    {
        var (bucket, prefix, isKey) = plan.Source;
        var query = new VersionListQuery(prefix, default, cursor.After, VersionMarker: null, isKey ? 1 : PageRowsMax);
        var page = await _metadata.ListVersionsAsync(bucket, query, token);
        if (page.Error is not (MetadataError.None or MetadataError.NoSuchBucket))
        {
            throw KeyRestores.Unavailable(page.Error);
        }

        var current = page.Items.Where(item => item.IsLatest && (!isKey || item.Key.Length == prefix.Length));
        var chosen = await RunAllAsync(current, item => ChooseAsync(plan, new(item.Key), item.Version!, check, token));
        work.AddRange(chosen.OfType<Func<Task<RestoredKey>>>());
        return page.IsTruncated && !isKey ? new(IsAtRows: false, page.Items[^1].Key.ToArray()) : new(true, []);
    }

    private async Task<Func<Task<RestoredKey>>?> ChooseAsync(
        RestorePlan plan, ObjectKey key, ObjectVersion listed, RestoreCheck check, CancellationToken token)
    {
        var bucket = plan.Source.Bucket;
        if (plan.At is not { } moment)
        {
            return KeyRestores.IsDue(plan, listed) ? () => _keys.UncoverAsync(plan, key, token) : null;
        }

        if (!plan.IsInPlace)
        {
            // A listed version lacks its parts.
            return await _keys.FindAsync(bucket, key, token) is { IsDeleteMarker: false } whole
                && InstallTime.Of(whole) <= moment
                    ? () => _keys.RestoreAsync(plan, key, whole, row: null, check, token)
                    : null;
        }

        bool isNew = InstallTime.Of(listed) > moment && !KeyRestores.IsLater(plan, listed)
            && !await _metadata.Trash.WalkAsync(new(bucket, key.Bytes, IsKey: true), token)
                .AnyAsync(row => row.Covers(moment), token);
        return isNew ? () => _keys.DeleteAsync(plan, key, listed, token) : null;
    }
}
