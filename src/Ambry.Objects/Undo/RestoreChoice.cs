using Ambry.Metadata;
using Ambry.Metadata.Undo;

namespace Ambry.Objects.Undo;

/// <summary>
/// Chooses the work of one step of a restore, and changes nothing. Each key belongs either to the pass over the live
/// keys or to the pass over the rows. Throws <see cref="IOException"/> for a fault that may pass. Not thread safe.
/// </summary>
internal sealed class RestoreChoice(
    ShardedMetadataStore metadata, KeyRestores keys, RestorePlan plan, RestoreCheck check, CancellationToken token)
{
    public List<Func<Task<RestoredKey>>> Work { get; } = [];

    /// <summary>Returns the cursor of the next step; null at the end.</summary>
    /// <param name="cursor">Null at first.</param>
    public async ValueTask<RestoreCursor?> ChooseAsync(RestoreCursor? cursor)
    {
        bool visitsLive = plan.At is not null || plan is { MarkersSince: not null, IsInPlace: true };
        cursor ??= new RestoreCursor(IsAtRows: !visitsLive, []);
        return cursor.IsAtRows ? await ChooseRowsAsync(cursor) : await ChooseLiveAsync(cursor);
    }

    private static Func<Task<RestoredKey>> Report(RestoredKey result) => () => Task.FromResult(result);

    private Func<Task<RestoredKey>> Leave(ObjectKey key, string omission) =>
        Report(new RestoredKey(plan.TargetOf(key), RestoreOutcome.Left).Omit(omission));

    private Func<Task<RestoredKey>> RestoreHistory(ObjectKey key, List<TrashRow> rows) =>
        () => new HistoryRestore(metadata, keys, plan, key, check, token).RunAsync(rows);

    private async ValueTask<RestoreCursor?> ChooseRowsAsync(RestoreCursor cursor)
    {
        (ObjectKey? key, List<TrashRow> rows, int examined) = (null, [], 0);
        var range = plan.Source with { AfterKey = cursor.After, HasMarkers = plan.HasHistory };
        await foreach (var row in metadata.Trash.WalkAsync(range, token))
        {
            if (row.Key != key)
            {
                Add(rows);
                if (Work.Count >= ObjectUndo.PageRowsMax || examined >= ObjectUndo.ExaminedRowsMax)
                {
                    return cursor with { After = key!.Value.Bytes.ToArray() };
                }

                (key, rows) = (row.Key, []);
            }

            // A busy key has very many rows. Unless they are its history, two of each kind decide.
            if (rows.Count == 0 || (!row.IsReplaced && plan.HasHistory) || IsNeeded(row, rows))
            {
                rows.Add(row);
            }

            examined++;
        }

        Add(rows);
        return null;
    }

    /// <param name="later">The key's later rows that were needed.</param>
    private bool IsNeeded(TrashRow row, List<TrashRow> later) => plan switch
    {
        { Id: { } id } => row.Id == id,
        { At: not null, HasHistory: true } => KeyHistory.Concerns(plan, row),
        { At: { } moment } => row.Covers(moment),
        _ => plan.Selects(row.Removal) && !row.Version.IsDeleteMarker && later.Count(one =>
            one.IsReplaced == row.IsReplaced && plan.Selects(one.Removal)
            && IsBeforePublic(one) == IsBeforePublic(row)) < 2,
    };

    private bool IsBeforePublic(TrashRow row) => row.Removal.At < plan.PublicSinceOf(row.Key);

    private void Add(List<TrashRow> rows)
    {
        var work = rows.Count == 0 ? null
            : plan.HasHistory && rows.Exists(row => KeyHistory.Concerns(plan, row)) ? RestoreHistory(rows[0].Key, rows)
            : plan is { Id: not null } or { At: not null, HasHistory: false } ? ChooseOne(rows)
            : plan.At is null ? ChooseDeleted(rows)
            : null;
        Work.AddRange(work is null ? [] : [work]);
    }

    private Func<Task<RestoredKey>>? ChooseOne(List<TrashRow> rows) =>
        rows.Find(row => plan.Id is { } id ? row.Id == id : row.Covers(plan.At!.Value)) is { } chosen
            ? Restore(
                rows[0],
                chosen,
                !chosen.Version.IsImported && chosen.Version.LastModified > plan.At ? Omissions.Appended : null)
            : null;

    private Func<Task<RestoredKey>>? ChooseDeleted(List<TrashRow> rows)
    {
        var asked = rows.FindAll(row => plan.Selects(row.Removal) && !row.Version.IsDeleteMarker && !row.IsReturned);
        var chosen = asked.Find(row => !row.IsReplaced);
        bool hasOthers = asked.Exists(row => row.Version.Blob.Id != chosen?.Version.Blob.Id);
        return asked.Count == 0 ? null
            : chosen is null ? Leave(rows[0].Key, Omissions.Overwritten)
            : plan.HasHistory ? Report(new(chosen.Key, RestoreOutcome.Skipped, 0, KeyRestores.Changed))
            : Restore(rows[0], chosen, hasOthers ? Omissions.Overwritten : null);
    }

    private Func<Task<RestoredKey>> Restore(TrashRow newest, TrashRow row, string? omission) =>
        plan.Id is null && IsBeforePublic(row) ? Leave(row.Key, Omissions.NotPublic)
        : plan.IsInPlace && !newest.IsReplaced && newest.Removal.At > plan.StartedAt
            ? Report(new(row.Key, RestoreOutcome.Skipped, 0, KeyRestores.Changed))
            : async () => (await keys.RestoreAsync(plan, row.Key, row.Version, row, check, token)).Omit(omission);

    private async ValueTask<RestoreCursor> ChooseLiveAsync(RestoreCursor cursor)
    {
        var (bucket, prefix, isKey) = plan.Source;
        var query = new VersionListQuery(
            prefix, default, cursor.After, VersionMarker: null, isKey ? 1 : ObjectUndo.PageRowsMax);
        var page = await metadata.ListVersionsAsync(bucket, query, token);
        if (page.Error is not (MetadataError.None or MetadataError.NoSuchBucket))
        {
            throw KeyRestores.Unavailable(page.Error);
        }

        var listed = page.Items.Where(item => !isKey || item.Key.Length == prefix.Length);
        var chosen = await (plan.HasHistory
            ? ObjectUndo.RunAllAsync(
                listed.Where(item => KeyHistory.Concerns(plan, item.Version!))
                    .Select(item => new ObjectKey(item.Key)).Distinct(),
                ChooseHistoryAsync)
            : ObjectUndo.RunAllAsync(listed, item => ChooseCurrentAsync(new(item.Key), item.Version!)));
        Work.AddRange(chosen.OfType<Func<Task<RestoredKey>>>());
        return page.IsTruncated && !isKey ? new(IsAtRows: false, page.Items[^1].Key.ToArray()) : new(true, []);
    }

    private IAsyncEnumerable<TrashRow> WalkAsync(ObjectKey key) =>
        metadata.Trash.WalkAsync(new(plan.Source.Bucket, key.Bytes, IsKey: true) { HasMarkers = true }, token);

    private async Task<Func<Task<RestoredKey>>?> ChooseHistoryAsync(ObjectKey key) =>
        await WalkAsync(key).AnyAsync(row => KeyHistory.Concerns(plan, row), token) ? null : RestoreHistory(key, []);

    private async Task<Func<Task<RestoredKey>>?> ChooseCurrentAsync(ObjectKey key, ObjectVersion listed)
    {
        if (plan.At is not { } moment)
        {
            return null;
        }

        string? appended = InstallTime.Of(listed) <= moment && !listed.IsImported && listed.LastModified > moment
            ? Omissions.Appended
            : null;
        if (!plan.IsInPlace)
        {
            // A listed version lacks its parts.
            return await keys.FindAsync(plan.Source.Bucket, key, token) is { IsDeleteMarker: false } whole
                && InstallTime.Of(whole) <= moment
                    ? async () => (await keys.RestoreAsync(plan, key, whole, row: null, check, token)).Omit(appended)
                    : null;
        }

        bool isNew = InstallTime.Of(listed) > moment && !KeyRestores.IsLater(plan, listed)
            && !await WalkAsync(key).AnyAsync(row => row.Covers(moment), token);
        return isNew && plan.DeletesNewer ? () => keys.DeleteAsync(plan, key, listed, token)
            : (isNew ? Omissions.Newer : appended) is { } omission ? Leave(key, omission)
            : null;
    }
}
