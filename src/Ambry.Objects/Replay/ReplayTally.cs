using Ambry.Metadata;
using Ambry.Objects.Consistency;
using Ambry.Protocol;

namespace Ambry.Objects.Replay;

/// <summary>Turns the plans that were written into the counts and names of a report. Not thread safe.</summary>
internal sealed class ReplayTally(ReplayReport report)
{
    /// <summary>The blobs of the deletion log that the report names, each once.</summary>
    private readonly HashSet<BlobId> _named = [];

    /// <param name="refused">The blobs that the store has refused.</param>
    public void Add(ReplayBucket bucket, KeyRules rules, PlannedKey key, HashSet<BlobId> refused)
    {
        // The versions that stay in a bucket with a successor become rows with it.
        bool becomesRow = bucket.Successor is not null && rules.KeepsRows;
        var doubts = key.Plan.Doubts & (becomesRow ? ~Doubts.StillLive : ~Doubts.None);
        report.StillLive.UnionWith(NameIf(Doubts.StillLive));
        report.UncertainAdded.UnionWith(NameIf(Doubts.UncertainAdded));
        report.UncertainLeftOut.UnionWith(NameIf(Doubts.UncertainLeftOut));
        report.HasFoundAny |= key.Found > 0 || key.Made.Count > key.Unreadable.Count;
        foreach (var entry in key.Plan.Entries)
        {
            bool stays = entry.Fate == Fate.Version && !refused.Contains(entry.Id);
            if (entry.Old is null)
            {
                AddBlob(bucket, key, entry, refused.Contains(entry.Id));
            }
            else
            {
                bool isMissing = key.Base.Missing.TryGetValue(entry.Id, out bool isDeleted);
                report.Checked++;
                report.Removed += isDeleted && !stays ? 1 : 0;
                report.WithoutContent += isMissing && (stays || !isDeleted) ? 1 : 0;
                bucket.Totals = bucket.Totals with { Objects = bucket.Totals.Objects + (stays ? 1 : 0) };
            }

            bool isDeletion = entry.LoggedAt is not null && !rules.Log.WasReplaced(entry.ReferenceId);
            report.Deleted += isDeletion && !stays && !key.Base.Missing.GetValueOrDefault(entry.Id) ? 1 : 0;
            report.HeldBuckets.UnionWith(stays && entry.Old is null && rules.HasLock ? [bucket.Name] : []);
            if (entry.IsInUse && !stays && _named.Add(entry.Id))
            {
                report.Notes.AddKeyless($"{bucket.Name}/{key.Key}", hasRow: entry.Fate == Fate.Row);
            }
            else if (entry is { IsInUse: true, LoggedAt: not null } && !becomesRow)
            {
                _named.Add(entry.Id);
            }
        }

        string[] NameIf(Doubts doubt) => doubts.HasFlag(doubt) ? [$"{bucket.Name}/{key.Key}"] : [];
    }

    /// <summary>Names the rows of the base whose content a lost name used, as after a lost undo.</summary>
    public async Task NameRowsAsync(ShardedMetadataStore metadata, KnownDeletions log, CancellationToken token)
    {
        var deleted = (await metadata.Trash.ListBucketsAsync(token)).Select(one => one.Record);
        foreach (var bucket in log.IsEmpty ? [] : (await metadata.ListBucketsAsync(token)).Concat(deleted))
        {
            await foreach (var row in metadata.Trash.WalkAsync(new(bucket, default), token)
                .Where(one => !one.IsReturned && log.IsNeeded(one.Version.Blob.Id, one.Version.ReferenceId)))
            {
                var blob = row.Version.Blob.Id;
                var references = await metadata.Deletions.ListReferencesAsync(bucket, row.Key, row.Version, token);
                if ((log.Find(row.Version) is null || log.HasOther(blob, references)) && _named.Add(blob))
                {
                    report.Notes.AddKeyless($"{bucket.Name}/{row.Key}", hasRow: true);
                }
            }
        }
    }

    private void AddBlob(ReplayBucket bucket, PlannedKey key, KeyEntry entry, bool isRefused)
    {
        UnusedBlob? unused = isRefused ? UnusedBlob.Refused
            : key.Unreadable.Contains(entry.Id) ? UnusedBlob.Unreadable
            : entry.Fate == Fate.Version ? null
            : entry.LoggedAt is null ? UnusedBlob.Older
            : UnusedBlob.Deleted;
        if (unused is { } reason)
        {
            report.CountUnused(entry.Id, reason, bucket);
            return;
        }

        var (made, before) = (key.Made[entry.Id], bucket.Totals);
        report.Added++;
        bucket.Totals = before with
        {
            Objects = before.Objects + 1,
            Bytes = before.Bytes + made.Version!.SizeBytes,
            Parts = before.Parts + made.Version.Parts.Count,
            ETagsComputed = before.ETagsComputed + (made.ETag == ETagSource.Computed ? 1 : 0),
            ETagsUnknown = before.ETagsUnknown + (made.ETag == ETagSource.Unknown ? 1 : 0),
        };
    }
}
