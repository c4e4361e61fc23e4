using Ambry.Feed.Delivery;
using Ambry.Protocol;

namespace Ambry.Feed.Replication;

/// <summary>
/// Decides when one shard's part of each bucket is scanned for one target: after a change of its rules, daily, and
/// sooner while it has failed or deferred keys. The stored progress never passes an unfinished item. Thread safe;
/// guarded by <c>_gate</c>.
/// </summary>
internal sealed class ScanSchedule(FeedServices services, ScanProgress stored)
{
    /// <summary>The scans for failed keys take at most this share of the time.</summary>
    private const double RetryShare = 0.01;

    private static readonly TimeSpan Interval = TimeSpan.FromDays(1);

    private readonly Backoff _pauses = new(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(5), services.Ids);
    private readonly Lock _gate = new();
    private readonly Dictionary<uint, BucketScan> _done = stored.Done.ToDictionary(scan => scan.Bucket);
    private readonly Dictionary<TargetItem, (long Page, BucketScan Scan)> _open = [];
    private readonly Dictionary<uint, Rescan> _rescans = stored.Failed.ToDictionary(
        pair => pair.Key, pair => new Rescan(services.Time.GetUtcNow()) { Failed = pair.Value, IsDeferred = true });

    private long _pages;
    private ulong? _dropped = stored.Dropped;

    /// <summary>Only the scanning caller uses it.</summary>
    public BucketScan? Running { get; private set; } = stored.Running;

    public bool HasRescans
    {
        get
        {
            lock (_gate)
            {
                return _rescans.Count > 0;
            }
        }
    }

    public byte[] Encode(ResyncProgress? resync = null)
    {
        lock (_gate)
        {
            SettleLocked();
            var unfinished = _open.Values.Select(one => one.Scan.Bucket).ToHashSet();
            var failed = _rescans.Take(ScanProgress.StoredMax).ToDictionary(pair => pair.Key, pair => pair.Value.Shown);
            unfinished.UnionWith(_rescans.Keys.Except(failed.Keys));
            return new ScanProgress(
                stored.Target,
                [.. _done.Values.Where(scan => !unfinished.Contains(scan.Bucket)).Take(ScanProgress.StoredMax)],
                _open.Count > 0 ? _open.Values.MinBy(one => one.Page).Scan : Running)
            {
                Failed = failed,
                Resync = resync,
                Dropped = _dropped,
                Accepted = stored.Accepted,
            }.Encode();
        }
    }

    /// <summary>Makes all buckets due, because the feed has dropped the records up to a sequence.</summary>
    public void NoteOverrun(ulong dropped)
    {
        lock (_gate)
        {
            _dropped = dropped;
            foreach (BucketScan scan in _open.Values.Select(one => one.Scan).Append(Running).OfType<BucketScan>()
                .Concat(_done.Values).OrderBy(one => one.Looks).ToList())
            {
                var looks = scan.Looks == ScanLooks.All ? ScanLooks.All : ScanLooks.Uncovered;
                _done[scan.Bucket] = BucketScan.Order(scan.Bucket, looks);
            }

            _open.Clear();
            Running = null;
        }
    }

    /// <summary>Starts the scan that has been due longest, and forgets the buckets without rules.</summary>
    public void StartNext(IReadOnlyDictionary<uint, (ulong Stamp, bool IsImporting)> buckets)
    {
        lock (_gate)
        {
            SettleLocked();
            foreach (uint gone in _done.Keys.Union(_rescans.Keys).Except(buckets.Keys).ToList())
            {
                _done.Remove(gone);
                _rescans.Remove(gone);
            }

            var now = services.Time.GetUtcNow();
            Running = buckets.Where(pair => IsDueLocked(pair.Key, pair.Value.Stamp, pair.Value.IsImporting, now))
                .OrderBy(pair => _done.GetValueOrDefault(pair.Key)?.Began)
                .Select(pair => new BucketScan(pair.Key, pair.Value.Stamp, now, From: null)
                {
                    Looks = _done.GetValueOrDefault(pair.Key)?.Looks ?? ScanLooks.None,
                }).FirstOrDefault();
            if (Running is { Bucket: var bucket } && _rescans.TryGetValue(bucket, out Rescan? last))
            {
                _rescans[bucket] = new Rescan(now) { FailedBefore = last.Shown, Round = last.Round + 1 };
            }
        }
    }

    /// <summary>Moves the running scan past a page with these items.</summary>
    /// <param name="next">Null ends the scan.</param>
    public void Advance(IEnumerable<TargetItem> items, byte[]? next)
    {
        lock (_gate)
        {
            (BucketScan scan, long page) = (Running!, ++_pages);
            foreach (TargetItem item in items)
            {
                _open[item] = (page, scan);
            }

            Running = next is null ? null : scan with { From = next };
            if (next is null)
            {
                _done[scan.Bucket] = scan with { From = null, Looks = ScanLooks.None };
                _rescans.GetValueOrDefault(scan.Bucket)?.Spend(services.Time.GetUtcNow() - scan.Began);
            }
        }
    }

    public void Abandon()
    {
        lock (_gate)
        {
            _done[Running!.Bucket] = BucketScan.Order(Running.Bucket, Running.Looks);
            Running = null;
        }
    }

    /// <param name="cost">The duration of the item's last attempt.</param>
    public void Finish(TargetItem item, bool hasFailed, bool isDeferred, TimeSpan cost)
    {
        lock (_gate)
        {
            uint bucket = item.Id.Bucket.Value;
            _open.Remove(item);
            if (hasFailed || isDeferred)
            {
                _rescans.TryAdd(bucket, new Rescan(services.Time.GetUtcNow()));
                _rescans[bucket].Failed += hasFailed ? 1 : 0;
                _rescans[bucket].IsDeferred |= isDeferred;
                _rescans[bucket].Spend(cost);
            }
            else if (item is { IsRecorded: true, Cause: not null } && _rescans.TryGetValue(bucket, out Rescan? rescan))
            {
                // The cause of the other failures may have ended too.
                rescan.IsDeferred = true;
            }
        }
    }

    private bool IsDueLocked(uint bucket, ulong stamp, bool isImporting, DateTimeOffset now) =>
        _done.GetValueOrDefault(bucket) is not { } last || last.Stamp != stamp
        || (now - last.Began).Duration() >= Interval
        || (!isImporting && _rescans.TryGetValue(bucket, out Rescan? rescan) && rescan.FailedBefore is null
            && (rescan.IsDeferred
                || now - rescan.Since >= _pauses.After(rescan.Round + 1) + (rescan.Cost / RetryShare)));

    /// <summary>A scan's count replaces the former one once all its items have had an answer.</summary>
    private void SettleLocked()
    {
        var busy = _open.Keys.Where(item => item.Cause is null || item.IsRepeat).Select(item => item.Id.Bucket.Value);
        foreach (uint bucket in _rescans.Keys.Except(busy).Where(one => one != Running?.Bucket).ToList())
        {
            _rescans[bucket].FailedBefore = null;
            if (_rescans[bucket] is { Failed: 0, IsDeferred: false })
            {
                _rescans.Remove(bucket);
            }
        }
    }

    /// <summary>What has happened in a bucket since the start of its last scan.</summary>
    private sealed record Rescan(DateTimeOffset Since)
    {
        public long Failed { get; set; }

        /// <summary>The former count, while the scan is under way.</summary>
        public long? FailedBefore { get; set; }

        /// <summary>Whether the next scan waits only for the end of an import.</summary>
        public bool IsDeferred { get; set; }

        public int Round { get; init; }

        public TimeSpan Cost { get; private set; }

        public long Shown => Math.Max(Failed, FailedBefore ?? 0);

        public void Spend(TimeSpan cost) => Cost = cost > Cost ? cost : Cost;
    }
}
