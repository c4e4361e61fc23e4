using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// The open gaps of one store and their retry times. Bounded, but it never evicts: a full table refuses new gaps, and
/// the pull waits. No I/O; the caller supplies the time. Thread safe, under <c>_gate</c>.
/// </summary>
internal sealed class GapTable
{
    /// <summary>
    /// More gaps in one partition indicate a bad disk, which must be replaced, rather than bad sectors.
    /// </summary>
    public const int MaxGaps = 1024;

    /// <summary>Limits the back-off, so that a gap closes soon after its silent peer has returned.</summary>
    private const int UndecidedSteps = 4;

    private readonly Lock _gate = new();
    private readonly Dictionary<(BlobId Id, DataNodeId Source), ReplicaGap> _gaps = [];
    private readonly Dictionary<BlobId, (TimeSpan DueAt, int Attempts)> _timings = [];
    private readonly HashSet<BlobId> _undecided = [];
    private volatile bool _isEmpty = true;
    private long _changes;

    /// <param name="known">The persisted gaps; each is due at once.</param>
    public GapTable(IEnumerable<ReplicaGap> known)
    {
        foreach (ReplicaGap gap in known)
        {
            _gaps[(gap.Id, gap.Source)] = gap;
            _timings[gap.Id] = default;
            _isEmpty = false;
        }
    }

    public bool IsEmpty => _isEmpty;

    /// <summary>Whether each gap is a blob that no replica can read or rule out without a silent peer.</summary>
    public bool AwaitsOnlySilentPeers
    {
        get
        {
            lock (_gate)
            {
                return _undecided.Count == _timings.Count;
            }
        }
    }

    /// <summary>A change counter, which shows whether the persisted gaps are current.</summary>
    public long Changes => Interlocked.Read(ref _changes);

    public IReadOnlyList<ReplicaGap> Items
    {
        get
        {
            if (_isEmpty)
            {
                return [];
            }

            lock (_gate)
            {
                return [.. _gaps.Values.OrderBy(gap => gap.FoundAt)];
            }
        }
    }

    /// <summary>Whether the blob may exist and is not here.</summary>
    public bool IsMissing(BlobId id)
    {
        if (_isEmpty)
        {
            return false;
        }

        lock (_gate)
        {
            return _timings.ContainsKey(id) && _gaps.Values.Any(gap => gap.Id == id && gap.IsMissing);
        }
    }

    /// <summary>Whether this peer's copy of a blob is known to be unusable.</summary>
    public bool Has(BlobId id, DataNodeId source)
    {
        if (_isEmpty)
        {
            return false;
        }

        lock (_gate)
        {
            return _gaps.ContainsKey((id, source));
        }
    }

    public int CountOf(DataNodeId source)
    {
        if (_isEmpty)
        {
            return 0;
        }

        lock (_gate)
        {
            return _gaps.Values.Count(gap => gap.Source == source);
        }
    }

    /// <summary>Opens a gap, or updates it from a later record. Returns false if the table is full.</summary>
    public bool TryAdd(ReplicaGap gap, TimeSpan dueAt)
    {
        lock (_gate)
        {
            (BlobId, DataNodeId) key = (gap.Id, gap.Source);
            if (_gaps.TryGetValue(key, out ReplicaGap? known))
            {
                // Keeps the earliest record, which the source must not consider replicated.
                FindToken first = known.At.Incarnation == gap.At.Incarnation && known.At.Lsn < gap.At.Lsn
                    ? known.At
                    : gap.At;
                gap = gap with { At = first, SizeBytes = Math.Max(known.SizeBytes, gap.SizeBytes) };
            }
            else if (_gaps.Count >= MaxGaps)
            {
                return false;
            }

            _gaps[key] = gap;
            _timings.TryAdd(gap.Id, (dueAt, 0));
            _isEmpty = false;
            _changes++;
            return true;
        }
    }

    /// <summary>
    /// Closes the gaps of a blob that has arrived or is permanently gone. Content conflicts stay open.
    /// </summary>
    public void OnHere(BlobId id) => Remove(id, gap => gap.IsMissing);

    /// <summary>Records whether the last attempt at a gap depended only on silent peers.</summary>
    public void SetUndecided(BlobId id, bool isUndecided)
    {
        lock (_gate)
        {
            _undecided.Remove(id);
            if (isUndecided && _timings.ContainsKey(id))
            {
                _undecided.Add(id);
            }
        }
    }

    /// <summary>Closes all gaps of a deleted or abandoned blob and returns their number.</summary>
    public int Close(BlobId id) => Remove(id, _ => true);

    /// <summary>Closes the content conflicts with these sources and returns their number.</summary>
    public int CloseConflicts(Func<DataNodeId, bool> isSource) => Items
        .Where(gap => gap.Error == PeerError.AlreadyExists && isSource(gap.Source))
        .Sum(conflict => Remove(conflict.Id, gap => gap == conflict));

    /// <summary>Returns a missing blob that is due for a retry.</summary>
    public ReplicaGap? Next(TimeSpan now)
    {
        if (_isEmpty)
        {
            return null;
        }

        lock (_gate)
        {
            foreach ((BlobId id, (TimeSpan dueAt, int _)) in _timings)
            {
                if (dueAt <= now && _gaps.Values.Where(gap => gap.Id == id && gap.IsMissing)
                        .MaxBy(gap => gap.LifeVersion) is { } gap)
                {
                    return gap;
                }
            }

            return null;
        }
    }

    /// <summary>Schedules a retry with back-off, after no replica had an intact copy.</summary>
    public void OnNotFilled(BlobId id, TimeSpan now, Backoff backoff)
    {
        lock (_gate)
        {
            if (_timings.TryGetValue(id, out (TimeSpan DueAt, int Attempts) timing))
            {
                int attempts = Math.Min(timing.Attempts + 1, _undecided.Contains(id) ? UndecidedSteps : int.MaxValue);
                _timings[id] = (now + backoff.After(attempts), attempts);
            }
        }
    }

    /// <summary>
    /// Caps the token reported to a source below the first gap. The source then keeps its tombstones and does not count
    /// as drained, even if it is unaware of gaps.
    /// </summary>
    public FindToken HoldBack(DataNodeId source, FindToken durable)
    {
        if (_isEmpty)
        {
            return durable;
        }

        lock (_gate)
        {
            long before = _gaps.Values
                .Where(gap => gap.Source == source && gap.At.Incarnation == durable.Incarnation)
                .Select(gap => gap.At.Lsn - 1)
                .DefaultIfEmpty(long.MaxValue)
                .Min();
            return durable with { Lsn = Math.Min(durable.Lsn, before) };
        }
    }

    private int Remove(BlobId id, Func<ReplicaGap, bool> isClosed)
    {
        if (_isEmpty)
        {
            return 0;
        }

        lock (_gate)
        {
            ReplicaGap[] closed = [.. _gaps.Values.Where(gap => gap.Id == id && isClosed(gap))];
            foreach (ReplicaGap gap in closed)
            {
                _gaps.Remove((gap.Id, gap.Source));
            }

            if (closed.Length > 0)
            {
                _changes++;
                if (!_gaps.Keys.Any(key => key.Id == id))
                {
                    _timings.Remove(id);
                    _undecided.Remove(id);
                }
            }

            _isEmpty = _gaps.Count == 0;
            return closed.Length;
        }
    }
}
