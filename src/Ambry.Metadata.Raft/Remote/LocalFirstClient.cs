using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>Calls the member in this process directly, and others over the wire. Thread safe.</summary>
internal sealed class LocalFirstClient(DataNodeId self, IMappingService local, IMappingClient others) : IMappingClient
{
    public ValueTask<MappingAnswer> CallMappingAsync(
        DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token) =>
        node == self ? local.CallMappingAsync(request, token) : others.CallMappingAsync(node, request, token);

    public ValueTask<Stream> OpenStreamAsync(DataNodeId node, int channel, CancellationToken token) =>
        others.OpenStreamAsync(node, channel, token);
}
