using Ambry.Metadata.Raft.Groups;
using Ambry.Protocol;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Ambry.Testing.Metadata.Consensus;

/// <summary>
/// A plain Raft in DotNext's place, for simulations: it takes its time and its random choices from the caller. It uses
/// the product's log, membership and connections. ConsensusContract holds both to one behaviour. Thread safe;
/// <c>_gate</c> orders the changes of term, vote and role, and the appends of a follower.
/// </summary>
internal sealed class StandInConsensus(
    RaftGroupSetup setup, RaftLogState log, Action<IConsensus, DataNodeId?> onLeaderChanged, IIdSource ids) : IConsensus
{
    private readonly SemaphoreSlim _gate = new(1, 1);
    private readonly CancellationTokenSource _stop = new();
    private readonly Dictionary<DataNodeId, StandInPeer> _peers = [];
    private volatile StandInLeader? _leading;
    private volatile Task? _watching;
    private volatile object? _leader;
    private volatile bool _isStandby;
    private long _waitsSince = setup.Time.GetTimestamp();

    public bool IsLeader => _leading is not null;

    public CancellationToken Leading => _leading?.Leading ?? new CancellationToken(canceled: true);

    public DataNodeId? Leader => (DataNodeId?)_leader;

    /// <summary>After a failed write it tries again by itself.</summary>
    public bool HasStopped => false;

    public IEnumerable<DataNodeId> Members => setup.Members.Effective.Nodes;

    public IEnumerable<DataNodeId> LiveMembers =>
        Members.Where(node => node == setup.Self || PeerOf(node).Status != ClusterMemberStatus.Unavailable);

    private IPersistentState State => log;

    private TimeSpan Waited => setup.Time.GetElapsedTime(Volatile.Read(ref _waitsSince));

    private StandInLeader Lead => _leading ?? throw new NotLeaderException();

    public static ConsensusFactory Factory(IIdSource ids) =>
        (setup, log, onLeaderChanged) => new StandInConsensus(setup, log, onLeaderChanged, ids);

    public async ValueTask StartAsync(bool campaigns, CancellationToken token)
    {
        if (Members.SequenceEqual([setup.Self]))
        {
            await TryCampaignAsync();
        }

        _watching = WatchAsync(campaigns);
    }

    public async ValueTask StopAsync()
    {
        await _stop.CancelAsync();
        await (_watching ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await LockedAsync(() => Task.FromResult(EndLeadLocked()));
    }

    public async Task ServeAsync(Stream stream, CancellationToken token)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, _stop.Token);
        try
        {
            while (_watching is not null && await StandInMessage.TryReadAsync(stream, either.Token) is { } request)
            {
                bool isAccepted = await LockedAsync(() => AnswerLockedAsync(request));
                await OfLog(isAccepted ? StandInKind.Accepted : StandInKind.Refused, log.Term)
                    .WriteAsync(stream, either.Token);
            }
        }
        catch (Exception fault) when (fault is IOException or OperationCanceledException or InvalidOperationException
            or SnapshotNotStagedException)
        {
            // As with DotNext, the caller sees a closed connection.
            return;
        }
    }

    public ValueTask ReplicateAsync(RaftProposal proposal, CancellationToken token) =>
        Lead.ReplicateAsync(proposal, token);

    public ValueTask ForceReplicationAsync(CancellationToken token) => Lead.ForceAsync(token);

    public async ValueTask<bool> ResignAsync(CancellationToken token) =>
        await LockedAsync(() => Task.FromResult(EndLeadLocked()));

    public async ValueTask<bool> SetStandbyAsync(bool isStandby, CancellationToken token) => await LockedAsync(() =>
    {
        bool changes = _isStandby != isStandby;
        _isStandby = isStandby;
        if (changes)
        {
            EndLeadLocked();
            Wait();
        }

        return Task.FromResult(changes);
    });

    public Task<bool> AddMemberAsync(DataNodeId node, CancellationToken token) =>
        Lead.ChangeAsync(node, isAdded: true, token);

    public Task<bool> RemoveMemberAsync(DataNodeId node, CancellationToken token) =>
        Lead.ChangeAsync(node, isAdded: false, token);

    public async Task<bool> SendCommitAsync(
        DataNodeId member, long ledTerm, long index, long term, CancellationToken token)
    {
        var request = new StandInMessage(StandInKind.Entries, setup.Self, ledTerm, index, term) { Committed = index };
        return (await PeerOf(member).CallAsync(request, token)).Kind == StandInKind.Accepted;
    }

    public ValueTask DisposeAsync()
    {
        lock (_peers)
        {
            _peers.Values.ToList().ForEach(peer => peer.Dispose());
        }

        return ValueTask.CompletedTask;
    }

    private static ClusterMemberId IdOf(DataNodeId node) => ClusterMemberId.FromEndPoint(MemberSet.EndOf(node));

    private StandInPeer PeerOf(DataNodeId node)
    {
        lock (_peers)
        {
            return _peers.TryGetValue(node, out StandInPeer? peer) ? peer : _peers[node] = new StandInPeer(setup, node);
        }
    }

    private StandInMessage OfLog(StandInKind kind, long term) =>
        new(kind, setup.Self, term, log.LastEntryIndex, log.Log.TermAt(log.LastEntryIndex) ?? 0);

    private void Wait() => Volatile.Write(ref _waitsSince, setup.Time.GetTimestamp());

    private async Task<T> LockedAsync<T>(Func<Task<T>> change)
    {
        await _gate.WaitAsync(CancellationToken.None);
        try
        {
            return await change();
        }
        finally
        {
            _gate.Release();
        }
    }

    private async Task WatchAsync(bool campaigns)
    {
        if (campaigns && !IsLeader && Members.Contains(setup.Self))
        {
            await TryCampaignAsync();
        }

        RaftTiming timing = setup.Timing;
        while (true)
        {
            int spread = ids.NextInt(timing.ElectionMaxMilliseconds - timing.ElectionMinMilliseconds + 1);
            TimeSpan timeout = timing.ElectionMin + TimeSpan.FromMilliseconds(spread);
            do
            {
                double rest = Math.Ceiling((IsLeader ? timeout : timeout - Waited).TotalMilliseconds);
                using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(Math.Max(1, rest)), setup.Time);
                if (!await timer.WaitForNextTickAsync(_stop.Token))
                {
                    // The timer's finalizer has run, so this member belongs to a simulation that has ended.
                    return;
                }
            }
            while (!await LockedAsync(() => Task.FromResult(TryGiveUpLeaderLocked(timeout))));

            if (!_isStandby && Members.Contains(setup.Self))
            {
                await TryCampaignAsync();
            }

            Wait();
        }
    }

    private bool TryGiveUpLeaderLocked(TimeSpan timeout)
    {
        if (IsLeader || Waited < timeout)
        {
            return false;
        }

        SetLeaderLocked(null);
        return true;
    }

    private async Task TryCampaignAsync()
    {
        try
        {
            long term = log.Term + 1;
            if (await WinsAsync(OfLog(StandInKind.PreVote, term)) && await LockedAsync(() => TryStandLockedAsync(term))
                && await WinsAsync(OfLog(StandInKind.Vote, term)))
            {
                await LockedAsync(() => TryLeadLockedAsync(term));
            }
        }
        catch (Exception fault) when (fault is IOException or InvalidOperationException)
        {
            // The log is full or has failed, which the group notices by itself.
            return;
        }
    }

    private async Task<bool> TryStandLockedAsync(long term) => MayLead(term - 1)
        && await State.IncrementTermAsync(IdOf(setup.Self), _stop.Token) == term;

    private async Task<bool> TryLeadLockedAsync(long term)
    {
        if (!MayLead(term))
        {
            return false;
        }

        StandInLeader? leader = null;
        leader = new StandInLeader(setup, log, term, PeerOf, newest => StepDownAsync(leader!, newest));
        await leader.PrepareAsync();
        _leading = leader;
        SetLeaderLocked(setup.Self);
        leader.Start();
        return true;
    }

    private bool MayLead(long term) =>
        log.Term == term && Leader is null && !_isStandby && !_stop.IsCancellationRequested;

    /// <summary>Like DotNext, it waits for every member.</summary>
    private async Task<bool> WinsAsync(StandInMessage request)
    {
        DataNodeId[] members = [.. Members];
        bool[] votes = await Task.WhenAll(members.Where(node => node != setup.Self).Select(AskAsync));
        return 2 * (1 + votes.Count(vote => vote)) > members.Length;

        async Task<bool> AskAsync(DataNodeId node)
        {
            try
            {
                StandInMessage answer = await PeerOf(node).CallAsync(request, _stop.Token);
                if (answer.Kind == StandInKind.Refused && answer.Term > log.Term)
                {
                    await LockedAsync(() => TakeTermLockedAsync(answer.Term));
                }

                return answer.Kind == StandInKind.Accepted;
            }
            catch (MemberUnavailableException)
            {
                return false;
            }
        }
    }

    private async Task StepDownAsync(StandInLeader leader, long newest) =>
        await ((Task)LockedAsync(async () => _leading == leader && await TakeTermLockedAsync(newest) | EndLeadLocked()))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private bool EndLeadLocked()
    {
        if (_leading is not { } leader)
        {
            return false;
        }

        _leading = null;
        Wait();
        SetLeaderLocked(null);
        leader.End();
        return true;
    }

    private void SetLeaderLocked(DataNodeId? leader)
    {
        if (leader != Leader)
        {
            _leader = leader;
            onLeaderChanged(this, leader);
        }
    }

    /// <summary>Like DotNext, a leader learns of a newer term before it stops leading.</summary>
    private async Task<bool> TakeTermLockedAsync(long term)
    {
        if (term <= log.Term)
        {
            return false;
        }

        try
        {
            await State.UpdateTermAsync(term, resetLastVote: true, _stop.Token);
            return true;
        }
        finally
        {
            EndLeadLocked();
            SetLeaderLocked(null);
        }
    }

    private Task<bool> AnswerLockedAsync(StandInMessage request) =>
        request.Term < log.Term || _stop.IsCancellationRequested ? Task.FromResult(false)
        : request.Kind is StandInKind.PreVote or StandInKind.Vote ? VoteLockedAsync(request)
        : FollowLockedAsync(request);

    private async Task<bool> VoteLockedAsync(StandInMessage request)
    {
        if (!Members.Contains(request.From) || IsLeader || (Leader is not null && Waited < setup.Timing.ElectionMin))
        {
            return false;
        }

        StandInMessage own = OfLog(StandInKind.Vote, log.Term);
        bool isUpToDate = (request.IndexTerm, request.Index).CompareTo((own.IndexTerm, own.Index)) >= 0;
        if (request.Kind == StandInKind.PreVote)
        {
            return isUpToDate;
        }

        await TakeTermLockedAsync(request.Term);
        if (!isUpToDate || !State.IsVotedFor(IdOf(request.From)))
        {
            return false;
        }

        await State.UpdateVotedForAsync(IdOf(request.From), _stop.Token);
        Wait();
        return true;
    }

    private async Task<bool> FollowLockedAsync(StandInMessage request)
    {
        Wait();
        await TakeTermLockedAsync(request.Term);
        SetLeaderLocked(request.From);
        bool isSnapshot = request.Kind == StandInKind.Snapshot;
        RaftLogItem[] items =
            [.. request.Entries.Select(entry => new RaftLogItem(entry.Term, entry.Kind, isSnapshot, entry.Payload))];
        bool fits = isSnapshot
            ? request.Index > log.LastCommittedEntryIndex
            : request.Index < log.Log.BaseIndex || log.Log.TermAt(request.Index) == request.IndexTerm;
        if (fits && isSnapshot)
        {
            await State.AppendAsync(items[0], request.Index, _stop.Token);
        }
        else if (fits)
        {
            await State.AppendAsync(new LogEntryProducer<RaftLogItem>(items), request.Index + 1, true, _stop.Token);
            await log.CommitAsync(request.Committed, _stop.Token);
        }

        Wait();
        return fits;
    }
}
