using Ambry.Metadata;
using Ambry.Objects.Encryption;
using Ambry.Objects.Losses;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Checks every key against its blob, online: versions, parts of uploads in progress, and whether a copy's blob has a
/// reference set. An apparent fault is looked up again, in case the key changed meanwhile. Read-only. One run at a
/// time.
/// </summary>
public sealed class MetadataVerifier
{
    private const int PageItems = 500;

    private readonly IMetadataStore _metadata;
    private readonly IBlobRouter _router;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ObjectsMetrics _metrics;

    /// <param name="metrics">Null for none.</param>
    public MetadataVerifier(
        IMetadataStore metadata,
        IBlobRouter router,
        TimeProvider time,
        ILogger<MetadataVerifier> logger,
        ObjectsMetrics? metrics = null)
    {
        _metadata = metadata;
        _router = router;
        _time = time;
        _logger = logger;
        _metrics = metrics ?? ObjectsMetrics.None;
    }

    /// <param name="seen">Called for each finished bucket.</param>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    public async ValueTask<VerifyReport> RunAsync(
        VerifyOptions options, Action<VerifiedBucket>? seen, CancellationToken token)
    {
        options.Validate();
        var check = new BlobCheck(
            _router,
            options,
            new RateLimit(_time, options.BlobsPerSecond),
            new RateLimit(_time, options.BytesPerSecond));
        var faults = new VerifyFaults(options.FaultsMax);
        var done = new List<VerifiedBucket>();
        bool isComplete = true;
        foreach (var bucket in (await _metadata.ListBucketsAsync(token)).OrderBy(b => b.Name, StringComparer.Ordinal))
        {
            int place = string.CompareOrdinal(bucket.Name, options.From?.Bucket ?? options.After);
            if ((options.Bucket ?? bucket.Name) != bucket.Name
                || place < 0 || (place == 0 && options.From?.Key is null or []))
            {
                continue;
            }

            var walk = new BucketWalk(bucket, options, check, faults);
            bool isListed = await WalkNamesAsync(walk, place == 0 ? options.From : null, token)
                && await WalkUploadsAsync(walk, token);
            if (!isListed && options.Hint is not null)
            {
                throw new IOException("A shard of the metadata store does not answer.");
            }

            await walk.EndPageAsync(key: null, number: null);
            done.Add(walk.ToResult(isListed));
            isComplete &= isListed;
            seen?.Invoke(done[^1]);
            await (options.Checkpoint?.Invoke(ToReport()) ?? ValueTask.CompletedTask);
        }

        var report = ToReport();
        Log.MetadataVerified(_logger, done.Sum(b => b.Names), report.FaultCount, report.IsComplete);
        return report;

        VerifyReport ToReport() =>
            new(done, check.BlobsAsked, check.BytesRead, faults.Count, faults.Listed, isComplete);
    }

    private async ValueTask<bool> WalkNamesAsync(BucketWalk walk, VerifyPosition? from, CancellationToken token)
    {
        var query = VersionWalk.All with { KeyMarker = from?.Key, VersionMarker = MarkerOf(from?.Number) };
        while (true)
        {
            var page = await _metadata.ListVersionsAsync(walk.Bucket, query, token);
            if (page.Error != MetadataError.None || page.Items is not [.., var last])
            {
                return page.Error is MetadataError.None or MetadataError.NoSuchBucket;
            }

            await VerifyAsync(walk, page.Items, token);

            // The marker is a number also for a null version, which may be deleted before the next page.
            await walk.EndPageAsync(last.Key.ToArray(), last.Version?.Number);
            query = query with { KeyMarker = last.Key, VersionMarker = MarkerOf(last.Version?.Number) };
            if (!page.IsTruncated)
            {
                return true;
            }
        }

        static VersionRef? MarkerOf(ulong? number) => number is null ? null : new VersionRef(number);
    }

    private async ValueTask VerifyAsync(BucketWalk walk, IReadOnlyList<VersionListItem> items, CancellationToken token)
    {
        List<(ObjectKey Key, ObjectVersion Version)> open = [];
        foreach (var item in items)
        {
            if (item.Version is { Kind: VersionKind.Object } version)
            {
                walk.Count(version);
                if (!walk.Check.IsKnown(version.Blob.Id))
                {
                    open.Add((new ObjectKey(item.Key), version));
                }
            }
        }

        foreach (var some in open.Chunk(walk.Options.KeysAtOnce))
        {
            var results = await Task.WhenAll(some.Select(one => VerifyAsync(walk, one.Key, one.Version, token)));
            foreach (var ((key, version), found) in some.Zip(results))
            {
                _metrics.Verified(found.Fault?.ToString() ?? "sound");
                if (found.Fault is not null)
                {
                    string? id = VersionIds.Format(version, walk.Bucket.Versioning);
                    walk.Add(found, LostKey.Of(walk.Bucket.Name, key.Bytes, version, id), version.Number);
                }
            }
        }
    }

    private async Task<CheckedBlob> VerifyAsync(
        BucketWalk walk, ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        bool isWhole = walk.Options.Hint is null;
        var found = isWhole
            ? await CheckBlobAsync(walk, key, version, token)
            : await walk.Check.CheckAsync(version.Blob.Id, sizeBytes: null, token);
        if (isWhole && found.Fault is null && version.Blob.OwningKey is { } owningKey)
        {
            found = await CheckReferenceAsync(version, owningKey, token);
        }

        return found.Fault is not null && await IsStillAsync(walk, key, version, token) ? found : CheckedBlob.Sound;
    }

    /// <summary>The stored size of an encrypted version depends on its parts, which the listing omits.</summary>
    private async ValueTask<CheckedBlob> CheckBlobAsync(
        BucketWalk walk, ObjectKey key, ObjectVersion listed, CancellationToken token)
    {
        ObjectVersion? whole = listed.IsEncrypted()
            ? (await _metadata.FindVersionAsync(walk.Bucket, key, VersionRef.Of(listed), token)).Version
            : listed;
        return whole?.ReferenceId == listed.ReferenceId
            ? await walk.Check.CheckAsync(whole.Blob.Id, whole.StoredBytes(), token)
            : new CheckedBlob(MetadataFaultKind.Unavailable, listed.Blob.Id);
    }

    private async ValueTask<CheckedBlob> CheckReferenceAsync(
        ObjectVersion version, OwningKey owningKey, CancellationToken token)
    {
        var use = await _metadata.FindUseAsync(owningKey.Bucket.Id, owningKey.Key, version.Blob.Id, token);
        return use.Error != MetadataError.None ? new CheckedBlob(MetadataFaultKind.Unavailable, version.Blob.Id)
            : use.Kind is BlobUse.Free or BlobUse.Queued
                ? new CheckedBlob(MetadataFaultKind.HolderMissing, version.Blob.Id)
                : CheckedBlob.Sound;
    }

    private async ValueTask<bool> IsStillAsync(
        BucketWalk walk, ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        var now = await _metadata.FindVersionAsync(walk.Bucket, key, VersionRef.Of(version), token);
        return now.Error is not (MetadataError.None or MetadataError.NoSuchKey or MetadataError.NoSuchVersion
                or MetadataError.NoSuchBucket)
            || (now.Version?.ReferenceId == version.ReferenceId && now.Version.Blob.Id == version.Blob.Id);
    }

    private async ValueTask<bool> WalkUploadsAsync(BucketWalk walk, CancellationToken token)
    {
        var query = new UploadListQuery(default, default, default, null, PageItems);
        while (true)
        {
            var page = await _metadata.ListUploadsAsync(walk.Bucket, query, token);
            if (page.Error != MetadataError.None)
            {
                return page.Error == MetadataError.NoSuchBucket;
            }

            foreach (var item in page.Items)
            {
                if (item.Upload is { } upload && !await WalkPartsAsync(walk, upload, token))
                {
                    return false;
                }
            }

            if (!page.IsTruncated || page.Items.Count == 0)
            {
                return true;
            }

            query = query with { KeyMarker = page.Items[^1].Key, UploadIdMarker = page.Items[^1].Upload?.Id };
        }
    }

    private async ValueTask<bool> WalkPartsAsync(BucketWalk walk, UploadRecord upload, CancellationToken token)
    {
        walk.CountUpload();
        int after = 0;
        while (true)
        {
            var page = await _metadata.ListPartsAsync(walk.Bucket, upload.Key, upload.Id, after, PageItems, token);
            if (page.Error is MetadataError.NoSuchUpload or MetadataError.NoSuchBucket)
            {
                return true;
            }

            if (page.Error != MetadataError.None)
            {
                return false;
            }

            foreach (var part in page.Parts)
            {
                await VerifyAsync(walk, upload, part, token);
            }

            if (!page.IsTruncated || page.Parts.Count == 0)
            {
                return true;
            }

            after = page.Parts[^1].Number;
        }
    }

    private async ValueTask VerifyAsync(
        BucketWalk walk, UploadRecord upload, PartRecord part, CancellationToken token)
    {
        walk.CountPart();
        var found = await walk.Check.CheckAsync(part.Blob, part.StoredBytes(), token);
        bool isFault = false;
        if (found.Fault is not null)
        {
            var now = await _metadata.ListPartsAsync(walk.Bucket, upload.Key, upload.Id, part.Number - 1, 1, token);
            isFault = now.Error is not (MetadataError.None or MetadataError.NoSuchUpload or MetadataError.NoSuchBucket)
                || now.Parts.Any(current => current.Blob == part.Blob);
        }

        if (isFault)
        {
            walk.Add(found, LostKey.Of(walk.Bucket.Name, upload, part), number: 0);
        }

        _metrics.Verified(isFault ? found.Fault!.Value.ToString() : "sound");
    }

    /// <summary>The findings in one bucket.</summary>
    private sealed class BucketWalk(BucketRecord bucket, VerifyOptions options, BlobCheck check, VerifyFaults faults)
    {
        private List<LostKey> _suspects = [];
        private long _reported;
        private long _names;
        private long _bytes;
        private long _copies;
        private long _uploads;
        private long _parts;
        private long _faults;

        public BucketRecord Bucket => bucket;

        public VerifyOptions Options => options;

        public BlobCheck Check => check;

        public void Count(ObjectVersion version)
        {
            _names++;
            _bytes += version.SizeBytes;
            _copies += version.Blob.OwningKey is null ? 0 : 1;
        }

        public void CountUpload() => _uploads++;

        public void CountPart() => _parts++;

        public void Add(CheckedBlob found, LostKey key, ulong number)
        {
            _faults++;
            string? upload = key.Part is null ? null : key.VersionId;
            faults.Add(new MetadataFault(found.Fault!.Value, bucket.Name, key.Key, number, upload, found.Blob));

            // The download of an empty object reads no blob.
            if (found.Fault != MetadataFaultKind.HolderMissing && key is not { Part: null, SizeBytes: 0 })
            {
                _suspects.Add(key.With(found));
            }
        }

        public ValueTask EndPageAsync(byte[]? key, ulong? number)
        {
            var page = new VerifiedPage(new(bucket.Name, key, number), (int)(_names + _parts - _reported), _suspects);
            (_suspects, _reported) = ([], _names + _parts);
            return options.OnPage?.Invoke(page) ?? ValueTask.CompletedTask;
        }

        public VerifiedBucket ToResult(bool isComplete) =>
            new(bucket.Name, _names, _bytes, _copies, _uploads, _parts, _faults, isComplete);
    }

    private sealed class VerifyFaults(int max)
    {
        private readonly List<MetadataFault> _listed = [];

        public long Count { get; private set; }

        public IReadOnlyList<MetadataFault> Listed => _listed;

        public void Add(MetadataFault fault)
        {
            Count++;
            if (_listed.Count < max)
            {
                _listed.Add(fault);
            }
        }
    }
}
