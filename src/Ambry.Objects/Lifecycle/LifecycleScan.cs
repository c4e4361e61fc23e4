using Ambry.Metadata;

namespace Ambry.Objects.Lifecycle;

/// <summary>
/// Finds a bucket's due versions, page by page in key order, then its due uploads. It reads only under the rules'
/// prefixes and changes nothing. One caller at a time.
/// </summary>
/// <param name="afterKey">The last key that an earlier scan finished; empty to start.</param>
public sealed class LifecycleScan(
    IMetadataStore metadata,
    BucketRecord bucket,
    LifecycleSchedule schedule,
    DateTimeOffset now,
    ReadOnlyMemory<byte> afterKey)
{
    /// <summary>About a millisecond of processor time, so that requests hardly wait behind a page.</summary>
    private const int PageItems = 250;

    private readonly Queue<ReadOnlyMemory<byte>> _prefixes = new(schedule.GetPrefixes());
    private bool _hasUploads = schedule.AbortsUploads;
    private UploadRecord? _lastUpload;
    private OpenKey? _open;

    /// <summary>All due versions up to and including this key have been returned.</summary>
    public ReadOnlyMemory<byte> FinishedKey { get; private set; } = afterKey;

    /// <summary>The versions and uploads read so far.</summary>
    public long ScannedCount { get; private set; }

    /// <summary>The earliest due time of the items read so far, also of locked ones.</summary>
    public DateTimeOffset FirstDueAt { get; private set; } = DateTimeOffset.MaxValue;

    public bool IsFinished => _prefixes.Count == 0 && !_hasUploads;

    /// <summary>Leaves only the uploads to be read.</summary>
    public void SkipVersions() => _prefixes.Clear();

    /// <summary>Reads one page and returns its due items.</summary>
    /// <exception cref="IOException">A shard is unavailable.</exception>
    public ValueTask<List<DueItem>> NextAsync(CancellationToken token) =>
        _prefixes.Count > 0 ? NextVersionsAsync(token) : NextUploadsAsync(token);

    private static void Require(MetadataError error)
    {
        if (error is not (MetadataError.None or MetadataError.NoSuchBucket))
        {
            throw new IOException($"The metadata store cannot list the bucket: {error}.");
        }
    }

    private async ValueTask<List<DueItem>> NextVersionsAsync(CancellationToken token)
    {
        // The marker is a number also for a null version, which may be deleted before the next page.
        VersionRef? marker = _open is null ? null : new VersionRef(_open.Last.Number);
        var query = new VersionListQuery(_prefixes.Peek(), default, _open?.Key.Bytes ?? FinishedKey, marker, PageItems);
        var page = await metadata.ListVersionsAsync(bucket, query, token);
        Require(page.Error);
        ScannedCount += page.Items.Count;
        var due = new List<DueItem>();
        foreach (var item in page.Items)
        {
            Visit(new ObjectKey(item.Key), item.Version!, due);
        }

        if (!page.IsTruncated)
        {
            FinishKey(due);
            _prefixes.Dequeue();
        }

        return due;
    }

    private void Visit(ObjectKey key, ObjectVersion version, List<DueItem> due)
    {
        if (_open is null || _open.Key != key)
        {
            FinishKey(due);
            _open = new OpenKey(key, version);
            return;
        }

        // A successor's time can be the earlier one: gateways have their own clocks.
        var since = _open.Last.LastModified > version.LastModified ? _open.Last.LastModified : version.LastModified;
        AddIfDue(_open, ExpiryKind.Noncurrent, version, since, due);
        _open.Last = version;
        _open.NoncurrentCount++;
    }

    /// <summary>The current version comes last, because a delete marker expires only without older versions.</summary>
    private void FinishKey(List<DueItem> due)
    {
        if (_open is not { Current: var current } key)
        {
            return;
        }

        if (!current.IsDeleteMarker || key.NoncurrentCount == 0)
        {
            var kind = current.IsDeleteMarker ? ExpiryKind.LoneMarker : ExpiryKind.Current;
            AddIfDue(key, kind, current, current.LastModified, due);
        }

        (FinishedKey, _open) = (key.Key.Bytes, null);
    }

    /// <summary>Returns whether the time has come.</summary>
    private bool NoteDue(DateTimeOffset at)
    {
        FirstDueAt = at < FirstDueAt ? at : FirstDueAt;
        return at <= now;
    }

    private void AddIfDue(OpenKey key, ExpiryKind kind, ObjectVersion version, DateTimeOffset since, List<DueItem> due)
    {
        if (schedule.Find(kind, key.Key.Span, version, since, key.NoncurrentCount) is var (rule, at) && NoteDue(at)
            && (kind != ExpiryKind.Noncurrent || !ObjectLock.Of(version).Protects(new LockCheck(now))))
        {
            byte newerMin = (byte)(rule.NoncurrentKept + 1);
            var expiry = new Expiry(
                kind, VersionRef.Of(version), version.ReferenceId, rule.Tags, key.Current.Number, newerMin);
            due.Add(new DueItem(rule.Id, key.Key, version.SizeBytes, expiry, UploadId: null)
            {
                VersionId = version.IsNull ? null : VersionIds.Format(version),
                Version = version,
            });
        }
    }

    private async ValueTask<List<DueItem>> NextUploadsAsync(CancellationToken token)
    {
        var query = new UploadListQuery(
            default, default, _lastUpload?.Key.Bytes ?? default, _lastUpload?.Id, PageItems);
        var page = await metadata.ListUploadsAsync(bucket, query, token);
        Require(page.Error);
        ScannedCount += page.Items.Count;
        _hasUploads = page.IsTruncated;
        var due = new List<DueItem>();
        foreach (var item in page.Items)
        {
            _lastUpload = item.Upload!;
            if (schedule.ForUpload(_lastUpload) is var (rule, at) && NoteDue(at))
            {
                due.Add(new DueItem(rule.Id, _lastUpload.Key, SizeBytes: 0, Expiry: null, _lastUpload.Id));
            }
        }

        return due;
    }

    /// <summary>The key whose versions are being read; they may span pages.</summary>
    private sealed record OpenKey(ObjectKey Key, ObjectVersion Current)
    {
        public ObjectVersion Last { get; set; } = Current;

        public long NoncurrentCount { get; set; }
    }
}
