using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>Calls the member in this process directly, and others over the wire. Thread safe.</summary>
internal sealed class LocalFirstClient(
    DataNodeId self, IMetadataService local, IMetadataClient others) : IMetadataClient
{
    public ValueTask<MetadataAnswer> CallMetadataAsync(
        DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token) =>
        node == self ? local.CallMetadataAsync(request, token) : others.CallMetadataAsync(node, request, token);

    public ValueTask<Stream> OpenStreamAsync(DataNodeId node, int channel, CancellationToken token) =>
        others.OpenStreamAsync(node, channel, token);
}
