using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>
/// The progress of a garbage scan. The scan writes it, and any thread may read it. Passing it to another scan resumes
/// the work. Thread safe, under <c>_gate</c>.
/// </summary>
public sealed class GarbageScanProgress
{
    private readonly Lock _gate = new();
    private readonly Dictionary<GarbageScanResult, BlobTally> _results = [];
    private readonly Dictionary<GarbageScanResult, int> _listedOf = [];
    private readonly List<ScannedBlob> _listed = [];
    private readonly Dictionary<Guid, FormerGeneration> _former = [];
    private readonly Dictionary<PartitionId, BlobListPosition> _positions = [];
    private readonly HashSet<PartitionId> _done = [];
    private readonly HashSet<PartitionId> _skipped = [];
    private BlobTally _deleted;
    private ReferenceTally? _references;
    private long _examined;
    private bool _isDryRun;
    private bool _isComplete;

    public GarbageScanProgress()
    {
    }

    /// <summary>For a scan that resumes where an earlier process stopped.</summary>
    public GarbageScanProgress(IEnumerable<BlobListPosition> positions)
    {
        foreach (var position in positions)
        {
            _positions[position.Partition] = position;
        }
    }

    /// <summary>For a scan that also continues the counts of an earlier process.</summary>
    public GarbageScanProgress(GarbageScanCheckpoint? earlier)
        : this(earlier?.Positions.Select(position => position.ToListPosition()) ?? [])
    {
        if (earlier is null)
        {
            return;
        }

        (_results, _deleted) = (new(earlier.Results), earlier.Deleted);
        _done.UnionWith(earlier.Done.Select(partition => new PartitionId(partition)));
        _examined = _results.Values.Sum(tally => tally.Blobs);
        _former = earlier.Former.ToDictionary(generation => generation.Id);
        _listedOf = earlier.Listed.CountBy(blob => blob.Result).ToDictionary();
        foreach (var blob in earlier.Listed)
        {
            if (BlobId.TryParse(blob.Id, out var id))
            {
                _listed.Add(new ScannedBlob(id, blob.CreatedAt, blob.SizeBytes, blob.Result, blob.Bucket, default));
            }
        }
    }

    /// <summary>An earlier process has scanned the partitions before this one.</summary>
    internal PartitionId FirstPartition { get; init; }

    /// <summary>The first of the partitions that are being scanned. It is set before they begin.</summary>
    internal PartitionId CurrentFrom { get; set; }

    /// <summary>Called after each page, concurrently in a paced scan. An exception ends the scan.</summary>
    public Func<BlobListPosition, CancellationToken, ValueTask>? Checkpoint { get; set; }

    public GarbageScanReport ToReport()
    {
        lock (_gate)
        {
            return new GarbageScanReport(
                _isDryRun,
                _examined,
                new Dictionary<GarbageScanResult, BlobTally>(_results),
                _deleted,
                [.. _listed],
                [.. _former.Values.OrderBy(generation => generation.FirstAt)],
                [.. _positions.Values.OrderBy(position => position.Partition.Value)],
                [.. _skipped.OrderBy(partition => partition.Value)],
                _isComplete)
            {
                References = _references,
            };
        }
    }

    internal void Begin(bool isDryRun)
    {
        lock (_gate)
        {
            _isDryRun = isDryRun;
            _references = null;
            _isComplete = false;
            _skipped.Clear();
        }
    }

    internal bool IsDone(PartitionId partition)
    {
        lock (_gate)
        {
            return partition.Value < FirstPartition.Value || _done.Contains(partition);
        }
    }

    internal BlobListPosition? PositionOf(PartitionId partition)
    {
        lock (_gate)
        {
            return _positions.TryGetValue(partition, out var position) ? position : null;
        }
    }

    internal void Count(in ScannedBlob blob, int listMax)
    {
        lock (_gate)
        {
            _examined++;
            _results[blob.Result] = _results.GetValueOrDefault(blob.Result).Add(blob.SizeBytes);
            if (blob.Result == GarbageScanResult.OtherMapping)
            {
                CountFormerLocked(blob);
            }

            if (blob.Result is GarbageScanResult.Gone or GarbageScanResult.Young or GarbageScanResult.Held
                or GarbageScanResult.Queued
                or GarbageScanResult.Foreign)
            {
                return;
            }

            int listed = _listedOf.GetValueOrDefault(blob.Result);
            if (listed < listMax)
            {
                _listedOf[blob.Result] = listed + 1;
                _listed.Add(blob);
            }
        }
    }

    /// <summary>There is one generation per process start: thousands.</summary>
    private void CountFormerLocked(in ScannedBlob blob)
    {
        if (!_former.TryGetValue(blob.Generation, out var known))
        {
            known = new FormerGeneration(blob.Generation, default, blob.CreatedAt, blob.CreatedAt);
        }

        _former[blob.Generation] = known with
        {
            Written = known.Written.Add(blob.SizeBytes),
            HasLockedBlobs = known.HasLockedBlobs || blob.IsLocked,
            FirstAt = blob.CreatedAt < known.FirstAt ? blob.CreatedAt : known.FirstAt,
            LastAt = blob.CreatedAt > known.LastAt ? blob.CreatedAt : known.LastAt,
        };
    }

    internal void Count(ReferenceTally references)
    {
        lock (_gate)
        {
            _references = references;
        }
    }

    internal void CountDeleted(long bytes)
    {
        lock (_gate)
        {
            _deleted = _deleted.Add(bytes);
        }
    }

    internal void MoveTo(BlobListPosition position)
    {
        lock (_gate)
        {
            _positions[position.Partition] = position;
        }
    }

    internal void Finish(PartitionId partition)
    {
        lock (_gate)
        {
            _done.Add(partition);
        }
    }

    internal void Skip(PartitionId partition)
    {
        lock (_gate)
        {
            _skipped.Add(partition);
        }
    }

    internal void End()
    {
        lock (_gate)
        {
            _isComplete = _skipped.Count == 0;
        }
    }
}
