using System.Collections.Immutable;
using Ambry.Metadata.Codec;

namespace Ambry.Metadata.State;

/// <summary>A bucket record set, or removed when <paramref name="Bucket"/> is null.</summary>
internal readonly record struct BucketChange(string Name, StoredBucket? Bucket);

/// <summary>
/// Caches all buckets, without their documents, and each owner's totals. Only the system shard's apply writes it, by
/// swapping immutable maps; any thread may read.
/// </summary>
internal sealed class BucketCache
{
    private volatile Snapshot _now = new(
        ImmutableSortedDictionary.Create<string, StoredBucket>(StringComparer.Ordinal), [], []);

    /// <summary>The recent changes to buckets and system settings.</summary>
    public SystemChanges Changes { get; } = new();

    /// <summary>Buckets whose deletion is in progress.</summary>
    public IEnumerable<BucketRecord> Deleting => _now.ByName.Values.Where(b => b.IsDeleting).Select(b => b.Record);

    /// <summary>The names of all buckets, including those being deleted.</summary>
    public IEnumerable<string> Names => _now.ByName.Keys;

    /// <summary>Whether this exact bucket is being deleted.</summary>
    public bool IsDeleting(BucketRecord bucket) =>
        _now.ByName.TryGetValue(bucket.Name, out var present) && present.IsDeleting && present.Record.Id == bucket.Id;

    public BucketRecord? Find(string name) =>
        _now.ByName.TryGetValue(name, out var bucket) && !bucket.IsDeleting ? bucket.Record : null;

    /// <summary>Finds a bucket by id, even if it is being deleted.</summary>
    public BucketRecord? Find(BucketId id) => _now.ById.GetValueOrDefault(id);

    /// <summary>Whether this exact bucket exists, as opposed to another with the same name.</summary>
    public bool Contains(BucketRecord bucket) => Find(bucket.Name)?.Id == bucket.Id;

    public IReadOnlyList<BucketRecord> List() =>
        [.. _now.ByName.Values.Where(b => !b.IsDeleting).Select(b => b.Record)];

    /// <summary>The totals of an owner's current buckets, including those being deleted.</summary>
    /// <param name="inFlight">
    /// Changes to add. A new bucket counts once, whether or not it has arrived here; a document may count twice.
    /// </param>
    public OwnerTotals TotalsOf(string owner, params IEnumerable<OwnerShare> inFlight)
    {
        var now = _now;
        return inFlight
            .Where(share => share.Owner == owner)
            .Where(share => share.More.Buckets <= 0
                || now.ByName.GetValueOrDefault(share.Bucket) is not { IsDeleting: false })
            .Aggregate(now.Totals.GetValueOrDefault(owner), (sum, share) => sum + share.More);
    }

    public void Apply(IReadOnlyList<BucketChange> changes)
    {
        if (changes.Count == 0)
        {
            return;
        }

        var next = _now.ByName.ToBuilder();
        var byId = _now.ById.ToBuilder();
        var totals = _now.Totals.ToBuilder();
        foreach (var change in changes)
        {
            if (next.TryGetValue(change.Name, out var former))
            {
                byId.Remove(former.Record.Id);
                Count(totals, former.Record.Owner, default(OwnerTotals) - OwnerTotals.Of(former));
            }

            if (change.Bucket is null)
            {
                next.Remove(change.Name);
            }
            else
            {
                var bucket = change.Bucket.WithoutDocuments();
                next[change.Name] = bucket;
                byId[bucket.Record.Id] = bucket.Record;
                Count(totals, bucket.Record.Owner, OwnerTotals.Of(bucket));
            }
        }

        _now = new Snapshot(next.ToImmutable(), byId.ToImmutable(), totals.ToImmutable());
    }

    private static void Count(ImmutableDictionary<string, OwnerTotals>.Builder totals, string owner, OwnerTotals more)
    {
        var now = totals.GetValueOrDefault(owner) + more;
        if (now.IsEmpty)
        {
            totals.Remove(owner);
        }
        else
        {
            totals[owner] = now;
        }
    }

    private sealed record Snapshot(
        ImmutableSortedDictionary<string, StoredBucket> ByName,
        ImmutableDictionary<BucketId, BucketRecord> ById,
        ImmutableDictionary<string, OwnerTotals> Totals);
}
