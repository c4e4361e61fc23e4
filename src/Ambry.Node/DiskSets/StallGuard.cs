using System.Collections.Concurrent;
using Ambry.Protocol;

namespace Ambry.Node.DiskSets;

/// <summary>
/// Cuts a Raft member off from the others while its disk hangs. Heartbeats need no disk, so a leader would otherwise
/// keep its shards and commit nothing. To Raft this is a network partition. Thread safe.
/// </summary>
internal sealed class StallGuard(IMetadataClient peers, Func<bool> isStalled) : IMetadataClient
{
    /// <summary>A member has one connection for each peer and shard, so the newest is the one in use.</summary>
    private readonly ConcurrentDictionary<(DataNodeId Node, int Channel), Stream> _streams = new();

    public ValueTask<MetadataAnswer> CallMetadataAsync(
        DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token) =>
        peers.CallMetadataAsync(node, request, token);

    public async ValueTask<Stream> OpenStreamAsync(DataNodeId node, int channel, CancellationToken token) => isStalled()
        ? throw new IOException("The disk of this metadata replica hangs.")
        : _streams[(node, channel)] = await peers.OpenStreamAsync(node, channel, token);

    /// <summary>Closes the member's connections if its disk hangs. Returns 0.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        foreach ((DataNodeId, int) key in isStalled() ? _streams.Keys : [])
        {
            token.ThrowIfCancellationRequested();
            await (_streams.TryRemove(key, out Stream? stream) ? stream.DisposeAsync() : ValueTask.CompletedTask);
        }

        return 0;
    }
}
