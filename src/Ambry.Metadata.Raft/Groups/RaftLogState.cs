using Ambry.Log;
using Ambry.Metadata.Storage.Snapshots;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// What the consensus library keeps of a group, over the group's log on the node's shared log. An append, a term and a
/// vote are durable before they count. Entries that are there already are left alone, so that a request that comes late
/// cannot take back what was acknowledged since; what a follower commits ends where the leader's log was seen to agree.
/// Thread safe: one change at a time.
/// </summary>
/// <remarks>No constructor or field initializer runs: see <see cref="DotNextInternals.CreateLog"/>.</remarks>
internal sealed partial class RaftLogState
    : WriteAheadLog, IPersistentState, IAuditTrail<IRaftLogEntry>, IAuditTrail, IDisposable, IAsyncDisposable
{
    /// <summary>Payload of one request to a follower: it has to arrive and be durable well within a time-out.</summary>
    public const int ReplicateBytesMax = 1 << 20;

    private const int ReplicateEntriesMax = 1024;

    private const int AppendBytesMax = 512 * 1024;

    private IRaftLog _log = null!;
    private IRaftLogHost _host = null!;
    private SemaphoreSlim _gate = null!;
    private IndexSignal _committed = null!;
    private volatile IndexSignal _applied = null!;
    private long _lastIndex;
    private long _agreedIndex;
    private long _ledTerm;
    private long _ledFrom;
    private long _othersTerm;
    private long _scanTo;
    private long _seenIndex;
    private bool _isWhole;
    private bool _isInstallUnheard;
    private long _heardAt;
    private List<RaftLogEntry> _configurations = null!;
    private volatile bool _isFailed;

    private RaftLogState()
        : base(new Options { Location = string.Empty }, null!)
    {
        throw new NotSupportedException();
    }

    /// <summary>Newest entry that is durable here.</summary>
    public new long LastEntryIndex => Volatile.Read(ref _lastIndex);

    public new long LastCommittedEntryIndex => _committed.Value;

    public IndexSignal Committed => _committed;

    public IndexSignal Applied => _applied;

    public IRaftLog Log => _log;

    public long Term => _log.Term;

    /// <summary>The log's outcome is unknown, or it contradicts itself: the group must not go on over it.</summary>
    public bool IsFailed => _isFailed;

    /// <summary>The first entry of this member's present leadership found no room: the library does not get over
    /// that by itself.</summary>
    public bool IsStuck { get; private set; }

    /// <summary>
    /// What has to be applied before a leader may read: its first entry commits all that was acknowledged before its
    /// time. What was acknowledged since was applied first.
    /// </summary>
    public long ReadFloor => Volatile.Read(ref _ledTerm) == Term ? Volatile.Read(ref _ledFrom) : LastEntryIndex;

    /// <summary>The present term, if this member was elected in it; null otherwise.</summary>
    public long? LedTerm => Volatile.Read(ref _ledTerm) is var led && led == Term ? led : null;

    int IPersistentState.Version => 0;

    bool IAuditTrail.IsLogEntryLengthAlwaysPresented => true;

    /// <param name="knownCommitted">What the state has applied, or has by itself: certainly committed.</param>
    public static RaftLogState Create(IRaftLog log, IRaftLogHost host, long knownCommitted)
    {
        var state = DotNextInternals.CreateLog();
        state._log = log;
        state._host = host;
        state._gate = new SemaphoreSlim(1, 1);
        state._committed = new IndexSignal(Math.Max(knownCommitted, log.BaseIndex));
        state._applied = new IndexSignal(knownCommitted);
        state._lastIndex = log.LastIndex;
        state._agreedIndex = long.MaxValue;
        state._ledTerm = -1;
        state._othersTerm = -1;
        state._scanTo = log.LastIndex;
        state._configurations = [];
        return state;
    }

    /// <summary>Before the library starts over it again: whatever was seen of a leader is seen anew.</summary>
    public void ResetForStart()
    {
        IsStuck = false;
        _othersTerm = -1;
        Volatile.Write(ref _agreedIndex, long.MaxValue);
    }

    /// <summary>Finds a membership in the log that is not known as committed here.</summary>
    public async ValueTask SeeConfigurationsAsync(CancellationToken token)
    {
        for (long index = Math.Max(_committed.Value, _log.BaseIndex) + 1; index <= _lastIndex;)
        {
            var entries = await _log.ReadAsync(index, _lastIndex, ReplicateBytesMax, token).ConfigureAwait(false);
            foreach (var entry in entries.Where(entry => entry.Kind == RaftLogKinds.Configuration))
            {
                _seenIndex = entry.Index;
                await _host.SeeConfigurationAsync(entry.Index, entry.Payload).ConfigureAwait(false);
            }

            index += Math.Max(entries.Count, 1);
        }
    }

    /// <summary>
    /// The shard's state was lost here and is now one fetched from another member. The log is kept if it leads there;
    /// else it begins anew behind that state, which holds committed entries alone.
    /// </summary>
    public async ValueTask TakeStateAsync(InstalledSnapshot installed) =>
        await ChangeAsync(
            async () =>
            {
                if (_log.TermAt(installed.Index) != installed.Term)
                {
                    await BeginBehindAsync(installed).ConfigureAwait(false);
                }

                _committed.Advance(installed.Index);
                _applied = new IndexSignal(installed.Index);
                return installed.Index;
            },
            CancellationToken.None).ConfigureAwait(false);

    public new Task InitializeAsync(CancellationToken token) => Task.CompletedTask;

    /// <summary>
    /// Nobody gets a vote while a leader that was heard here may read alone. The library asks for that, too, but before
    /// it waits for its turn, and a leader may be heard meanwhile.
    /// </summary>
    bool IPersistentState.IsVotedFor(in ClusterMemberId id)
    {
        var vote = _log.Vote;
        return (vote.IsEmpty || vote.Span.SequenceEqual(Encode(id)))
            && _host.Time.GetElapsedTime(Volatile.Read(ref _heardAt)) >= _host.ReadLease;
    }

    async ValueTask<long> IPersistentState.IncrementTermAsync(ClusterMemberId member, CancellationToken token)
    {
        byte[] vote = Encode(member);
        return await ChangeAsync(
            async () =>
            {
                long term = _log.Term + 1;
                await _log.SetTermAsync(term, vote, CancellationToken.None).ConfigureAwait(false);
                return term;
            },
            token).ConfigureAwait(false);
    }

    async ValueTask IPersistentState.UpdateTermAsync(long term, bool resetLastVote, CancellationToken token) =>
        await ChangeAsync(
            async () =>
            {
                if (term > _log.Term)
                {
                    var vote = resetLastVote ? default : _log.Vote;
                    await _log.SetTermAsync(term, vote, CancellationToken.None).ConfigureAwait(false);
                    _othersTerm = term;
                }

                return term;
            },
            token).ConfigureAwait(false);

    async ValueTask IPersistentState.UpdateVotedForAsync(ClusterMemberId member, CancellationToken token)
    {
        byte[] vote = Encode(member);
        await ChangeAsync(
            async () =>
            {
                await _log.SetTermAsync(_log.Term, vote, CancellationToken.None).ConfigureAwait(false);
                return 0;
            },
            token).ConfigureAwait(false);
    }

    public new async ValueTask<long> CommitAsync(long endIndex, CancellationToken token) =>
        await ChangeAsync(
            async () =>
            {
                long from = _committed.Value + 1;
                long to = Math.Min(Math.Min(endIndex, _lastIndex), Volatile.Read(ref _agreedIndex));
                await LookCaughtUpAsync(endIndex).ConfigureAwait(false);
                if (to < from)
                {
                    return 0L;
                }

                // A changed membership counts before the commit is acknowledged: the next change relies on it.
                await TakeConfigurationAsync(from, to).ConfigureAwait(false);
                _committed.Advance(to);
                return to - from + 1;
            },
            token).ConfigureAwait(false);

    /// <summary>
    /// What was sent reached the leader's end, and an entry of the leader's own term is committed: then whatever was
    /// committed before it was sent is here.
    /// </summary>
    private ValueTask LookCaughtUpAsync(long endIndex) =>
        _isWhole && endIndex > 0 && endIndex <= Math.Min(_lastIndex, _agreedIndex) && _log.TermAt(endIndex) == _log.Term
            ? _host.OnCaughtUpAsync()
            : ValueTask.CompletedTask;

    ValueTask IAuditTrail.WaitForApplyAsync(CancellationToken token) => _applied.WaitAsync(_applied.Value + 1, token);

    ValueTask IAuditTrail.WaitForApplyAsync(long index, CancellationToken token) => _applied.WaitAsync(index, token);

    void IDisposable.Dispose()
    {
        // The log belongs to whoever opened it, and the base was never constructed.
    }

    ValueTask IAsyncDisposable.DisposeAsync() => ValueTask.CompletedTask;

    protected override void Dispose(bool disposing)
    {
        // As above.
    }

    private static byte[] Encode(in ClusterMemberId id)
    {
        byte[] bytes = new byte[ClusterMemberId.Size];
        id.Format(bytes);
        return bytes;
    }

    /// <summary>
    /// A change is not given up half-way: the token counts only before it begins. A log without room has changed
    /// nothing; any other fault stops the group.
    /// </summary>
    private async ValueTask<T> ChangeAsync<T>(Func<ValueTask<T>> change, CancellationToken token)
    {
        await _gate.WaitAsync(token).ConfigureAwait(false);
        try
        {
            ObjectDisposedException.ThrowIf(_isFailed, this);
            return await change().ConfigureAwait(false);
        }
        catch (Exception failure) when (!_isFailed && failure is IOException and not LogFullException)
        {
            _isFailed = true;
            _host.OnLogFailed(failure);
            throw;
        }
        finally
        {
            _gate.Release();
        }
    }
}

/// <summary>What a group's log state needs of the group.</summary>
internal interface IRaftLogHost
{
    TimeProvider Time { get; }

    /// <summary>For so long a leader may read alone after a member heard it.</summary>
    TimeSpan ReadLease { get; }

    /// <summary>On the clocks of the lease.</summary>
    LeaseInstant Now { get; }

    /// <summary>A member took what this leader sent it, and votes for nobody else for a while.</summary>
    void OnConfirmed(Heartbeat heartbeat);

    /// <summary>Makes a committed membership durable, and tells of it.</summary>
    ValueTask TakeConfigurationAsync(long index, ReadOnlyMemory<byte> members);

    /// <summary>The newest membership in the log that is not committed; null when it is gone again.</summary>
    ValueTask SeeConfigurationAsync(long index, ReadOnlyMemory<byte>? members);

    /// <summary>Before a leader appends a membership: whoever it adds has to be able to vote by then.</summary>
    /// <exception cref="Exception">It is not: nothing is appended.</exception>
    ValueTask PromoteAddedAsync(ReadOnlyMemory<byte> members, CancellationToken token);

    /// <summary>All that the leader had committed a moment ago is here.</summary>
    ValueTask OnCaughtUpAsync();

    /// <summary>A reference for a follower that the log does not reach back to; not before the base.</summary>
    SnapshotReference MakeReference();

    /// <summary>Swaps the state for the one referred to; null when it is not there yet.</summary>
    ValueTask<InstalledSnapshot?> TryInstallAsync(ReadOnlyMemory<byte> reference, CancellationToken token);

    /// <summary>A follower was sent less than there is: it should not wait for the next heartbeat.</summary>
    void OnFollowerBehind();

    void OnLogFailed(Exception failure);
}
