using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>Reads snapshots of members through requests to them. Stateless, thread safe.</summary>
internal static class MappingSnapshots
{
    /// <summary>The other side is <see cref="MappingServiceParts.ServeSnapshot"/>.</summary>
    public static SnapshotTransport Over(IMappingClient client, TimeProvider time) =>
        new((node, request, token) => CallAsync(client, node, request, token), time);

    private static async ValueTask<MappingAnswer> CallAsync(
        IMappingClient client, DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token)
    {
        byte[] encoded = MappingRequestCodec.Encode(new SnapshotRequest(request));
        var answer = await client.CallMappingAsync(node, encoded, token).ConfigureAwait(false);
        return answer.Error != PeerError.None ? answer
            : MappingReply.TryDecode(answer.Body) is { Status: ReplyStatus.Done } reply
                ? new MappingAnswer(PeerError.None, reply.Payload)
                : new MappingAnswer(PeerError.ReplicaUnavailable, default);
    }
}
