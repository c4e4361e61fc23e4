using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Objects.Consistency;

/// <summary>The findings of one rebuild so far. Not thread safe.</summary>
internal sealed class RebuildRun(RebuildOptions options, RateLimit rate)
{
    private readonly Dictionary<UnusedBlob, long> _unused = [];
    private readonly List<UnusedBlobLine> _listed = [];
    private readonly Dictionary<string, RebuiltBucket> _buckets = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Dictionary<UnusedBlob, long>> _unusedOf = new(StringComparer.Ordinal);
    private readonly HashSet<PartitionId> _skipped = [];
    private readonly HashSet<BlobId> _seen = [];
    private readonly List<string> _deleted = [];
    private readonly List<string> _stillLive = [];
    private bool _isComplete = true;

    public KnownDeletions Deletions { get; init; } = KnownDeletions.None;

    public RecoveryNotes Notes => field ??= new() { LoggedUntil = Deletions.Until };

    public RebuildOptions Options => options;

    public RateLimit RateLimit => rate;

    public RebuildStatistics Statistics { get; } = new();

    public Dictionary<string, BucketRecord> Records { get; } = new(StringComparer.Ordinal);

    /// <summary>True in the first pass, which only discovers the buckets.</summary>
    public bool IsCounting { get; private set; } = true;

    private bool _counts;
    private int _passesBegun;

    /// <summary>Unused blobs are counted in only one pass, because each pass sees all blobs.</summary>
    public void BeginPass(bool isFirst)
    {
        IsCounting = isFirst;
        _counts = _passesBegun++ == 0;
    }

    /// <summary>True in the last pass, which restores the references of shared parts once all keys exist.</summary>
    public bool IsOfSharedParts { get; private set; }

    /// <summary>Whether any shared part was found.</summary>
    public bool HasSharedParts => SharedSources.Count > 0;

    /// <summary>The blobs that shared parts reference, with their versions once those are rebuilt.</summary>
    public Dictionary<BlobId, (BucketRecord Bucket, ObjectVersion Version)?> SharedSources { get; } = [];

    /// <summary>The shared parts of the current partition in the last pass.</summary>
    public List<ReferenceRelease> SharedParts { get; } = [];

    public void BeginSharedParts()
    {
        BeginPass(isFirst: false);
        IsOfSharedParts = true;
    }

    public void AddSharedPart(ReferenceRelease sharedPart)
    {
        SharedSources.TryAdd(sharedPart.Blob, null);
        if (IsOfSharedParts)
        {
            SharedParts.Add(sharedPart);
        }
    }

    /// <summary>Replicas of one partition have the same blobs.</summary>
    public void BeginPartition() => _seen.Clear();

    /// <summary>Memory is bounded by one partition's blobs, excluding chunks.</summary>
    public bool IsNew(BlobId blob) => _seen.Add(blob);

    public void EndPartition(PartitionId partition, int walked, int replicas)
    {
        _isComplete &= walked == replicas && replicas > 0;
        if (walked == 0)
        {
            _skipped.Add(partition);
        }
    }

    /// <summary>Older blobs are found by the pass that their key belongs to, all others by the first.</summary>
    public void CountUnused(BlobId blob, UnusedBlob reason, string bucket)
    {
        bool isOfOnePass = reason is UnusedBlob.Older or UnusedBlob.OlderVersion or UnusedBlob.Refused
            or UnusedBlob.Deleted;
        if (IsCounting || !(isOfOnePass || _counts))
        {
            return;
        }

        _unused[reason] = _unused.GetValueOrDefault(reason) + 1;
        if (bucket.Length > 0)
        {
            CountUnusedOf(bucket, reason);
        }

        if (reason is not (UnusedBlob.Older or UnusedBlob.OlderVersion or UnusedBlob.Part or UnusedBlob.Foreign)
            && reason != UnusedBlob.Deleted && _listed.Count < options.ListMax)
        {
            _listed.Add(new UnusedBlobLine(blob, reason, bucket));
        }
    }

    public void AddBucket(RebuildStatistics.BucketFacts facts) =>
        _buckets[facts.Name] = new(facts.Name, facts.Owner, 0, 0, 0, 0, 0) { FormerName = facts.FormerName };

    public bool IsEmpty(string bucket) => _buckets.GetValueOrDefault(bucket) is { Objects: 0 };

    public void NoteDeleted(string bucket) => _deleted.Add(bucket);

    public void CountObject(string bucket, ObjectKey key, ObjectVersion version, ETagSource etag)
    {
        if (Deletions.Find(version) is not null && _stillLive.Count < options.ListMax)
        {
            _stillLive.Add($"{bucket}/{key}");
        }

        var before = _buckets[bucket];
        _buckets[bucket] = before with
        {
            Objects = before.Objects + 1,
            Bytes = before.Bytes + version.SizeBytes,
            Parts = before.Parts + version.Parts.Count,
            ETagsComputed = before.ETagsComputed + (etag == ETagSource.Computed ? 1 : 0),
            ETagsUnknown = before.ETagsUnknown + (etag == ETagSource.Unknown ? 1 : 0),
        };
    }

    public RebuildReport ToReport(RebuildError error) => new(
        error,
        options.IsDryRun,
        [.. _buckets.Values.ExceptBy(_deleted, bucket => bucket.Name).Select(WithUnused)
            .OrderBy(bucket => bucket.Name, StringComparer.Ordinal)],
        [.. _unusedOf.Keys.Where(name => !_buckets.ContainsKey(name)).Order(StringComparer.Ordinal)],
        new Dictionary<UnusedBlob, long>(_unused),
        [.. _listed],
        [.. _skipped.OrderBy(partition => partition.Value)],
        _isComplete && error == RebuildError.None)
    {
        DeletedBuckets = _deleted,
        StillLive = _stillLive,
        Notes = Notes,
        AreDeletionsUnknown = Deletions.IsUnknown,
    };

    private void CountUnusedOf(string bucket, UnusedBlob reason)
    {
        if (!_unusedOf.TryGetValue(bucket, out var counts))
        {
            _unusedOf[bucket] = counts = [];
        }

        counts[reason] = counts.GetValueOrDefault(reason) + 1;
    }

    private RebuiltBucket WithUnused(RebuiltBucket bucket) =>
        _unusedOf.TryGetValue(bucket.Name, out var counts) ? bucket with { Unused = counts } : bucket;
}
