using Ambry.ClusterMap.Status;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>
/// Checks whether the replicas of a partition hold the same blobs. Memory is bounded by <see cref="MaxIds"/> blobs: a
/// larger partition is read in several passes, split by id hash. Not thread safe.
/// </summary>
/// <param name="maxIds">The maximum number of ids in memory.</param>
internal sealed class PartitionComparison(
    AdminClient client, PartitionId partition, IReadOnlyList<DataNodeId> admins, bool withContent, int maxIds)
{
    /// <summary>About 200 MB with three replicas.</summary>
    public const int MaxIds = 1_000_000;

    /// <summary>The number of differing blobs kept for a recheck; more are conclusive.</summary>
    private const int MaxKept = 10_000;

    private readonly long[] _lastLsn = new long[admins.Count];

    /// <summary>For each replica, the result of <see cref="ClusterNodes.NameOf"/>.</summary>
    public IReadOnlyList<string?>? Names { get; init; }

    /// <summary>The fragment of each replica, null for a full one. Null if the partition is not coded.</summary>
    public IReadOnlyList<FragmentId?>? Fragments { get; init; }

    /// <summary>
    /// Whether all fragments have replicas that are in sync. Those have no gap for a blob, so one with fewer than k
    /// fragments was never acknowledged.
    /// </summary>
    public bool IsSettled { get; init; }

    /// <summary>The blobs with too few fragments that unfinished writes have left. They do not count as live.</summary>
    public long Unfinished { get; private set; }

    /// <summary>The newest record of each replica when it was last read.</summary>
    public IReadOnlyList<long> LastLsn => _lastLsn;

    /// <summary>Live blobs, those that differ included.</summary>
    public long LiveBlobs { get; private set; }

    public long DifferentCount { get; private set; }

    /// <summary>The first <see cref="MaxKept"/> differing blobs, with their states in replica order.</summary>
    public Dictionary<BlobId, BlobState[]> Different { get; private set; } = [];

    public bool MayLookAgain => DifferentCount > 0 && DifferentCount == Different.Count;

    /// <exception cref="IOException">A replica could not be read.</exception>
    public async Task CompareAsync(DateTimeOffset now, CancellationToken token)
    {
        uint passes = 1;
        while (!await TryCompareAsync(now, passes, token))
        {
            passes = checked(passes * 4);
        }
    }

    /// <summary>Rechecks the differing blobs: a record written between two reads is not a real difference.</summary>
    /// <exception cref="IOException">A replica could not be read.</exception>
    public async Task LookAgainAsync(DateTimeOffset now, CancellationToken token)
    {
        HashSet<BlobId> ids = [.. Different.Keys];
        Dictionary<BlobId, BlobState[]> states = [];
        await CollectAsync(states, ids.Contains, int.MaxValue, token);
        Different = [];
        DifferentCount = 0;
        long unfinished = Unfinished;
        Collect(states, now);
        LiveBlobs -= Unfinished - unfinished;
    }

    private async Task<bool> TryCompareAsync(DateTimeOffset now, uint passes, CancellationToken token)
    {
        Different = [];
        DifferentCount = 0;
        (LiveBlobs, Unfinished) = (0, 0);
        for (uint pass = 0; pass < passes; pass++)
        {
            Dictionary<BlobId, BlobState[]> states = [];
            if (!await CollectAsync(states, id => (uint)id.GetHashCode() % passes == pass, maxIds, token))
            {
                return false;
            }

            LiveBlobs += Collect(states, now);
        }

        return true;
    }

    /// <summary>False when the ids exceed the memory limit.</summary>
    private async Task<bool> CollectAsync(
        Dictionary<BlobId, BlobState[]> states, Func<BlobId, bool> isWanted, int most, CancellationToken token)
    {
        for (int replica = 0; replica < admins.Count; replica++)
        {
            var records = new ReplicaRecords(client, admins[replica], partition, withContent)
            {
                Node = Names?[replica],
            };
            await foreach (RecordLine line in records.ReadAsync(token))
            {
                if (!BlobId.TryParse(line.Id, out BlobId id))
                {
                    throw new IOException($"partition {partition} at {admins[replica]}: '{line.Id}' is no blob id");
                }

                if (!isWanted(id))
                {
                    continue;
                }

                if (!states.TryGetValue(id, out BlobState[]? each))
                {
                    if (states.Count >= most)
                    {
                        return false;
                    }

                    states.Add(id, each = new BlobState[admins.Count]);
                }

                each[replica] = each[replica].With(line);
            }

            _lastLsn[replica] = records.LastLsn;
        }

        return true;
    }

    /// <summary>Returns the number of blobs that are live on any replica.</summary>
    private long Collect(Dictionary<BlobId, BlobState[]> states, DateTimeOffset now)
    {
        long nowMs = now.ToUnixTimeMilliseconds();
        long live = 0;
        foreach ((BlobId id, BlobState[] each) in states)
        {
            BlobState[] seen = Array.ConvertAll(each, state => state.SeenAt(nowMs));
            if (IsUnfinished(seen))
            {
                Unfinished++;
                continue;
            }

            live += seen.Any(state => state.IsLive) ? 1 : 0;
            if (seen.Any(state => state.IsDamaged) || !AreEqual(seen))
            {
                DifferentCount++;
                if (Different.Count < MaxKept)
                {
                    Different.Add(id, seen);
                }
            }
        }

        return live;
    }

    private bool IsUnfinished(BlobState[] seen)
    {
        FragmentId?[] held = IsSettled ? [.. Fragments!.Where((_, i) => seen[i].IsLive).Distinct()] : [];
        return held is [{ Code.Data: var needed }, ..] && held.Length < needed && !held.Contains(null);
    }

    /// <summary>Only replicas of the same fragment have the same content.</summary>
    private bool AreEqual(BlobState[] seen)
    {
        for (int i = 1; i < seen.Length; i++)
        {
            for (int j = 0; j < i; j++)
            {
                bool isSameContent = Fragments?[i] == Fragments?[j];
                if (seen[j] != (isSameContent ? seen[i] : seen[i] with { Size = seen[j].Size, Crc = seen[j].Crc }))
                {
                    return false;
                }
            }
        }

        return true;
    }
}
