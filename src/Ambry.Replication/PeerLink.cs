using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// One peer node and the partitions pulled from it, under one cluster map. A partition is <em>idle</em> when both sides
/// have nothing new for each other; no request names it until either side changes. A <em>pass</em> visits the others
/// once, in as many rounds as that takes. One worker runs passes; the other members are thread safe.
/// </summary>
/// <param name="isLocal">Whether the peer is in this node's data centre.</param>
internal sealed class PeerLink(
    DataNodeId node, DataCenterId dataCenter, bool isLocal, IReadOnlyList<ReplicaSyncState> syncStates)
{
    public const string Within = "within";
    public const string Between = "between";

    private readonly Dictionary<PartitionId, int> _positions =
        syncStates.Index().ToDictionary(pair => pair.Item.Partition, pair => pair.Index);

    private readonly PartitionSet _active = new();
    private readonly Queue<ReplicaSyncState> _pass = new();
    private bool _passHasMore;
    private int _first;
    private int _rechecked;
    private TimeSpan? _recheckedAt;
    private long _answeredTicks;

    public DataNodeId Node => node;

    public DataCenterId DataCenter => dataCenter;

    public bool IsLocal => isLocal;

    /// <summary>The tag in metrics.</summary>
    public string Scope => IsLocal ? Within : Between;

    /// <summary>Whether a round must begin a pass. Never, if the map has taken the peer's replicas out.</summary>
    public bool NeedsPass => _pass.Count == 0 && syncStates.Count > 0;

    /// <summary>The peer's mark at the beginning of the pass. The default makes every partition active.</summary>
    public ChangeMark Mark { get; private set; }

    /// <summary>Until then the peer is taken for a release that cannot list its changes.</summary>
    public TimeSpan UnlistedUntil { get; set; }

    /// <summary>When the peer last answered for a partition, which includes that an idle one is unchanged.</summary>
    public DateTimeOffset? AnsweredAt
    {
        get => Volatile.Read(ref _answeredTicks) is > 0 and var ticks ? new DateTimeOffset(ticks, TimeSpan.Zero) : null;
        set => Volatile.Write(ref _answeredTicks, value?.UtcTicks ?? 0);
    }

    /// <summary>Makes the next pass visit a partition.</summary>
    public void Activate(PartitionId partition) => _active.Add(partition);

    /// <summary>
    /// Activates one partition in each interval, in rotation. It bounds the harm of a change that nothing reported.
    /// </summary>
    public void Recheck(TimeSpan now, TimeSpan interval)
    {
        if (now - (_recheckedAt ??= now) >= interval)
        {
            _recheckedAt = now;
            _rechecked = (_rechecked + 1) % syncStates.Count;
            Activate(syncStates[_rechecked].Partition);
        }
    }

    /// <summary>
    /// Queues the active partitions and those that changed on the peer. The start rotates, so that none starves if
    /// answers are full.
    /// </summary>
    public void BeginPass(ChangedPartitionsResponse changes, DateTimeOffset wallClock)
    {
        Mark = changes.Mark;
        IReadOnlyCollection<PartitionId> active = _active.TakeAll();
        int[] due = changes.Partitions is { } changed
            ? [.. active.Union(changed).Select(id => _positions.GetValueOrDefault(id, -1)).Where(at => at >= 0).Order()]
            : [.. Enumerable.Range(0, syncStates.Count)];
        _first = (_first + 1) % syncStates.Count;
        for (int i = 0; i < due.Length; i++)
        {
            _pass.Enqueue(syncStates[due[(_first + i) % due.Length]]);
        }

        if (due.Length < syncStates.Count)
        {
            AnsweredAt = wallClock;
        }
    }

    /// <summary>The pass's next partition, which is idle from now on unless the caller activates it.</summary>
    public ReplicaSyncState? Take() => _pass.TryDequeue(out ReplicaSyncState? next) ? next : null;

    /// <summary>Returns whether the next round is due at once: to finish the pass, or to fetch what it left.</summary>
    public bool EndRound(bool hasMore)
    {
        hasMore |= _passHasMore;
        _passHasMore = hasMore && _pass.Count > 0;
        return hasMore || _pass.Count > 0;
    }
}
