using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Storage.Snapshots;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Serves this member's snapshots and syncs its shards from other members' snapshots, over ordinary member requests.
/// Thread safe.
/// </summary>
internal sealed class MemberSnapshots : IAsyncDisposable
{
    /// <param name="states">By shard; those that cannot be replaced as a whole have no snapshots.</param>
    public MemberSnapshots(MetadataNode node, IReadOnlyList<IShardState?> states, MetadataNodeSetup setup)
    {
        Source = new SnapshotSource(
            shard => Find(states, shard) is { } state && node.Shards.Find(shard) is { } hosted
                ? new SnapshotSubject(state, hosted.TermAt, hosted.Group.Reads.CanReadAsync)
                {
                    Hold = new HoldSubject(state, hosted.Loop.WhilePausedAsync, hosted.Group.Reads.CanReadAsync),
                }
                : null,
            setup.Ids,
            setup.Time,
            setup.Logs.CreateLogger<SnapshotSource>());
        var pull = new SnapshotPull(new SnapshotReading(
            MetadataSnapshots.Over(setup.Client, setup.Time),
            new SnapshotPullOptions(),
            setup.Ids,
            setup.Time,
            setup.Logs.CreateLogger<SnapshotPull>()));
        Groups = new GroupSnapshots(
            shard => Find(states, shard), pull, setup.Self, setup.Logs.CreateLogger<GroupSnapshots>());
    }

    public SnapshotSource Source { get; }

    public GroupSnapshots Groups { get; }

    public async ValueTask DisposeAsync()
    {
        await Groups.DisposeAsync().ConfigureAwait(false);
        await Source.DisposeAsync().ConfigureAwait(false);
    }

    private static SwappableShardState? Find(IReadOnlyList<IShardState?> states, int shard) =>
        shard >= 0 && shard < states.Count ? states[shard] as SwappableShardState : null;
}
