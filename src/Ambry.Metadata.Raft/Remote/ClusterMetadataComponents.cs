using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>The components of a replicated metadata store's client, created before the first request.</summary>
internal sealed class ClusterMetadataComponents
{
    private readonly ILocalMember? _local;
    private readonly TimeSpan _leaderlessLimit;

    public ClusterMetadataComponents(ClusterMetadataSetup setup, ILogger logger)
    {
        _local = setup.Local switch
        {
            MetadataNode node => new NodeMember(node),
            ILocalMember member => member,
            _ => null,
        };
        _leaderlessLimit = setup.LeaderlessLimit;
        var client = setup is { Self: { } self, Local: { } local }
            ? new LocalFirstClient(self, local, setup.Client)
            : setup.Client;
        IEnumerable<DataNodeId> seeds = setup.Self is { } own ? [.. setup.Seeds, own] : setup.Seeds;
        var limits = new RemoteLimits(setup.CallTimeout, setup.AttemptTimeout, setup.CallTimeout * 3);
        Snapshots = new SnapshotReading(
            MetadataSnapshots.Over(client, setup.Time), new SnapshotPullOptions(), setup.Ids, setup.Time, logger);
        var directory = new MetadataDirectory([.. seeds], setup.Time, logger, setup.Machines);
        Caller = new MemberCaller(directory, client, limits, setup.Ids, setup.Time, logger);
        Poll = new MemberPoll(Caller, setup.StatusPeriod, logger) { Self = setup.Self };
        Release = new MemberRelease(Caller, Poll, ShardOf(0));
        View = new SystemView(Caller, ShardOf(0), setup.WatchPeriod, setup.StaleAfter, logger);
    }

    public MemberCaller Caller { get; }

    /// <summary>Reads shard snapshots from members.</summary>
    public SnapshotReading Snapshots { get; }

    public MemberPoll Poll { get; }

    /// <summary>The command level that all members support.</summary>
    public MemberRelease Release { get; }

    public SystemView View { get; }

    public RemoteShard ShardOf(int number) => new(number, Caller, _local, _leaderlessLimit);
}
