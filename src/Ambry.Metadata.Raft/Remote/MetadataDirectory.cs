using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Ambry.Metadata.Placement;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// This process's view of the members and shard leaders, from status polls and other responses. The leadership claim
/// with the newest term wins; hints without a term are used until better information arrives. Thread safe; guarded by
/// <c>_gate</c>.
/// </summary>
internal sealed class MetadataDirectory
{
    private const int MaxMembers = 4096;

    /// <summary>An unresponsive leader is tried last for this long; any other member until it responds.</summary>
    private static readonly TimeSpan SuspectFor = TimeSpan.FromSeconds(1);

    /// <summary>The watch of the system shard confirms its leader every second.</summary>
    private static readonly TimeSpan OutageAfter = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly IReadOnlyList<DataNodeId> _seeds;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Dictionary<DataNodeId, MetadataStatus> _statuses = [];
    private readonly SuspectNodes _suspects;

    // Cancelled outside the lock, because the calls go on at once.
    private readonly ConcurrentQueue<CancellationTokenSource> _superseded = new();

    // Unresponsive members that are reachable through a relay.
    private readonly HashSet<DataNodeId> _relayed = [];
    private DataNodeId[] _members;
    private Lead[] _leads = [];
    private volatile ShardPlacement? _placement;
    private ulong _placementVersion;
    private bool _hasNewMembers;
    private long? _systemLedAt;
    private TaskCompletionSource _changed = NewSignal();

    public MetadataDirectory(
        IReadOnlyList<DataNodeId> seeds, TimeProvider time, ILogger logger, MachineLiveness? machines = null)
    {
        Machines = machines ?? new MachineLiveness(time);
        _suspects = new SuspectNodes(Machines);
        _seeds = seeds;
        _time = time;
        _logger = logger;
        _members = [.. seeds.Distinct().Take(MaxMembers)];
    }

    public MachineLiveness Machines { get; }

    /// <summary>The seeds, and all nodes that a member reports as being in a group.</summary>
    public IReadOnlyList<DataNodeId> Members
    {
        get
        {
            lock (_gate)
            {
                return MembersLocked();
            }
        }
    }

    /// <inheritdoc cref="IShardPlacements.Current"/>
    public ShardPlacement? Placement => _placement;

    /// <summary>How long the system shard has answered without an outage.</summary>
    public TimeSpan SystemUptime
    {
        get
        {
            lock (_gate)
            {
                return _systemLedAt is { } at && SilenceOf(0) < OutageAfter ? _time.GetElapsedTime(at) : TimeSpan.Zero;
            }
        }
    }

    /// <summary>0 until a member has reported it.</summary>
    public int ShardCount
    {
        get
        {
            lock (_gate)
            {
                return _leads.Length;
            }
        }
    }

    /// <summary>Ignores a placement that is not newer.</summary>
    public void Use(ShardPlacement? placement, ulong version)
    {
        lock (_gate)
        {
            if (version > _placementVersion)
            {
                (_placement, _placementVersion, _hasNewMembers) = (placement, version, true);
            }
        }
    }

    /// <summary>The nodes that may have a shard.</summary>
    public IReadOnlyList<DataNodeId> CandidatesFor(int shard)
    {
        lock (_gate)
        {
            return CandidatesLocked(shard);
        }
    }

    /// <summary>For a process that does not poll every leader: one counts as present until a call fails.</summary>
    /// <returns>The shards that are in doubt.</returns>
    public IReadOnlyList<int> TrustLeaders()
    {
        lock (_gate)
        {
            var isTrusted = _leads.Index().ToLookup(
                lead => lead.Item is { Node: { } node, IsConfirmed: true } && !_suspects.Contains(node));
            foreach (var (_, lead) in isTrusted[true].Where(lead => lead.Index != 0))
            {
                lead.ConfirmedAt = _time.GetTimestamp();
            }

            return [.. isTrusted[false].Select(lead => lead.Index)];
        }
    }

    /// <summary>The time since a shard's leader last responded.</summary>
    public TimeSpan SilenceOf(int shard)
    {
        lock (_gate)
        {
            return shard < _leads.Length ? _time.GetElapsedTime(_leads[shard].ConfirmedAt) : TimeSpan.Zero;
        }
    }

    public DataNodeId? LeaderOf(int shard)
    {
        lock (_gate)
        {
            return shard < _leads.Length ? _leads[shard].Node : null;
        }
    }

    /// <summary>
    /// Completes when a shard's new leader confirms its own leadership. Hints do not count: during an election members
    /// name the old leader, and waiters would keep calling it in vain.
    /// </summary>
    public Task ChangedAsync()
    {
        lock (_gate)
        {
            return _changed.Task;
        }
    }

    /// <summary>
    /// The next member to try: the leader, then responsive members, then the rest; null when all were tried.
    /// </summary>
    public DataNodeId? Choose(int shard, IReadOnlySet<DataNodeId> asked, int random)
    {
        lock (_gate)
        {
            var leader = shard < _leads.Length ? _leads[shard].Node : null;
            if (leader is { } node && !asked.Contains(node) && !IsSuspectLocked(node))
            {
                return node;
            }

            DataNodeId? suspect = null;
            var candidates = CandidatesLocked(shard);
            for (int i = 0; i < candidates.Length; i++)
            {
                var member = candidates[(i + random) % candidates.Length];
                if (asked.Contains(member))
                {
                    continue;
                }

                if (!_suspects.Contains(member))
                {
                    return member;
                }

                suspect ??= member;
            }

            return suspect;
        }
    }

    public bool IsSuspect(DataNodeId node) => _suspects.Contains(node);

    public void Suspect(DataNodeId node) => _suspects.Add(node);

    /// <summary>Cancelled when another node than this one confirms that it has become the shard's leader.</summary>
    public CancellationToken UntilAnotherLeads(int shard, DataNodeId node)
    {
        lock (_gate)
        {
            return shard < _leads.Length
                ? (CollectionsMarshal.GetValueRefOrAddDefault(_leads[shard].Calls, node, out _) ??= new()).Token
                : CancellationToken.None;
        }
    }

    /// <summary>The leader of a shard when others reach it and this process does not; null otherwise.</summary>
    public DataNodeId? RelayedLeaderOf(int shard)
    {
        lock (_gate)
        {
            return shard < _leads.Length && _leads[shard].Node is { } leader && _relayed.Contains(leader)
                ? leader
                : null;
        }
    }

    /// <summary>
    /// Records that a relay reached an unreachable leader. Until the leader responds directly, requests use a relay
    /// without waiting first.
    /// </summary>
    public void Relay(DataNodeId leader)
    {
        lock (_gate)
        {
            if (_suspects.Contains(leader))
            {
                _relayed.Add(leader);
            }
        }
    }

    /// <summary>Records that a shard has a leader, which responded through a relay.</summary>
    public void ConfirmThroughOthers(int shard)
    {
        lock (_gate)
        {
            _leads[shard].ConfirmedAt = _time.GetTimestamp();
        }
    }

    /// <summary>Records that relaying no longer reaches the leader.</summary>
    public void EndRelay(DataNodeId leader)
    {
        lock (_gate)
        {
            _relayed.Remove(leader);
        }
    }

    /// <summary>Records that a member responded as the leader of a shard.</summary>
    public void Confirm(int shard, DataNodeId node)
    {
        lock (_gate)
        {
            AnsweredLocked(node);
            SetLocked(shard, node, _leads[shard].Term, isConfirmed: true);
        }

        EndSupersededCalls();
    }

    /// <summary>Records a member's leader hint, which may be null.</summary>
    public void Hint(int shard, DataNodeId from, DataNodeId? leader)
    {
        lock (_gate)
        {
            AnsweredLocked(from);
            if (leader is { } node && MayLeadLocked(node))
            {
                SetLocked(shard, node, _leads[shard].Term, isConfirmed: false);
            }
            else if (leader is null && _leads[shard].Node == from)
            {
                _leads[shard].Node = null;
            }
        }
    }

    /// <summary>Returns false if the member belongs to another metadata store.</summary>
    public bool Learn(DataNodeId from, MetadataStatus status)
    {
        lock (_gate)
        {
            if (_leads.Length == 0 && status.Shards.Count > 0)
            {
                _leads = [.. status.Shards.Select(_ => new Lead { ConfirmedAt = _time.GetTimestamp() })];
            }

            if (status.Shards.Count != _leads.Length)
            {
                Log.OtherCluster(_logger, from, status.Shards.Count, _leads.Length);
                return false;
            }

            AnsweredLocked(from);
            _statuses[from] = status;
            foreach (var shard in status.Shards)
            {
                LearnLocked(from, shard);
            }

            _hasNewMembers = true;
        }

        EndSupersededCalls();
        return true;
    }

    /// <summary>Discards the last status of an unresponsive member.</summary>
    public void Forget(DataNodeId node)
    {
        lock (_gate)
        {
            _statuses.Remove(node);
            _suspects.Add(node);
        }
    }

    public MetadataStatus? StatusOf(DataNodeId node)
    {
        lock (_gate)
        {
            return _statuses.GetValueOrDefault(node);
        }
    }

    /// <summary>
    /// A member's largest lag in any shard: entries that some member reports as committed and it has not applied.
    /// </summary>
    public long LagOf(DataNodeId node)
    {
        lock (_gate)
        {
            return _statuses.TryGetValue(node, out var own)
                ? own.Shards.Max(shard => shard.IsVacant ? 0 : CommittedLocked(shard.Shard) - shard.AppliedIndex)
                : 0;
        }
    }

    /// <summary>The shards from which no leader has responded within the limit.</summary>
    public IReadOnlyList<int> Leaderless(TimeSpan limit)
    {
        lock (_gate)
        {
            long now = _time.GetTimestamp();
            return
            [
                .. Enumerable.Range(0, _leads.Length)
                    .Where(shard => _time.GetElapsedTime(_leads[shard].ConfirmedAt, now) >= limit),
            ];
        }
    }

    /// <summary>Whether a leader has confirmed its own leadership in the shard's newest term.</summary>
    public bool IsLed(int shard)
    {
        lock (_gate)
        {
            return shard < _leads.Length && _leads[shard] is { Node: not null, IsConfirmed: true };
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void EndSupersededCalls()
    {
        while (_superseded.TryDequeue(out var calls))
        {
            calls.Cancel();
        }
    }

    private long CommittedLocked(int shard) => _statuses.Values.Max(status => status.Shards[shard].CommittedIndex);

    private void AnsweredLocked(DataNodeId node)
    {
        _suspects.Remove(node);
        _relayed.Remove(node);
    }

    private bool IsSuspectLocked(DataNodeId node) => _relayed.Contains(node) || _suspects.Contains(node, SuspectFor);

    private bool MayLeadLocked(DataNodeId node) => _relayed.Contains(node) || !IsSuspectLocked(node);

    private void LearnLocked(DataNodeId from, MetadataShardStatus shard)
    {
        var lead = _leads[shard.Shard];
        if (shard.IsVacant)
        {
            // The node may have led before it gave up its copy.
            if (lead.Node is null || lead.Node == from)
            {
                (lead.Node, lead.IsConfirmed) = (shard.Leader == from ? null : shard.Leader, false);
            }

            lead.Hinted = shard.Members.Count > 0 ? shard.Members : lead.Hinted;
            return;
        }

        if (shard.Role == MetadataRole.Leader ? shard.Term >= lead.Term : shard.Term > lead.Term)
        {
            lead.Members = shard.Members;
        }


        if (shard.Role == MetadataRole.Leader)
        {
            if (shard.Term >= lead.Term)
            {
                SetLocked(shard.Shard, from, shard.Term, isConfirmed: true);
            }
        }
        else if (lead.Node == from && shard.Term >= lead.Term)
        {
            lead.Node = null;
            lead.IsConfirmed = false;
            lead.Term = shard.Term;
        }

        if (shard.Role != MetadataRole.Leader && shard.Leader is { } leader && shard.Term > lead.Term
            && MayLeadLocked(leader))
        {
            SetLocked(shard.Shard, leader, shard.Term, isConfirmed: false);
        }
    }

    private void SetLocked(int shard, DataNodeId node, long term, bool isConfirmed)
    {
        var lead = _leads[shard];
        bool isSame = lead.Node == node;
        bool isNews = isConfirmed && !(isSame && lead.IsConfirmed);
        lead.Node = node;
        lead.Term = term;
        lead.IsConfirmed = isConfirmed || (lead.IsConfirmed && isSame);
        if (isConfirmed && shard == 0 && SystemUptime == TimeSpan.Zero)
        {
            _systemLedAt = _time.GetTimestamp();
        }

        if (isConfirmed)
        {
            lead.ConfirmedAt = _time.GetTimestamp();
        }

        if (isNews)
        {
            Log.LeaderLearnt(_logger, shard, node);
            foreach (var other in lead.Calls.Keys.Where(other => other != node).ToList())
            {
                _superseded.Enqueue(lead.Calls[other]);
                lead.Calls.Remove(other);
            }

            var changed = _changed;
            _changed = NewSignal();
            changed.SetResult();
        }
    }

    private DataNodeId[] CandidatesLocked(int shard)
    {
        if (_placement is not { } placement)
        {
            return MembersLocked();
        }

        // The system shard may have moved while the placement could not be read.
        var lead = _leads[shard];
        return [.. placement.HoldersOf(shard).Union(lead.Members).Union(shard == 0 ? lead.Hinted : [])];
    }

    private DataNodeId[] MembersLocked()
    {
        if (!_hasNewMembers)
        {
            return _members;
        }

        var taking = _placement is { } placement
            ? Enumerable.Range(0, _leads.Length).SelectMany(CandidatesLocked).Concat(placement.Nodes)
            : _statuses.Values
                .SelectMany(status => status.Shards)
                .Where(one => one.Role != MetadataRole.None || one is { Shard: 0, IsVacant: true, LastIndex: > 0 })
                .SelectMany(shard => shard.Members)
                .Concat(_leads.Select(lead => lead.Node).OfType<DataNodeId>());
        (_members, _hasNewMembers) = ([.. taking.Concat(_seeds).Distinct().Take(MaxMembers)], false);
        foreach (var gone in _statuses.Keys.Except(_members).ToList())
        {
            _statuses.Remove(gone);
        }

        return _members;
    }

    private sealed class Lead
    {
        public DataNodeId? Node { get; set; }

        public long Term { get; set; }

        public bool IsConfirmed { get; set; }

        public long ConfirmedAt { get; set; }

        /// <summary>The sources of <see cref="UntilAnotherLeads"/>. They have no timer, so need no disposal.</summary>
        public Dictionary<DataNodeId, CancellationTokenSource> Calls { get; } = [];

        /// <summary>As the newest leader, or a member with a newer term, has reported them.</summary>
        public IReadOnlyList<DataNodeId> Members { get; set; } = [];

        /// <summary>As a node without a copy remembers them.</summary>
        public IReadOnlyList<DataNodeId> Hinted { get; set; } = [];
    }
}
