using System.Runtime.CompilerServices;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Assigns partitions to new chunks in shuffled rounds: each is chosen once, in random order, before any repeats.
/// Partitions thus stay within one chunk of each other per gateway, and gateways are uncorrelated. Concurrent small
/// blobs are the exception: see <see cref="SyncGroup"/>. Partitions whose local replicas are all up are preferred;
/// without any, the next best grade is used. A blob gets its preferred kind of partition, coded or replicated, unless
/// only the other kind has a quorum up. Thread safe; <c>_gate</c> guards everything.
/// </summary>
/// <param name="groups">The sync groups of each view, which the choosers of a router share.</param>
internal sealed class PartitionChooser(RouterServices services, ConditionalWeakTable<ClusterView, SyncGroup[]> groups)
{
    /// <summary>
    /// How long grades stay valid while a replica is down or a partition sealed, since back-offs end silently.
    /// </summary>
    private static readonly TimeSpan GradesKept = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// A chunk that has tried fewer partitions than this may try a sealed one, which compaction may have opened. That
    /// covers all partitions of a single process, and bounds the traffic into a cluster that is really full.
    /// </summary>
    private const int SealedTriesMax = 4;

    /// <summary>The order in which grades are tried. <c>IsPreferred</c> is the kind of partition.</summary>
    private static readonly (Grade Grade, bool IsPreferred)[] Order =
    [
        (Grade.AllUp, true), (Grade.Narrow, true), (Grade.QuorumUp, true),
        (Grade.AllUp, false), (Grade.Narrow, false), (Grade.QuorumUp, false),
        (Grade.QuorumEligible, true), (Grade.QuorumEligible, false), (Grade.Sealed, true), (Grade.Sealed, false),
    ];

    private readonly Lock _gate = new();
    private readonly Dictionary<PartitionId, long> _sealedUntil = [];
    private ClusterView? _view;
    private Partition[] _candidates = [];
    private Grade[] _grades = [];
    private bool[] _isCoded = [];
    private bool _hasBothKinds;
    private int _dataMax;
    private SyncGroup[] _groups = [];
    private int[] _deck = [];
    private int _dealt;
    private int _seenChanges;
    private long _regradeAt;

    /// <summary>Ordered from good to bad. The last is never chosen.</summary>
    private enum Grade : byte
    {
        AllUp,

        /// <summary>All up, but its disk set has a wider code, which takes less space.</summary>
        Narrow,
        QuorumUp,
        QuorumEligible,
        Sealed,
        TooFew,
    }

    /// <summary>
    /// Picks a partition that is not excluded, or returns why not: all are read-only or have too few replicas.
    /// </summary>
    /// <param name="isSmall">Whether the blob should share a sync. The caller then disposes the choice.</param>
    /// <param name="tier">Such a partition comes first if all its replicas are up.</param>
    /// <returns>A partition with only the replicas that serve.</returns>
    public PartitionChoice Pick(
        ClusterView view,
        IReadOnlyList<PartitionId> excluded,
        bool isSmall = false,
        bool prefersCoded = false,
        PartitionTier tier = PartitionTier.Default)
    {
        lock (_gate)
        {
            Refresh(view);
            if (DealFast(Grade.AllUp, tier, excluded) is { } fast)
            {
                return isSmall ? JoinLocked(fast, excluded) : new(_candidates[fast], RouterError.None);
            }

            Grade worst = excluded.Count < SealedTriesMax ? Grade.Sealed : Grade.QuorumEligible;
            foreach ((Grade grade, bool isPreferred) in Order)
            {
                bool? isCoded = _hasBothKinds ? prefersCoded == isPreferred : null;
                int? found = grade <= worst && (isPreferred || _hasBothKinds) ? Deal(grade, isCoded, excluded) : null;
                found ??= grade == Grade.QuorumUp && !isPreferred ? DealFast(grade, tier, excluded) : null;
                if (found is { } dealt)
                {
                    return isSmall && grade != Grade.Sealed
                        ? JoinLocked(dealt, excluded)
                        : new(_candidates[dealt], RouterError.None, WasSealed: grade == Grade.Sealed);
                }
            }

            return new PartitionChoice(null, GetShortageLocked());
        }
    }

    /// <summary>The error that <see cref="Pick"/> would return without exclusions. Picks no partition.</summary>
    public RouterError Look(ClusterView view)
    {
        lock (_gate)
        {
            Refresh(view);
            bool isThere = Array.Exists(_grades, grade => grade <= Grade.Sealed);
            return isThere ? RouterError.None : GetShortageLocked();
        }
    }

    /// <summary>Makes a partition the last choice for a while, after it refused new blobs.</summary>
    public void MarkSealed(PartitionId partition)
    {
        long until = services.Time.GetTimestamp() + ToTicks(services.Options.SealedBackoff);
        lock (_gate)
        {
            _sealedUntil[partition] = until;
            _regradeAt = 0;
        }
    }

    /// <summary>Ends that early, because the partition has taken a blob.</summary>
    public void MarkOpen(PartitionId partition)
    {
        lock (_gate)
        {
            _sealedUntil.Remove(partition);
            _regradeAt = 0;
        }
    }

    private PartitionChoice JoinLocked(int dealt, IReadOnlyList<PartitionId> excluded)
    {
        SyncGroup group = _groups[dealt];
        lock (group.Gate)
        {
            if (!group.IsOpen
                || _grades[group.Current] != _grades[dealt]
                || excluded.Contains(_candidates[group.Current].Id))
            {
                group.MoveTo(dealt);
            }

            group.Enter();
            return new PartitionChoice(_candidates[group.Current], RouterError.None, group);
        }
    }

    private RouterError GetShortageLocked() => Array.Exists(_grades, grade => grade == Grade.TooFew)
        ? RouterError.Unavailable
        : RouterError.InsufficientCapacity;

    private void Refresh(ClusterView view)
    {
        long now = services.Time.GetTimestamp();
        int changes = services.FailureDetector.Changes;
        if (!ReferenceEquals(view, _view))
        {
            _view = view;

            // Includes partitions of any replica count, which the operator chooses, and those with too few writable
            // replicas, which is transient and not a lack of capacity.
            _candidates = view.Partitions
                .Where(p => p.State != PartitionState.ReadOnly && p.LocalReplicas.Count > 0)
                .Select(p => p.Serving).ToArray();
            _isCoded = Array.ConvertAll(_candidates, p => p.ServesFragments);
            _hasBothKinds = _isCoded.Contains(true) && _isCoded.Contains(false);
            _dataMax = view.IsDiskSet ? _candidates.Max(p => p.Coding?.Data) ?? 0 : 0;
            _grades = new Grade[_candidates.Length];
            _groups = groups.GetValue(view, _ => SyncGroup.Of(_candidates));
            _deck = Enumerable.Range(0, _candidates.Length).ToArray();
            _dealt = 0;
        }
        else if (changes == _seenChanges && now < _regradeAt)
        {
            return;
        }

        _seenChanges = changes;
        bool allGood = true;
        for (int i = 0; i < _candidates.Length; i++)
        {
            _grades[i] = GetGrade(_candidates[i], now);
            allGood &= _grades[i] <= Grade.Narrow;
        }

        _regradeAt = allGood ? long.MaxValue : now + ToTicks(GradesKept);
    }

    private Grade GetGrade(Partition partition, long now)
    {
        bool isSealed = _sealedUntil.TryGetValue(partition.Id, out long until);
        if (isSealed && now >= until)
        {
            isSealed = false;
            _sealedUntil.Remove(partition.Id);
        }

        int eligible = 0;
        int up = 0;
        foreach (Replica replica in partition.LocalReplicas)
        {
            eligible += TakesPuts(replica) ? 1 : 0;
            up += IsUp(replica) ? 1 : 0;
        }

        int target = partition.Redundancy.WriteQuorum(services.Options.PutSuccessTarget);
        FragmentQuorum? fragments = partition.ServesFragments ? partition.FragmentQuorum : null;
        return !(fragments?.IsMetBy(TakesPuts) ?? (eligible >= target && partition.IsSpreadBy(TakesPuts)))
                ? Grade.TooFew
            : isSealed ? Grade.Sealed
            : up == partition.LocalReplicas.Count ? (partition.Coding?.Data < _dataMax ? Grade.Narrow : Grade.AllUp)
            : fragments?.IsMetBy(IsUp) ?? (up >= target && partition.IsSpreadBy(IsUp)) ? Grade.QuorumUp
            : Grade.QuorumEligible;
    }

    private static bool TakesPuts(Replica replica) => ReplicaEligibility.Allows(replica.State, ReplicaOperation.Put);

    /// <summary>
    /// A due probe counts as up. A put must act as the probe, or the replica would never get writes again.
    /// </summary>
    private bool IsUp(Replica replica) =>
        TakesPuts(replica) && services.FailureDetector.Look(replica) != ReplicaHealth.Down;

    private int? DealFast(Grade grade, PartitionTier tier, IReadOnlyList<PartitionId> excluded) =>
        tier == PartitionTier.Default ? null : Deal(grade, isCoded: null, excluded, tier);

    /// <summary>
    /// One Fisher-Yates step among this grade's partitions not yet chosen in the round; other grades stay eligible.
    /// Starts a new round if none is left. Returns the index of the partition.
    /// </summary>
    /// <param name="isCoded">Null for any kind.</param>
    private int? Deal(Grade grade, bool? isCoded, IReadOnlyList<PartitionId> excluded, PartitionTier tier = default)
    {
        int at = Find(grade, isCoded, excluded, tier);
        if (at < 0 && _dealt > 0)
        {
            int dealt = _dealt;
            _dealt = 0;
            at = Find(grade, isCoded, excluded, tier);
            _dealt = at < 0 ? dealt : 0;
        }

        if (at < 0)
        {
            return null;
        }

        (_deck[_dealt], _deck[at]) = (_deck[at], _deck[_dealt]);
        return _deck[_dealt++];
    }

    private int Find(Grade grade, bool? isCoded, IReadOnlyList<PartitionId> excluded, PartitionTier tier)
    {
        int left = _deck.Length - _dealt;
        int start = left > 1 ? services.Ids.NextInt(left) : 0;
        for (int i = 0; i < left; i++)
        {
            int at = _dealt + ((start + i) % left);
            if (_grades[_deck[at]] == grade && (isCoded is null || _isCoded[_deck[at]] == isCoded)
                && _candidates[_deck[at]].Tier == tier && !excluded.Contains(_candidates[_deck[at]].Id))
            {
                return at;
            }
        }

        return -1;
    }

    private long ToTicks(TimeSpan span) => (long)(span.TotalSeconds * services.Time.TimestampFrequency);
}

/// <param name="Error">Why there is no partition.</param>
/// <param name="Group">Counts the blob as being written until the choice is disposed, once.</param>
/// <param name="WasSealed">Whether the partition refused blobs lately, and is chosen for lack of another.</param>
internal readonly record struct PartitionChoice(
    Partition? Partition, RouterError Error, SyncGroup? Group = null, bool WasSealed = false) : IDisposable
{
    public void Dispose() => Group?.Leave();
}
