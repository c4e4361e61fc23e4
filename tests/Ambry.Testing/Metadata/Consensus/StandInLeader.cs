using Ambry.Metadata.Raft.Groups;
using Ambry.Protocol;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Ambry.Testing.Metadata.Consensus;

/// <summary>
/// One term of a leader: a loop for each follower, and the commit at a majority. Thread safe; <c>_gate</c> guards the
/// followers.
/// </summary>
/// <param name="stepDown">Ends this term. It gets the newest term that is known.</param>
internal sealed class StandInLeader(
    RaftGroupSetup setup, RaftLogState log, long term, Func<DataNodeId, StandInPeer> peerOf, Func<long, Task> stepDown)
{
    private readonly CancellationTokenSource _ended = new();
    private readonly Lock _gate = new();
    private readonly Dictionary<DataNodeId, StandInFollower> _followers = [];
    private readonly IndexSignal _asked = new(0);
    private readonly IndexSignal _finished = new(0);
    private int _isChanging;

    public CancellationToken Leading => _ended.Token;

    private IReadOnlyList<DataNodeId> Members => setup.Members.Effective.Nodes;

    private IAuditTrail<IRaftLogEntry> Trail => log;

    /// <summary>Appends the entry that commits those of earlier terms.</summary>
    public async Task PrepareAsync() => await Trail.AppendAsync(Item(RaftLogKinds.Nothing, default), Leading);

    public void Start() => _ = RunOrStepDownAsync(AdvanceAsync);

    public void End() => _ended.Cancel();

    public ValueTask ReplicateAsync(IRaftLogEntry entry, CancellationToken token) => WhileLeadingAsync(
        async stop =>
        {
            long index = await Trail.AppendAsync(entry, stop);
            Ask();
            await AdvanceAsync();
            await log.Applied.WaitAsync(index, stop);
        },
        token);

    public ValueTask ForceAsync(CancellationToken token) => WhileLeadingAsync(
        async stop =>
        {
            long round = Ask();
            await AdvanceAsync();
            await _finished.WaitAsync(round, stop);
        },
        token);

    public async Task<bool> ChangeAsync(DataNodeId node, bool isAdded, CancellationToken token)
    {
        if (Interlocked.Exchange(ref _isChanging, 1) == 1)
        {
            throw new MembershipBusyException(null);
        }

        try
        {
            if (Members.Contains(node) == isAdded || (isAdded && !await TryCatchUpAsync(node, token)))
            {
                return false;
            }

            await ReplicateAsync(Item(RaftLogKinds.Nothing, default), token);
            var next = new MemberSet(isAdded ? Members.Append(node) : Members.Where(member => member != node));
            await ReplicateAsync(Item(RaftLogKinds.Configuration, next.Encoded), token);
            return true;
        }
        finally
        {
            Volatile.Write(ref _isChanging, 0);
        }
    }

    private RaftLogItem Item(byte kind, ReadOnlyMemory<byte> payload) => new(term, kind, isSnapshot: false, payload);

    private long Ask()
    {
        lock (_gate)
        {
            _asked.Advance(_asked.Value + 1);
            return _asked.Value;
        }
    }

    private async ValueTask WhileLeadingAsync(Func<CancellationToken, Task> work, CancellationToken token)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, Leading);
        try
        {
            await work(either.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            throw new NotLeaderException();
        }
    }

    private async Task<bool> TryCatchUpAsync(DataNodeId node, CancellationToken token)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, Leading);
        var newcomer = new StandInFollower(setup, log, peerOf(node), term);
        long committed = log.LastCommittedEntryIndex;
        for (int round = 0; round < setup.Timing.CatchUpRounds && newcomer.Matched < committed; round++)
        {
            if (await newcomer.SendAsync(either.Token) is not { } answer || answer.Term > term)
            {
                return false;
            }
        }

        return newcomer.Matched >= committed;
    }

    /// <summary>Commits what a majority has, and follows the membership.</summary>
    private async Task AdvanceAsync()
    {
        long stored = OfMajority(follower => follower.Matched, log.LastEntryIndex);
        if (stored > log.LastCommittedEntryIndex && log.Log.TermAt(stored) == term && !Leading.IsCancellationRequested)
        {
            await log.CommitAsync(stored, Leading);
        }

        _finished.Advance(OfMajority(follower => follower.Round, _asked.Value));
    }

    private long OfMajority(Func<StandInFollower, long> value, long own)
    {
        lock (_gate)
        {
            long[] values = [.. Members.Select(node => node == setup.Self ? own : value(FollowerLocked(node))).Order()];
            return values[(values.Length - 1) / 2];
        }
    }

    private StandInFollower FollowerLocked(DataNodeId node)
    {
        if (!_followers.TryGetValue(node, out StandInFollower? follower))
        {
            _followers[node] = follower = new StandInFollower(setup, log, peerOf(node), term);
            _ = RunOrStepDownAsync(() => FeedAsync(node, follower));
        }

        return follower;
    }

    private async Task RunOrStepDownAsync(Func<Task> work)
    {
        await Task.Yield();
        try
        {
            await work();
        }
        catch (Exception fault) when (fault is MemberUnavailableException or IOException or ObjectDisposedException
            or OperationCanceledException)
        {
            await stepDown(term);
        }
    }

    private async Task FeedAsync(DataNodeId node, StandInFollower follower)
    {
        while (!Leading.IsCancellationRequested && IsKept(node))
        {
            long round = _asked.Value;
            StandInMessage? answer = await follower.SendAsync(Leading);
            if (answer?.Term > term)
            {
                await stepDown(answer.Term);
                return;
            }

            follower.Round = round;
            await AdvanceAsync();
            if (answer is null || follower.Matched >= log.LastEntryIndex)
            {
                using var beat = new CancellationTokenSource(setup.Timing.ElectionMin / 2, setup.Time);
                await _asked.WaitAsync(round + 1, beat.Token).AsTask()
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private bool IsKept(DataNodeId node)
    {
        lock (_gate)
        {
            return Members.Contains(node) || !_followers.Remove(node);
        }
    }
}
