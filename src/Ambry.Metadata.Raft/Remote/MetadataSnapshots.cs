using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>Reads snapshots of members through requests to them. Stateless, thread safe.</summary>
internal static class MetadataSnapshots
{
    /// <summary>The other side is <see cref="MetadataServiceSetup.ServeSnapshot"/>.</summary>
    public static SnapshotTransport Over(IMetadataClient client, TimeProvider time) =>
        new((node, request, token) => CallAsync(client, node, request, token), time);

    private static async ValueTask<MetadataAnswer> CallAsync(
        IMetadataClient client, DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token)
    {
        byte[] encoded = MetadataRequestCodec.Encode(new SnapshotRequest(request));
        var answer = await client.CallMetadataAsync(node, encoded, token).ConfigureAwait(false);
        return answer.Error != PeerError.None ? answer
            : MetadataReply.TryDecode(answer.Body) is { Status: ReplyStatus.Done } reply
                ? new MetadataAnswer(PeerError.None, reply.Payload)
                : new MetadataAnswer(PeerError.ReplicaUnavailable, default);
    }
}
