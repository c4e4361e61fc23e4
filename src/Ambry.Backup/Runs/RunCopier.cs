using Ambry.Backup.Format;
using Ambry.Metadata;
using Ambry.Metadata.Cuts;
using Ambry.Router;

namespace Ambry.Backup.Runs;

/// <summary>
/// Passes a cut's versions to the writer in their order, and reads small content ahead. Unreadable content counts as
/// deleted only if the store says that its version is gone. Used once.
/// </summary>
/// <param name="step">Runs between rows, with true, and between the blocks of a large version.</param>
internal sealed class RunCopier(BackupServices services, BackupWriter writer, Func<bool, ValueTask> step)
{
    /// <summary>One chunk. The router reads ahead within larger content.</summary>
    private const int SmallBytesMax = 4 << 20;

    private const int AheadBytesMax = 16 << 20;

    /// <summary>Enough to keep the disks of a set, or the connections of a cluster, busy.</summary>
    private const int AheadReadsMax = 32;

    private const int AheadRowsMax = 1024;
    private const int NotesMax = 100;

    /// <summary>How often a key may be overwritten and erased before the run has read it.</summary>
    private const int ReplacementsMax = 3;

    /// <summary>The unavailable versions for which a run waits.</summary>
    private const int WaitsMax = 4;

    private readonly Queue<Item> _queue = new();
    private readonly List<string> _notes = [];
    private long _aheadBytes;
    private int _aheadReads;
    private long _unavailable;
    private long _unreadable;
    private long _gone;

    /// <summary>The versions of the cut that are done.</summary>
    public long Passed { get; private set; }

    public BackupMarks Marks => new(
        IsInexact: _gone > 0,
        IsIncomplete: _unreadable > 0,
        [
            .. _notes,
            .. _unreadable > NotesMax ? [$"{_unreadable - NotesMax} more versions cannot be read"] : (string[])[],
            .. _gone > 0 ? [$"versions that were erased before the run had read them: {_gone}"] : (string[])[],
        ]);

    public async Task CopyAsync(MetadataCut cut, CancellationToken token)
    {
        using var reads = CancellationTokenSource.CreateLinkedTokenSource(token);
        try
        {
            foreach (BucketRecord bucket in cut.Buckets)
            {
                await foreach ((ObjectKey key, ObjectVersion version, bool isCurrent) in cut.ReadAsync(bucket, token))
                {
                    ContentPlan plan = await writer.PlanAsync(bucket.Name, key, version, token);
                    await EnqueueAsync(new Item(bucket, plan, isCurrent), reads.Token);
                }
            }

            while (_queue.Count > 0)
            {
                await FinishOldestAsync(token);
            }
        }
        finally
        {
            reads.Cancel();
            await Task.WhenAll(_queue.Select(item => item.Ahead).OfType<Task>());
        }
    }

    private async ValueTask EnqueueAsync(Item item, CancellationToken token)
    {
        int bytes = item.Plan is { ReadsAll: true, ReadBytes: <= SmallBytesMax } ? (int)item.Plan.ReadBytes : 0;
        while (_queue.Count == AheadRowsMax || _aheadReads == AheadReadsMax || _aheadBytes + bytes > AheadBytesMax)
        {
            await FinishOldestAsync(token);
        }

        if (bytes > 0)
        {
            var blob = item.Plan.Version.Blob.Id;
            item = item with { Ahead = ReadAhead.TryReadAsync(services.Router, blob, bytes, token) };
            (_aheadReads, _aheadBytes) = (_aheadReads + 1, _aheadBytes + bytes);
        }

        _queue.Enqueue(item);
    }

    private async ValueTask FinishOldestAsync(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        Item item = _queue.Dequeue();
        ReadAhead? ahead = null;
        if (item.Ahead is not null)
        {
            ahead = await item.Ahead;
            (_aheadReads, _aheadBytes) = (_aheadReads - 1, _aheadBytes - item.Plan.ReadBytes);
        }

        BackupRow? row = ahead is null
            ? await StoreAsync(item, token)
            : await writer.StoreAsync(item.Plan, (_, _, _) => new(ahead), token);
        if (row is not null)
        {
            await writer.AddAsync(row, token);
        }

        Passed++;
        await step(true);
    }

    /// <summary>Returns null for a version that is gone or unreadable.</summary>
    private async ValueTask<BackupRow?> StoreAsync(Item item, CancellationToken token)
    {
        ContentPlan plan = item.Plan;
        for (int replacements = 0; ; replacements++)
        {
            ObjectVersion version = plan.Version;
            try
            {
                return await writer.StoreAsync(plan, (offset, length, _) => new(Open(version, offset, length)), token);
            }
            catch (BlobReadException fault)
            {
                ObjectVersion? present = await FindAsync(item.Bucket, plan.Key, version, token);
                bool isSame = present?.ReferenceId == version.ReferenceId;
                if ((isSame && present!.Blob.Id == version.Blob.Id) || replacements == ReplacementsMax)
                {
                    NoteUnreadable(plan, fault.Error);
                    return item.IsCurrent && item.Bucket.Versioning != VersioningMode.Off ? ToMarker(plan) : null;
                }

                // A repair keeps the version. A new null version is the key's newest, so it can only be the first row.
                _gone += isSame ? 0 : 1;
                if (present is null || !(isSame || item.IsCurrent))
                {
                    return null;
                }

                present = isSame ? version with { Blob = present.Blob } : present;
                plan = await writer.PlanAsync(plan.Bucket, plan.Key, present, token);
            }
        }
    }

    /// <summary>Without this row, a restore or an export would show the older version that this one hid.</summary>
    private static BackupRow ToMarker(ContentPlan plan)
    {
        ObjectVersion lost = plan.Version;
        var marker = ObjectVersion.Marker(new MarkerSeed(lost.ReferenceId, lost.LastModified, lost.Owner)) with
        {
            Number = lost.Number,
            IsNull = lost.IsNull,
            Fields = [.. lost.Fields.Where(field => field.Number == VersionFields.SourceId)],
        };
        return BackupRow.Of(plan.Bucket, plan.Key, marker, StoredContent.None);
    }

    private StoredReader Open(ObjectVersion version, long offset, long length) =>
        new(services, version.Blob.Id, offset, length, () => step(false)) { IsPatient = _unavailable < WaitsMax };

    /// <summary>Returns the version that has the same id now; null if there is none.</summary>
    private async ValueTask<ObjectVersion?> FindAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        ObjectResult found = await services.Metadata.FindVersionAsync(bucket, key, VersionRef.Of(version), token);
        return found.Error switch
        {
            MetadataError.None => found.Version,
            MetadataError.NoSuchVersion or MetadataError.NoSuchKey or MetadataError.NoSuchBucket => null,
            _ => throw new IOException($"A version whose content is unreadable cannot be looked up: {found.Error}."),
        };
    }

    private void NoteUnreadable(ContentPlan plan, RouterError error)
    {
        _unavailable += error == RouterError.Unavailable ? 1 : 0;
        if (_unreadable++ < NotesMax)
        {
            string id = Objects.VersionIds.Format(plan.Version);
            _notes.Add($"{plan.Bucket}/{plan.Key}, version {id}: its content cannot be read ({error})");
        }
    }

    private readonly record struct Item(
        BucketRecord Bucket, ContentPlan Plan, bool IsCurrent, Task<ReadAhead?>? Ahead = null);
}
