using System.Collections.Concurrent;
using Ambry.Metadata;
using Ambry.Metadata.Raft;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using Ambry.Testing.Metadata;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>States in memory, copied from the leader when a member is sent a reference to its state.</summary>
internal sealed class FakeSnapshots
{
    private readonly ConcurrentDictionary<DataNodeId, InstallableState> _states = new();
    private readonly ConcurrentDictionary<DataNodeId, MetadataNode> _nodes = new();
    private int _refused;
    private int _installed;

    public bool IsStaged { get; set; } = true;

    public int Refused => Volatile.Read(ref _refused);

    public int Installed => Volatile.Read(ref _installed);

    public ShardStateOpener OpenerOf(DataNodeId node) =>
        (_, _) => ValueTask.FromResult<IShardState>(_states.GetOrAdd(node, _ => new InstallableState()));

    public IGroupSnapshots Of(MetadataNode node)
    {
        _nodes[node.Self] = node;
        return new Member(this, node.Self);
    }

    private sealed class Member(FakeSnapshots all, DataNodeId self) : IGroupSnapshots
    {
        public ValueTask<InstalledSnapshot?> TryInstallAsync(SnapshotReference reference, CancellationToken token)
        {
            if (!all.IsStaged)
            {
                Interlocked.Increment(ref all._refused);
                return ValueTask.FromResult<InstalledSnapshot?>(null);
            }

            // What the leader has may be newer than its reference by now; then the next one will do.
            var (index, items) = all._states[reference.Source].Copy();
            if (index > reference.Index || all._nodes[reference.Source].Shards[0].TermAt(index) is not { } term)
            {
                return ValueTask.FromResult<InstalledSnapshot?>(null);
            }

            all._states[self].Install(index, items);
            Interlocked.Increment(ref all._installed);
            return ValueTask.FromResult<InstalledSnapshot?>(new InstalledSnapshot(index, term));
        }

        public ValueTask<InstalledSnapshot?> FindInstalledAsync(int shard, CancellationToken token) =>
            ValueTask.FromResult<InstalledSnapshot?>(null);
    }

    private sealed class InstallableState : IShardState
    {
        private readonly Lock _gate = new();
        private volatile MemoryShardState _inner = new(isDurable: true);

        public long AppliedIndex => _inner.AppliedIndex;

        public long FlushedIndex => _inner.FlushedIndex;

        public bool HasFailed => false;

        public bool IsDamaged => false;

        public (long Index, IReadOnlyList<ShardItem> Items) Copy()
        {
            lock (_gate)
            {
                return (_inner.AppliedIndex, _inner.Items());
            }
        }

        public void Install(long index, IReadOnlyList<ShardItem> items)
        {
            var fresh = new MemoryShardState(isDurable: true);
            fresh.Apply(index, [.. items.Select(item => new ShardChange(item.Key, item.Value))]);
            _inner = fresh;
        }

        public ValueTask<ReadOnlyMemory<byte>?> GetAsync(ReadOnlyMemory<byte> key, CancellationToken token) =>
            _inner.GetAsync(key, token);

        public ValueTask<IReadOnlyList<ShardItem>> ScanAsync(
            ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to, int limit, CancellationToken token) =>
            _inner.ScanAsync(from, to, limit, token);

        public void Apply(long index, IReadOnlyList<ShardChange> changes)
        {
            lock (_gate)
            {
                _inner.Apply(index, changes);
            }
        }

        public ValueTask<MetadataError> WaitForRoomAsync(CancellationToken token) => _inner.WaitForRoomAsync(token);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
