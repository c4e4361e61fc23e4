using System.Buffers;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// One peer request and its resources, from its frame to the end of its response. It ends once: when the response is
/// written or cannot be.
/// </summary>
internal sealed class RequestPermit(ServerConnection connection, MessageType type, uint correlationId, long started)
    : OutgoingFrame
{
    private IMemoryOwner<byte>? _received;
    private IDisposable? _response;
    private ReadOnlyMemory<byte> _content;
    private IReadOnlyList<FetchedBlob>? _blobs;
    private PeerContent? _file;
    private long _heldBytes;

    public MessageType Type => type;

    /// <summary>The peer's roles.</summary>
    public PeerRoles Roles => connection.Roles;

    public override bool IsBulk =>
        _file is not null || _blobs is not null || _content.Length > PeerContent.BlockSizeBytes;

    /// <summary>Records bytes reserved from the listener's gate, which are released when the request ends.</summary>
    public void Hold(long bytes) => _heldBytes += bytes;

    /// <summary>Memory of the request's content.</summary>
    public void Hold(IMemoryOwner<byte> received) => _received = received;

    /// <summary>Releases the request's content and its reservation.</summary>
    public void ReleaseRequest()
    {
        ReleaseReceived();
        connection.ReturnRoom(_heldBytes);
        _heldBytes = 0;
    }

    /// <summary>Refuses a request that the peer's roles do not permit.</summary>
    public void Refuse()
    {
        connection.LogWrongRole(type);
        Answer(PeerError.BadRequest);
    }

    public void Answer(PeerError error) => Send(error, BlobCodec.EncodeOutcome(error));

    public void Answer(GetBlobResponse response)
    {
        _response = response;
        if (response.Error != PeerError.None)
        {
            Answer(response.Error);
            return;
        }

        EncodedFrame head = BlobCodec.EncodeGetAnswer(response);
        _content = response.Content;
        Send(PeerError.None, head);
    }

    public void Answer(PeerContent content)
    {
        _response = content;
        EncodedFrame head = BlobCodec.EncodeGetAnswer(content);
        _file = content;
        Send(PeerError.None, head);
    }

    public void Answer(ReplicaMetadataResponse response) => Send(
        response.Error,
        response.Error == PeerError.None
            ? ReplicationCodec.Encode(response)
            : BlobCodec.EncodeOutcome(response.Error));

    public void Answer(FetchBlobsResponse response)
    {
        _response = response;
        if (response.Error != PeerError.None)
        {
            Answer(response.Error);
            return;
        }

        EncodedFrame head = ReplicationCodec.Encode(response);
        _blobs = response.Blobs;
        Send(PeerError.None, head);
    }

    public void Answer(LifeChangeResponse response) => Send(response.Error, LifeChangeCodec.Encode(response));

    public void Answer(ChangedPartitionsResponse response) => Send(
        response.Error,
        response.Error == PeerError.None
            ? ChangedPartitionsCodec.Encode(response)
            : BlobCodec.EncodeOutcome(response.Error));

    public void Answer(ClusterMapResponse response) => Send(
        response.Error,
        response.Error == PeerError.None
            ? ReplicationCodec.Encode(response)
            : BlobCodec.EncodeOutcome(response.Error));

    public void Answer(MessageType answer, PeerReport report) => Send(
        report.Error,
        report.Error == PeerError.None
            ? ReportCodec.Encode(answer, report.Json.Span)
            : BlobCodec.EncodeOutcome(report.Error));

    /// <summary>Sends a metadata store response.</summary>
    public void Answer(ReadOnlyMemory<byte> body)
    {
        EncodedFrame head = MetadataCodec.EncodeAnswer(body.Span);
        _content = body;
        Send(PeerError.None, head);
    }

    public override async ValueTask WriteContentAsync(FrameSink sink)
    {
        if (_file is not null)
        {
            await sink.SendFileAsync(_file).ConfigureAwait(false);
        }
        else if (!_content.IsEmpty)
        {
            await sink.WriteAsync(_content).ConfigureAwait(false);
        }

        foreach (FetchedBlob blob in _blobs ?? [])
        {
            await sink.WriteAsync(blob.UserMetadata).ConfigureAwait(false);
            await sink.WriteAsync(blob.Content).ConfigureAwait(false);
        }
    }

    public override void EndWrite()
    {
        ReleaseReceived();
        _response?.Dispose();
        _response = null;
        connection.ReleasePermit(_heldBytes);
    }

    private void Send(PeerError outcome, EncodedFrame head)
    {
        // The service has finished with the request, so only the response is held for a slow peer.
        ReleaseReceived();
        connection.Finished(type, outcome, started);
        head.Seal(correlationId);
        Head = head;
        connection.Send(this);
    }

    private void ReleaseReceived()
    {
        _received?.Dispose();
        _received = null;
    }
}
