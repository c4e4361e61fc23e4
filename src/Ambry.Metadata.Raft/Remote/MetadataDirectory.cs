using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Who the members are and who leads which shard, as far as this process has heard: from the members' own status, and
/// from their answers to other calls. A leader is known by the newest term it was claimed for; hints without a term
/// count until something better comes. Thread safe; guarded by <c>_gate</c>.
/// </summary>
internal sealed class MetadataDirectory
{
    private const int MaxMembers = 128;

    /// <summary>A member that did not answer is asked last for this long.</summary>
    private static readonly TimeSpan SuspectFor = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly IReadOnlyList<DataNodeId> _seeds;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Dictionary<DataNodeId, MetadataStatus> _statuses = [];
    private readonly Dictionary<DataNodeId, long> _suspects = [];

    // Suspects that others reach.
    private readonly HashSet<DataNodeId> _relayed = [];
    private DataNodeId[] _members;
    private Lead[] _leads = [];
    private TaskCompletionSource _changed = NewSignal();

    public MetadataDirectory(IReadOnlyList<DataNodeId> seeds, TimeProvider time, ILogger logger)
    {
        _seeds = seeds;
        _time = time;
        _logger = logger;
        _members = [.. seeds.Distinct().Take(MaxMembers)];
    }

    /// <summary>Seeds, and whoever takes part in a group by the word of a member.</summary>
    public IReadOnlyList<DataNodeId> Members
    {
        get
        {
            lock (_gate)
            {
                return _members;
            }
        }
    }

    /// <summary>0 until a member has said.</summary>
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

    public DataNodeId? LeaderOf(int shard)
    {
        lock (_gate)
        {
            return shard < _leads.Length ? _leads[shard].Node : null;
        }
    }

    /// <summary>
    /// Completes when some shard gets a leader that says so itself. What others say of one does not count: while there
    /// is none they name the last, and whoever waits would ask it in vain, again and again.
    /// </summary>
    public Task ChangedAsync()
    {
        lock (_gate)
        {
            return _changed.Task;
        }
    }

    /// <summary>
    /// Whom to ask next: the leader, then members that answer, then the others; null when all were asked.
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
            for (int i = 0; i < _members.Length; i++)
            {
                var member = _members[(i + random) % _members.Length];
                if (asked.Contains(member))
                {
                    continue;
                }

                if (!IsSuspectLocked(member))
                {
                    return member;
                }

                suspect ??= member;
            }

            return suspect;
        }
    }

    public bool IsSuspect(DataNodeId node)
    {
        lock (_gate)
        {
            return IsSuspectLocked(node);
        }
    }

    public void Suspect(DataNodeId node)
    {
        lock (_gate)
        {
            _suspects[node] = _time.GetTimestamp();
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
    /// Another member passed a request on to a leader that does not answer here. Until it does, that is the way to it,
    /// and nobody waits again to find that out.
    /// </summary>
    public void Relay(DataNodeId leader)
    {
        lock (_gate)
        {
            if (_suspects.ContainsKey(leader))
            {
                _relayed.Add(leader);
            }
        }
    }

    /// <summary>The leader of a shard answered by way of another member: the shard has one.</summary>
    public void ConfirmThroughOthers(int shard)
    {
        lock (_gate)
        {
            _leads[shard].ConfirmedAt = _time.GetTimestamp();
        }
    }

    /// <summary>The way through others does not lead to it any more.</summary>
    public void EndRelay(DataNodeId leader)
    {
        lock (_gate)
        {
            _relayed.Remove(leader);
        }
    }

    /// <summary>A member answered as the leader of a shard.</summary>
    public void Confirm(int shard, DataNodeId node)
    {
        lock (_gate)
        {
            AnsweredLocked(node);
            SetLocked(shard, node, _leads[shard].Term, isConfirmed: true);
        }
    }

    /// <summary>A member named the leader of a shard, or none.</summary>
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

    /// <summary>False when the member's mapping is another one.</summary>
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

            LearnMembersLocked();
            return true;
        }
    }

    /// <summary>A member does not answer: what it said last does not count.</summary>
    public void Forget(DataNodeId node)
    {
        lock (_gate)
        {
            _statuses.Remove(node);
            _suspects[node] = _time.GetTimestamp();
        }
    }

    public MetadataStatus? StatusOf(DataNodeId node)
    {
        lock (_gate)
        {
            return _statuses.GetValueOrDefault(node);
        }
    }

    /// <summary>Entries that a member has not applied, of those that anybody says are decided; in the shard where they
    /// are the most.</summary>
    public long LagOf(DataNodeId node)
    {
        lock (_gate)
        {
            return _statuses.TryGetValue(node, out var own)
                ? own.Shards.Max(shard => CommittedLocked(shard.Shard) - shard.AppliedIndex)
                : 0;
        }
    }

    /// <summary>Shards that no leader has answered for since long.</summary>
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

    /// <summary>Whether a leader has said so itself for the shard's newest term.</summary>
    public bool IsLed(int shard)
    {
        lock (_gate)
        {
            return shard < _leads.Length && _leads[shard] is { Node: not null, IsConfirmed: true };
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private long CommittedLocked(int shard) => _statuses.Values.Max(status => status.Shards[shard].CommittedIndex);

    private void AnsweredLocked(DataNodeId node)
    {
        _suspects.Remove(node);
        _relayed.Remove(node);
    }

    private bool IsSuspectLocked(DataNodeId node) =>
        _suspects.TryGetValue(node, out long since)
        && (_relayed.Contains(node) || _time.GetElapsedTime(since) < SuspectFor);

    private bool MayLeadLocked(DataNodeId node) => _relayed.Contains(node) || !IsSuspectLocked(node);

    private void LearnLocked(DataNodeId from, MetadataShardStatus shard)
    {
        var lead = _leads[shard.Shard];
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
        if (isConfirmed)
        {
            lead.ConfirmedAt = _time.GetTimestamp();
        }

        if (isNews)
        {
            Log.LeaderLearnt(_logger, shard, node);
            var changed = _changed;
            _changed = NewSignal();
            changed.SetResult();
        }
    }

    private void LearnMembersLocked()
    {
        var taking = _statuses.Values
            .SelectMany(status => status.Shards.Where(shard => shard.Role != MetadataRole.None))
            .SelectMany(shard => shard.Members);
        _members = [.. taking.Concat(_seeds).Distinct().Take(MaxMembers)];
        foreach (var gone in _statuses.Keys.Except(_members).ToList())
        {
            _statuses.Remove(gone);
        }
    }

    private sealed class Lead
    {
        public DataNodeId? Node { get; set; }

        public long Term { get; set; }

        public bool IsConfirmed { get; set; }

        public long ConfirmedAt { get; set; }
    }
}
