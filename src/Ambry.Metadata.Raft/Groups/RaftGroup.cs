using Ambry.Metadata.State;
using Ambry.Protocol;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>The dependencies of a Raft group.</summary>
internal sealed record RaftGroupParts(
    int Shard,
    DataNodeId Self,
    IRaftLog Log,
    IShardState State,
    BucketCache Buckets,
    MemberStorage Members,
    IMetadataClient Client,
    RaftTiming Timing,
    TimeProvider Time,
    ILoggerFactory Logs)
{
    public MetadataMetrics Metrics { get; init; } = MetadataMetrics.None;

    /// <summary>Null if snapshots cannot be fetched.</summary>
    public IGroupSnapshots? Snapshots { get; init; }
}

/// <summary>
/// This member's node in one Raft group: the consensus library over the Raft log, the apply loop and leader tracking.
/// It can be restarted over the same log if the library stops. Thread safe.
/// </summary>
internal sealed partial class RaftGroup : IRaftLogHost, IAsyncDisposable
{
    private readonly RaftGroupParts _parts;
    private readonly RaftTransport _transport;
    private readonly ReadLease _lease;
    private readonly LeaseClock _clock;
    private readonly ConfirmedMembers _confirmed = new();
    private readonly ILogger _logger;
    private readonly SemaphoreSlim _life = new(1, 1);
    private volatile RaftCluster? _cluster;
    private volatile Exception? _failure;
    private int _isKicked;
    private bool _isDraining;
    private bool _isDisposed;

    public RaftGroup(RaftGroupParts parts)
    {
        _parts = parts;
        _logger = parts.Logs.CreateLogger<RaftGroup>();
        _clock = LeaseClock.For(parts.Time);
        _lease = new ReadLease(_clock, parts.Timing.ReadLease);
        _transport = new RaftTransport(parts.Shard, parts.Client);
        State = RaftLogState.Create(parts.Log, this, parts.State.AppliedIndex);
        Applier = new RaftApplier(State, parts.State, parts.Buckets, OnApplyFailed);
    }

    public RaftLogState State { get; }

    public RaftApplier Applier { get; }

    public IReadOnlyList<DataNodeId> Members => _parts.Members.Members.Nodes;

    /// <summary>
    /// Whether the log has failed, or the state has with no replica to recover from. The group serves nothing until the
    /// process restarts.
    /// </summary>
    public bool HasFailed => _failure is not null || State.IsFailed;

    public bool IsStarted => _cluster is not null && !HasFailed;

    /// <summary>Whether the library considers this member the leader. That alone does not permit reads.</summary>
    public bool IsLeader => IsStarted && _cluster is { } cluster && cluster.TryGetLeaseToken(out _);

    /// <summary>The last known leader.</summary>
    public DataNodeId? Leader
    {
        get
        {
            if (!IsStarted || _cluster?.Leader is not { } leader)
            {
                return null;
            }

            var node = MemberSet.NodeOf(leader.EndPoint);
            return node != _parts.Self || IsLeader ? node : null;
        }
    }

    public MetadataRole Role =>
        !IsStarted || LacksState || !Members.Contains(_parts.Self)
            ? MetadataRole.None
            : IsLeader ? MetadataRole.Leader : Leader is null ? MetadataRole.Candidate : MetadataRole.Follower;

    /// <summary>The members that the leader can reach.</summary>
    public IEnumerable<DataNodeId> LiveMembers =>
        _cluster is not { } cluster
            ? []
            : cluster.Members
                .Where(m => !m.IsRemote || m.Status != ClusterMemberStatus.Unavailable)
                .Select(m => MemberSet.NodeOf(m.EndPoint));

    /// <summary>Starts the apply loop and joins the group.</summary>
    public async ValueTask StartAsync(CancellationToken token)
    {
        if (!LacksState)
        {
            Applier.Start();
        }

        await _life.WaitAsync(token).ConfigureAwait(false);
        try
        {
            await StartClusterAsync(token).ConfigureAwait(false);
        }
        finally
        {
            _life.Release();
        }
    }

    public Task ServeAsync(Stream stream, CancellationToken token) => _transport.ServeAsync(stream, token);

    /// <summary>
    /// Restarts the library if it stopped although the log is healthy, because a vote or a leader's first entry found
    /// no room.
    /// </summary>
    public async ValueTask SuperviseAsync(CancellationToken token)
    {
        await _life.WaitAsync(token).ConfigureAwait(false);
        try
        {
            // A leader whose state failed outside an apply must be made to step down.
            if (_isDisposed || HasFailed || !(HasGivenUp() || (LacksState && IsLeader)))
            {
                return;
            }

            Log.RaftRestarting(_logger, _parts.Shard);
            await StopClusterAsync().ConfigureAwait(false);
            await StartClusterAsync(token).ConfigureAwait(false);
        }
        finally
        {
            _life.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _life.WaitAsync().ConfigureAwait(false);
        try
        {
            if (_isDisposed)
            {
                return;
            }

            _isDisposed = true;
            await StopClusterAsync().ConfigureAwait(false);
        }
        finally
        {
            _life.Release();
        }

        await Applier.DisposeAsync().ConfigureAwait(false);
    }

    private bool MustNotLead => _isDraining || LacksState;

    private bool HasGivenUp() => _cluster is not { } cluster || State.IsStuck || DotNextInternals.HasStopped(cluster);

    private async ValueTask StartClusterAsync(CancellationToken token)
    {
        var end = MemberSet.EndOf(_parts.Self);
        var timing = _parts.Timing;
        var configuration = new RaftCluster.CustomTransportConfiguration(end, _transport, _transport)
        {
            LowerElectionTimeout = timing.ElectionMinMilliseconds,
            UpperElectionTimeout = timing.ElectionMaxMilliseconds,
            RequestTimeout = timing.RequestTimeout,
            ConnectTimeout = timing.ConnectTimeout,
            ConfigurationStorage = _parts.Members,
            ColdStart = false,
            IsLeaderLeaseEnabled = true,
            WarmupRounds = timing.CatchUpRounds,
            LoggerFactory = new QuietLoggers(_parts.Logs),
        };
        State.ResetForStart();
        await State.SeeConfigurationsAsync(token).ConfigureAwait(false);
        var cluster = new RaftCluster(configuration) { AuditTrail = State };
        cluster.LeaderChanged += OnLeaderChanged;
        try
        {
            await cluster.StartAsync(token).ConfigureAwait(false);
            _cluster = cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        if (MustNotLead)
        {
            await cluster.EnableStandbyModeAsync(token).ConfigureAwait(false);
        }
    }

    private async ValueTask StopClusterAsync()
    {
        if (_cluster is not { } cluster)
        {
            return;
        }

        _cluster = null;
        try
        {
            await cluster.StopAsync(CancellationToken.None).ConfigureAwait(false);
            await cluster.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            Log.RaftStopFailed(_logger, failure, _parts.Shard);
        }
    }

    private void OnLeaderChanged(RaftCluster<RaftClusterMember> cluster, RaftClusterMember? leader)
    {
        Log.LeaderChanged(_logger, _parts.Shard, leader?.EndPoint.ToString() ?? "nobody", State.Term);
        if (leader is not null)
        {
            _parts.Metrics.LeaderChanged();
        }
    }

    private void OnApplyFailed(Exception failure)
    {
        if (!LacksState)
        {
            _failure = failure;
        }

        // A member that lost only its state returns as a voter; see SuperviseAsync.
        Metadata.Log.ShardFailed(_logger, failure, _parts.Shard);
        _ = LeaveAsync();
    }

    /// <summary>Leaves the group so that another member takes over: a failed copy must not lead.</summary>
    private async Task LeaveAsync()
    {
        // Leave the caller's stack, which is inside the library.
        await Task.Yield();
        await _life.WaitAsync().ConfigureAwait(false);
        try
        {
            await StopClusterAsync().ConfigureAwait(false);
        }
        finally
        {
            _life.Release();
        }
    }
}
