using Ambry.Disks;
using Ambry.Metadata.Cuts;
using Ambry.Metadata.Placement;
using Ambry.Metadata.Raft.Placement;
using Ambry.Metadata.Raft.Remote;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft;

/// <summary>
/// The client of a cluster's metadata store, for any process. Requests go to each shard's leader. Buckets and settings
/// come from a cache that follows the system shard within a second and stops serving after several seconds without a
/// refresh. A cache miss is confirmed with the system shard. Thread safe.
/// </summary>
public sealed partial class ClusterMetadataStore
    : ShardedMetadataStore, IMetadataAdmin, IMetadataBackup, IMetadataCuts
{
    private readonly ClusterMetadataComponents _parts;
    private readonly ClusterMetadataSetup _setup;
    private readonly ILogger _logger;
    private readonly MetadataAdmin _admin;
    private readonly ShardPlacements _placements;
    private readonly CancellationTokenSource _stop = new();
    private readonly PeriodicTimer _timer;
    private readonly List<IDisposable> _gauges;
    private Task _loops = Task.CompletedTask;
    private int _isDisposed;

    private ClusterMetadataStore(
        ClusterMetadataComponents parts, IReadOnlyList<IShard> shards, ClusterMetadataSetup setup, ILogger logger)
        : base(
            shards,
            parts.View.Buckets,
            setup.Options.BucketShardCount,
            setup.Options.Limits,
            parts.Release,
            setup.Ids,
            setup.Time)
    {
        _parts = parts;
        _setup = setup;
        _logger = logger;
        _admin = new MetadataAdmin(parts.Caller, parts.Poll, parts.Release);
        _placements = new ShardPlacements(this, parts, logger);
        _timer = new PeriodicTimer(setup.Options.MaintenancePeriod, setup.Time);
        var metrics = setup.Options.Metrics;
        _gauges =
        [
            metrics.Watch(MetadataGauge.Shards, () => shards.Count),
            metrics.Watch(MetadataGauge.Leaderless, () => LeaderlessShards.Count),
            metrics.Watch(MetadataGauge.Moving, () => _placements.Current?.Moves.Count ?? 0),
        ];
        if (setup.Self is { } self)
        {
            _gauges.Add(metrics.Watch(MetadataGauge.Lag, () => parts.Caller.Directory.LagOf(self)));
        }
    }

    /// <summary>Every shard has had a leader within <see cref="ClusterMetadataSetup.LeaderlessLimit"/>.</summary>
    public override bool IsReady => LeaderlessShards.Count == 0;

    public IShardPlacements Placements => _placements;

    internal IPlacementView PlacementView => _placements;

    /// <summary>The shards without a leader. Only shard 0 among them keeps the process from serving.</summary>
    public IReadOnlyList<int> LeaderlessShards => _parts.Caller.Directory.Leaderless(_setup.LeaderlessLimit);

    /// <summary>An upper bound on the age of the cached buckets and settings.</summary>
    public TimeSpan SystemAge => _parts.View.Age;

    /// <summary>Discovers the shards and their leaders, and loads buckets and settings.</summary>
    /// <exception cref="IOException">No members responded, or none led the system shard, within
    /// <see cref="ClusterMetadataSetup.OpenTimeout"/>.</exception>
    public static async ValueTask<ClusterMetadataStore> OpenAsync(
        ClusterMetadataSetup setup, CancellationToken token)
    {
        var logger = setup.Logs.CreateLogger<ClusterMetadataStore>();
        var parts = new ClusterMetadataComponents(setup, logger);
        await ClusterOpening.RunAsync(parts, setup, logger, token).ConfigureAwait(false);
        int count = parts.Caller.Directory.ShardCount;
        var shards = Enumerable.Range(0, count)
            .Select(number => new BucketRetryShard(parts.ShardOf(number), parts.View));
        var store = new ClusterMetadataStore(parts, [.. shards], setup, logger);
        Log.ClusterOpened(logger, count, parts.Caller.Directory.Members.Count);
        store.Start(setup.Options.Workers);
        try
        {
            if (setup.FollowsPlacement)
            {
                await store._placements.ReadAsync(token).ConfigureAwait(false);
            }

            return store;
        }
        catch
        {
            await store.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public ValueTask<MetadataOverview> StatusAsync(CancellationToken token) => _admin.StatusAsync(token);

    public ValueTask<MetadataChange> AddMemberAsync(
        DataNodeId member, IProgress<MetadataProgress>? progress, CancellationToken token) =>
        _placements.Current is null
            ? _admin.AddMemberAsync(member, progress, token)
            : SettleAsync(_placements.PlaceAsync(replicas: null, [member], token), progress, token);

    public ValueTask<MetadataChange> RemoveMemberAsync(
        DataNodeId member, IProgress<MetadataProgress>? progress, CancellationToken token) =>
        _placements.Current is null
            ? _admin.RemoveMemberAsync(member, progress, token)
            : SettleAsync(_placements.WithdrawAsync(member, token), progress, token);

    public ValueTask<MetadataChange> BalanceLeadersAsync(
        IProgress<MetadataProgress>? progress, CancellationToken token) =>
        _admin.BalanceLeadersAsync(progress, token);

    public ValueTask<int> MoveLeadersAsync(IReadOnlyCollection<DataNodeId> preferred, CancellationToken token) =>
        _admin.MoveLeadersAsync(preferred, token);

    public ValueTask<BackupSummary> BackupAsync(Stream target, string? name, CancellationToken token)
    {
        var header = new BackupHeader(_setup.Time.GetUtcNow(), ShardCount, name, StoreId: null);
        return MetadataBackup.RunAsync(target, header, OpenSnapshotAsync, _logger, token);
    }

    public ValueTask<ulong> DigestAsync(int shard, CancellationToken token) =>
        MetadataBackup.DigestAsync(shard, OpenSnapshotAsync, _logger, token);

    public ValueTask<MetadataCut> CutAsync(IDisk disk, string spool, CancellationToken token) => new ShardCutter(
        ShardCount,
        (shard, stop) => RemoteSnapshot.HoldAsync(_parts.Snapshots, shard, MembersOf(shard), stop),
        _setup.Time,
        _logger)
    {
        PrepareAsync = RequireLeaderAsync,
        PauseAsync = _parts.Snapshots.PauseAsync,
    }.CutAsync(disk, spool, token);

    public override async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        _gauges.ForEach(gauge => gauge.Dispose());
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loops.ConfigureAwait(false);
        _timer.Dispose();
        _stop.Dispose();
        _admin.Dispose();
        await base.DisposeAsync().ConfigureAwait(false);
        Log.ClusterClosed(_logger);
    }

    private async ValueTask<MetadataChange> SettleAsync(
        ValueTask<string?> change, IProgress<MetadataProgress>? progress, CancellationToken token) =>
        await change.ConfigureAwait(false) is { } refusal
            ? new MetadataChange([], refusal)
            : await _placements.SettleAsync(progress, token).ConfigureAwait(false);

    private ValueTask<IShardSnapshot> OpenSnapshotAsync(int shard, CancellationToken token) =>
        RemoteSnapshot.OpenAsync(_parts.Snapshots, shard, MembersOf(shard), token);

    private async ValueTask RequireLeaderAsync(int shard, CancellationToken token)
    {
        var page = await _parts.ShardOf(shard).ReadAsync(new GetQuery(null, StateKeys.NextBucket), token)
            .ConfigureAwait(false);
        if (page.Error != MetadataError.None)
        {
            throw new SnapshotLostException($"Shard {shard} is unavailable: {page.Error}.");
        }
    }

    /// <summary>The last known leader comes first.</summary>
    private DataNodeId[] MembersOf(int shard)
    {
        var directory = _parts.Caller.Directory;
        var leader = directory.LeaderOf(shard);
        return [.. directory.CandidatesFor(shard).OrderBy(member => member == leader ? 0 : 1)];
    }

    private void Start(WorkerRegistry workers) => _loops = Task.WhenAll(
        _parts.Poll.RunAsync(workers.Add("metadata members"), _stop.Token),
        _parts.View.RunAsync(workers.Add("metadata buckets"), _stop.Token),
        _setup.FollowsPlacement ? _placements.FollowAsync(_stop.Token) : Task.CompletedTask,
        MaintainAsync(workers.Add("metadata maintenance")));
}
