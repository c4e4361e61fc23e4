using System.Runtime.InteropServices;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// The blobs of some partitions that enough replicas have in their indexes, as 8 bytes for each. A blob that it lacks
/// may still exist: it may be newer, or on another replica. One task adds partitions; any may ask afterwards.
/// </summary>
public sealed class BlobCensus(LiveClusterMap map, IReplicationClient nodes, TimeProvider time)
{
    private const int BusyAttempts = 50;

    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<PartitionId, ulong[]> _blobs = [];
    private readonly HashSet<PartitionId> _unlisted = [];

    /// <summary>A node that hangs costs one timeout, not one for each partition.</summary>
    private readonly HashSet<DataNodeId> _silent = [];

    public long Count { get; private set; }

    /// <summary>The partitions of which too few replicas answered.</summary>
    public IReadOnlySet<PartitionId> Unlisted => _unlisted;

    /// <summary>All partitions of the cluster map, in order of their numbers.</summary>
    public IEnumerable<PartitionId> Partitions =>
        map.Current.Partitions.Select(partition => partition.Id).OrderBy(id => id.Value);

    public bool Has(BlobId id) =>
        _blobs.TryGetValue(id.Partition, out ulong[]? known) && known.AsSpan().BinarySearch(HashOf(id)) >= 0;

    /// <summary>Lists one full replica, or else k fragment replicas.</summary>
    /// <param name="onPage">Paces the listing.</param>
    public async Task AddAsync(PartitionId id, Func<ValueTask> onPage, CancellationToken token)
    {
        if (map.Current.FindPartition(id) is not { } partition)
        {
            return;
        }

        var numbers = new HashSet<int>();
        ulong[]? common = null;
        foreach (Replica replica in await RankAsync(partition.Serving, token))
        {
            if ((replica.Fragment is { } next && numbers.Contains(next.Number))
                || await ListAsync(replica, onPage, token) is not { } listed)
            {
                continue;
            }

            common = replica.Fragment is null || common is null ? listed : Filter(common, listed, isShared: true);
            if (replica.Fragment is not { } one || (numbers.Add(one.Number) && numbers.Count == one.Code.Data))
            {
                _blobs[id] = common;
                Count += common.Length;
                return;
            }
        }

        _unlisted.Add(id);
    }

    /// <summary>An id is random, so a lost blob passes for another once in 2^64 / n cases.</summary>
    private static ulong HashOf(BlobId id)
    {
        Guid uuid = id.Uuid;
        ReadOnlySpan<ulong> halves = MemoryMarshal.Cast<Guid, ulong>(new ReadOnlySpan<Guid>(in uuid));
        return (halves[0] * 0x9E3779B97F4A7C15UL) ^ halves[1];
    }

    /// <summary>Keeps the values that the other list has, or those that it lacks. Both are sorted.</summary>
    private static ulong[] Filter(Span<ulong> values, ReadOnlySpan<ulong> other, bool isShared)
    {
        (int kept, int at) = (0, 0);
        foreach (ulong value in values)
        {
            while (at < other.Length && other[at] < value)
            {
                at++;
            }

            if ((at < other.Length && other[at] == value) == isShared)
            {
                values[kept++] = value;
            }
        }

        return values[..kept].ToArray();
    }

    /// <summary>The longest logs come first, because a replica that is being refilled has a short one.</summary>
    private async Task<IEnumerable<Replica>> RankAsync(Partition partition, CancellationToken token)
    {
        var answered = new List<(Replica Replica, long LastLsn)>();
        foreach (Replica replica in partition.Replicas
            .Where(one => ReplicaEligibility.Allows(one.State, ReplicaOperation.Get)))
        {
            if (await ReadAsync(replica, FindToken.Start, 1, token) is { } first)
            {
                answered.Add((replica, first.LastLsn));
            }
        }

        return answered.OrderByDescending(one => one.LastLsn).Select(one => one.Replica);
    }

    /// <summary>Returns null unless one store was read to its end. A blob with any later record is left out.</summary>
    private async Task<ulong[]?> ListAsync(Replica replica, Func<ValueTask> onPage, CancellationToken token)
    {
        (List<ulong> puts, List<ulong> changed) = ([], []);
        (FindToken at, long end) = (FindToken.Start, long.MaxValue);
        while (at.Lsn < end)
        {
            if (await ReadAsync(replica, at, PeerLimits.MaxEntriesPerResponse, token) is not { } page
                || (at != FindToken.Start && page.Next.Incarnation != at.Incarnation))
            {
                return null;
            }

            foreach (StoreEntry entry in page.Entries)
            {
                (entry is { Kind: StoreRecordKind.Put, ExpiresAt: null } ? puts : changed).Add(HashOf(entry.Id));
            }

            // The newest records are not listed until they are synced.
            (at, end) = (page.Next, page.Next == at ? at.Lsn : Math.Min(end, page.LastLsn));
            await onPage();
        }

        puts.Sort();
        changed.Sort();
        return Filter(CollectionsMarshal.AsSpan(puts), CollectionsMarshal.AsSpan(changed), isShared: false);
    }

    private async Task<ReplicaChanges?> ReadAsync(Replica replica, FindToken after, int max, CancellationToken token)
    {
        var request = new ReplicaMetadataRequest(
            ClusterBlobListing.Requester, [new ReplicaPosition(replica.Partition, after, FindToken.Start)], max);
        for (int attempt = 0; attempt < BusyAttempts && !_silent.Contains(replica.Node); attempt++)
        {
            ReplicaMetadataResponse response = await nodes.GetReplicaMetadataAsync(replica.Node, request, token);
            if (response.Error == PeerError.None)
            {
                return response.Partitions is [{ Error: PeerError.None } page] && page.Next.Incarnation != Guid.Empty
                    ? page
                    : null;
            }

            if (response.Error != PeerError.Busy)
            {
                _silent.Add(replica.Node);
                break;
            }

            await Task.Delay(BusyPause, time, token);
        }

        return null;
    }
}
