using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Undo;

namespace Ambry.Objects.Undo;

/// <summary>
/// Gives one key of a bucket with versioning its <see cref="KeyHistory"/>. Versions return newest first, and markers
/// leave last, so no step shows an object that was hidden. A repeated run completes an interrupted one. Throws
/// <see cref="IOException"/> for a fault that may pass. Not thread safe.
/// </summary>
internal sealed class HistoryRestore(
    ShardedMetadataStore metadata,
    KeyRestores keys,
    RestorePlan plan,
    ObjectKey key,
    RestoreCheck check,
    CancellationToken token)
{
    private const string Uncertain = "undo kept no delete markers then, so it may have been hidden, and the bucket "
        + "is public; use --id";

    private RestoredKey _result = new(plan.TargetOf(key), RestoreOutcome.Unchanged);

    /// <summary>Whether undo may have forgotten a delete marker that hid the row's version.</summary>
    public static bool IsUncertain(RestorePlan plan, TrashRow row) =>
        !row.KnowsMarkers && !row.Version.IsDeleteMarker && !(row.Version.IsNull && plan.IsInPlace);

    public async Task<RestoredKey> RunAsync(IReadOnlyList<TrashRow> rows)
    {
        var live = plan.IsSourceDeleted ? [] : await ListAsync(plan.Source.Bucket, key);
        var history = new KeyHistory(plan, key, live, rows);
        if (history.IsChanged)
        {
            return _result with { Outcome = RestoreOutcome.Skipped, Problem = KeyRestores.Changed };
        }

        if (plan.IsTargetPublic && history.Wanted is [{ Row: { } top }, ..] && IsUncertain(plan, top))
        {
            return _result with { Outcome = RestoreOutcome.Failed, Problem = Uncertain };
        }

        bool takesHistory = plan.IsSourceDeleted && plan.Target?.Versioning is not VersioningMode.Off;
        await (plan.IsInPlace ? ReturnAllAsync(history, live, rows)
            : takesHistory ? InsertAllAsync(history.Wanted)
            : CopyNewestAsync(history.Wanted));
        _result = history.Left.Aggregate(_result, (result, omission) => result.Omit(omission));
        return _result is { Outcome: RestoreOutcome.Unchanged, Omissions.Count: > 0 }
            && !rows.Any(row => row.IsReturned) && plan.IsInPlace && !history.CopiesTop
                ? _result with { Outcome = RestoreOutcome.Left }
                : _result;
    }

    /// <summary>A version below the current one is no news for the readers of events.</summary>
    private static void SetCause(ObjectVersion version, bool isTop) => ChangeOrigin.Current = KeyRestores.OriginOf(
        !isTop ? ChangeCause.Other : version.IsDeleteMarker ? ChangeCause.Delete : ChangeCause.Copy);

    private static bool IsCopyOf(ObjectVersion copy, ObjectVersion source) => source.IsDeleteMarker
        ? copy.IsDeleteMarker && copy.LastModified == source.LastModified
        : !copy.IsDeleteMarker && copy.Blob.Id == source.Blob.Id;

    private async Task ReturnAllAsync(KeyHistory history, List<ObjectVersion> live, IReadOnlyList<TrashRow> rows)
    {
        var replaced = history.Wanted.Exists(one => one is { Row: not null, Version.IsNull: true })
            ? live.Find(version => version.IsNull)
            : null;
        foreach (var (index, (version, row)) in history.Wanted.Index())
        {
            bool isTop = index == 0 && !history.CopiesTop;
            var error = row is null ? default : await ReturnAsync(row, isTop, version.IsNull ? replaced : null);
            if (error == MetadataError.NotUpgraded)
            {
                bool isHidden = history.Wanted[0].Version.IsDeleteMarker;
                await (isHidden ? Task.CompletedTask : RemoveAllAsync(history, replaced: null));
                await CopyNewestAsync(history.Wanted, omitted: error);
                return;
            }

            // Without its newest version, the key would show an older one.
            if (index == 0 && error != MetadataError.None)
            {
                return;
            }
        }

        await RemoveAllAsync(history, replaced);
        if (history.CopiesTop && await FindWholeAsync(history.Wanted[0]) is { } whole)
        {
            Add(await keys.RestoreAsync(plan, key, whole, row: null, check, token));
        }

        var present = live.ToLookup(version => version.ReferenceId);
        foreach (var row in rows.Where(row => row.IsReturned && plan.At is null && KeyHistory.Concerns(plan, row)))
        {
            if (present[row.Version.ReferenceId].FirstOrDefault() is { } version)
            {
                Add(await keys.GrantAsync(plan, key, row.Version, version, check, token));
            }
        }
    }

    /// <returns>PreconditionFailed for any refusal, which the result then names.</returns>
    private async Task<MetadataError> ReturnAsync(TrashRow row, bool isTop, ObjectVersion? replaced)
    {
        bool losesObject = replaced is { IsDeleteMarker: false } && metadata.Trash.Policy?.Since is null;
        if (!await IsAllowedAsync(row.Version, losesObject ? KeyRestores.Paused : null))
        {
            return MetadataError.PreconditionFailed;
        }

        SetCause(row.Version, isTop);
        var result = plan.IsDryRun ? default : await keys.ReturnAsync(plan, row, replaced, token);
        return Count(row.Version, result.Error);
    }

    private async Task InsertAllAsync(List<PastVersion> wanted)
    {
        var target = _result.Key;
        var present = plan.Target is null || target.Bytes.Length is 0 or > ObjectKey.MaxBytes
            ? []
            : await ListAsync(plan.Target, target);
        var (oldest, hasNull) = (present.LastOrDefault(), present.Exists(version => version.IsNull));
        foreach (var (index, (version, row)) in wanted.Index())
        {
            if (present.FindIndex(copy => IsCopyOf(copy, version)) is >= 0 and var at)
            {
                Add(await keys.GrantAsync(plan, key, version, present[at], check, token));
                present.RemoveAt(at);
                continue;
            }

            bool isTop = index == 0 && oldest is null;
            if (index == 0 && !isTop)
            {
                Add(new(target, RestoreOutcome.Unchanged) { Omissions = [Omissions.Covered] });
            }

            var error = MetadataError.PreconditionFailed;
            if (await IsAllowedAsync(version, oldest is { IsImported: true } ? "its key has imported versions" : null))
            {
                // With its old date, a lifecycle rule of the target would expire the current object again.
                var date = isTop && !version.IsDeleteMarker ? keys.Now() : version.LastModified;
                var copy = version with { LastModified = date, IsNull = version.IsNull && !hasNull };
                SetCause(version, isTop);
                var result = plan.IsDryRun ? default : await keys.InsertAsync(plan, row!, copy, oldest, token);
                (error, oldest) = (Count(version, result.Error), result.Version ?? oldest);
            }

            if (error != MetadataError.None)
            {
                // A later run could not put this version between the others.
                await (error == MetadataError.NotUpgraded ? CopyNewestAsync(wanted, error) : Task.CompletedTask);
                return;
            }
        }
    }

    /// <param name="omitted">Why the other versions stay out, unless the target takes no history.</param>
    private async Task CopyNewestAsync(List<PastVersion> wanted, MetadataError omitted = MetadataError.None)
    {
        var newest = wanted is [{ Version.IsDeleteMarker: true }, ..] ? null
            : plan.At is null ? wanted.Find(one => one is { Row: not null, Version.IsDeleteMarker: false })
            : wanted.FirstOrDefault();
        if (newest is not null && await FindWholeAsync(newest) is { } whole)
        {
            Add(await keys.RestoreAsync(plan, key, whole, newest.Row, check, token));
        }

        if (wanted.Exists(one => one.Row is not null && !ReferenceEquals(one, newest)))
        {
            Add(KeyRestores.Report(
                new(_result.Key, RestoreOutcome.Unchanged) { Omissions = [Omissions.Versions] }, omitted));
        }
    }

    /// <summary>Oldest first, so that no removed object becomes current in between.</summary>
    private async Task RemoveAllAsync(KeyHistory history, ObjectVersion? replaced)
    {
        // A marker may be the only version of a key that is still at an import's source.
        var bucket = plan.Target!;
        var done = history.Wanted.Count > 0 || bucket.HasSetting(BucketSettingNames.Fallback) ? RestoreOutcome.Restored
            : history.Removals.Exists(version => !version.IsDeleteMarker) ? RestoreOutcome.Deleted
            : RestoreOutcome.Unchanged;
        ChangeOrigin.Current = KeyRestores.OriginOf(ChangeCause.Delete);
        foreach (var version in history.Removals.Where(version => !ReferenceEquals(version, replaced)).Reverse())
        {
            // The condition keeps an object that has meanwhile replaced a null version.
            var condition = version.IsDeleteMarker
                ? new WriteCondition(IfNoneMatch: "*")
                : new WriteCondition(IfMatch: version.ETag);
            var result = plan.IsDryRun ? default : await metadata.DeleteVersionAsync(
                bucket, key, VersionRef.Of(version), condition, keys.LockCheckOf(bucket), token);
            bool isLast = ReferenceEquals(version, history.Removals[0]);
            long shown = isLast && history.Wanted is [{ Row: null } top, ..] ? top.Version.SizeBytes : 0;
            Add(KeyRestores.Report(new(key, done, shown), result.Error));
            if (result.Error != MetadataError.None)
            {
                return;
            }
        }
    }

    private async Task<bool> IsAllowedAsync(ObjectVersion version, string? obstacle)
    {
        string? problem = obstacle ?? await keys.FindProblemAsync(plan, key, version, check, token);
        Add(new(_result.Key, problem is null ? RestoreOutcome.Unchanged : RestoreOutcome.Failed, Problem: problem));
        return problem is null;
    }

    private MetadataError Count(ObjectVersion version, MetadataError error)
    {
        var done = new RestoredKey(_result.Key, RestoreOutcome.Restored, version.SizeBytes)
            .Omit(plan.DropsGrants(version) ? Omissions.Acl : null)
            .Omit(!plan.IsInPlace && keys.AddsRetention(plan, version) ? Omissions.Retention : null);
        Add(error switch
        {
            MetadataError.NotUpgraded => new(_result.Key, RestoreOutcome.Unchanged),
            MetadataError.NoSuchKey => new(_result.Key, RestoreOutcome.Failed, Problem: KeyRestores.Gone),
            _ => KeyRestores.Report(done, error),
        });
        if (error == MetadataError.None && !plan.IsDryRun && !version.IsDeleteMarker)
        {
            metadata.Trash.NoteRestored();
        }

        return error;
    }

    /// <summary>The key's outcome is the worst one of its versions.</summary>
    private void Add(RestoredKey part)
    {
        var worse = RankOf(part.Outcome) > RankOf(_result.Outcome) ? part : _result;
        _result = worse with
        {
            SizeBytes = _result.SizeBytes + part.SizeBytes,
            Omissions = [.. _result.Omissions.Union(part.Omissions)],
        };

        static int RankOf(RestoreOutcome outcome) => Array.IndexOf(
            [RestoreOutcome.Deleted, RestoreOutcome.Restored, RestoreOutcome.Skipped, RestoreOutcome.Failed], outcome);
    }

    /// <summary>A listed version lacks its parts.</summary>
    private async Task<ObjectVersion?> FindWholeAsync(PastVersion past) =>
        past.Row?.Version ?? await metadata.FindVersionAsync(
            plan.Source.Bucket, key, VersionRef.Of(past.Version), token) switch
        {
            { Error: MetadataError.None, Version: var found } =>
                found?.ReferenceId == past.Version.ReferenceId ? found : null,
            { Error: MetadataError.NoSuchVersion or MetadataError.NoSuchKey or MetadataError.NoSuchBucket } => null,
            var failed => throw KeyRestores.Unavailable(failed.Error),
        };

    /// <summary>Returns a key's versions, newest first. The pages grow, because longer keys follow them.</summary>
    private async Task<List<ObjectVersion>> ListAsync(BucketRecord bucket, ObjectKey name)
    {
        List<ObjectVersion> versions = [];
        var query = new VersionListQuery(name.Bytes, default, default, VersionMarker: null, MaxItems: 8);
        for (bool isMore = await keys.FindAsync(bucket, name, token) is not null; isMore;)
        {
            var page = await metadata.ListVersionsAsync(bucket, query, token);
            if (page.Error is not (MetadataError.None or MetadataError.NoSuchBucket))
            {
                throw KeyRestores.Unavailable(page.Error);
            }

            versions.AddRange(from item in page.Items where item.Key.Length == name.Bytes.Length select item.Version!);
            isMore = page.IsTruncated && page.Items[^1].Key.Length == name.Bytes.Length;
            query = !isMore ? query : query with
            {
                KeyMarker = name.Bytes,
                VersionMarker = VersionRef.Of(versions[^1]),
                MaxItems = Math.Min(8 * query.MaxItems, ObjectUndo.PageRowsMax),
            };
        }

        return versions;
    }
}
