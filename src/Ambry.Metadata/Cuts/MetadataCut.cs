using System.Runtime.CompilerServices;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Cuts;

/// <summary>A version as a cut shows it.</summary>
public readonly record struct CutVersion(ObjectKey Key, ObjectVersion Version, bool IsCurrent);

/// <summary>
/// The buckets, settings and versions of a store at one moment. The versions are in a spool file. One reader at a time.
/// </summary>
public sealed class MetadataCut
{
    private readonly CutSpool _spool;

    internal MetadataCut(CutSpool spool, DateTimeOffset moment, bool isExact)
    {
        (_spool, Moment, IsExact) = (spool, moment, isExact);
        Buckets = [.. spool.Buckets.OrderBy(bucket => bucket.Name, StringComparer.Ordinal)];
    }

    public DateTimeOffset Moment { get; }

    /// <summary>False if a shard changed during every attempt, so that the shards' moments may differ.</summary>
    public bool IsExact { get; }

    /// <summary>In the order of their names, each with all its settings.</summary>
    public IReadOnlyList<BucketRecord> Buckets { get; }

    /// <summary>All system settings, in the order of their names.</summary>
    public IReadOnlyList<Setting> Settings => _spool.Settings;

    /// <summary>The number of versions and delete markers.</summary>
    public long VersionCount => _spool.VersionCount;

    /// <summary>Returns a bucket's versions in the order of a listing: by key, and the newest first.</summary>
    /// <exception cref="IOException">The spool file is unreadable or damaged.</exception>
    public async IAsyncEnumerable<CutVersion> ReadAsync(
        BucketRecord bucket, [EnumeratorCancellation] CancellationToken token)
    {
        var heads = new PriorityQueue<IAsyncEnumerator<ShardItem>, ReadOnlyMemory<byte>>(
            Comparer<ReadOnlyMemory<byte>>.Create((left, right) => left.Span.SequenceCompareTo(right.Span)));
        foreach (var shard in _spool.Open(bucket.Id, token))
        {
            await AdvanceAsync(shard);
        }

        while (heads.TryDequeue(out var shard, out _))
        {
            var (key, value) = shard.Current;
            yield return StateKeys.TryReadName(key.Span, out byte[] name, out int suffix) && suffix < key.Length
                ? new CutVersion(new(name), StoredValues.Version(value), key.Span[suffix] == StateKeys.CurrentVersion)
                : throw StoredValues.Corrupt("key of an object");
            await AdvanceAsync(shard);
        }

        async ValueTask AdvanceAsync(IAsyncEnumerator<ShardItem> shard)
        {
            if (await shard.MoveNextAsync())
            {
                heads.Enqueue(shard, shard.Current.Key);
            }
        }
    }
}
