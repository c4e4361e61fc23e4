using System.Buffers;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// The server side of one peer connection. It stops reading at its limits, which applies backpressure. Thread safe
/// except for <see cref="RunAsync"/>, which runs once.
/// </summary>
internal sealed partial class ServerConnection : IDisposable
{
    private readonly Stream _stream;
    private readonly Socket _socket;
    private readonly EndPoint? _remote;
    private readonly PeerListenerOptions _options;
    private readonly ListenerServices _listener;
    private readonly RequestDispatcher _dispatcher;
    private readonly ByteGate _gate;
    private readonly NetworkServices _services;
    private readonly FrameInput _input;
    private readonly FrameSink _sink;
    private readonly FrameOutput _output;
    private readonly SemaphoreSlim _permits;
    private readonly CancellationTokenSource _gone = new();
    private readonly Lock _modeGate = new();
    private bool _isStream;
    private bool _isSentAway;
    private bool _hasBegun;
    private int _isClosed;
    private long _usedAt;
    private long _countedSent;
    private long _countedReceived;

    public ServerConnection(
        AdmittedPeer peer,
        Socket socket,
        PeerListenerOptions options,
        ListenerServices listener,
        RequestDispatcher dispatcher,
        ByteGate gate,
        NetworkServices services)
    {
        _stream = peer.Stream;
        _socket = socket;
        _remote = socket.RemoteEndPoint;
        Address = PeerAdmission.AddressOf(socket);
        IsProven = peer.IsProven;
        Roles = peer.Roles;
        Certificate = peer.Certificate;
        _options = options;
        _listener = listener;
        _dispatcher = dispatcher;
        _gate = gate;
        _services = services;
        _input = new FrameInput(_stream, MessageTypes.MaxRequestBody, services.Time);
        _input.Begin(peer.Begun.Span);
        _sink = new FrameSink(_stream, socket);
        _output = new FrameOutput(_sink, services.Time, Break);
        _permits = new SemaphoreSlim(options.MaxRequestsPerConnection, options.MaxRequestsPerConnection);
        _usedAt = services.Time.GetTimestamp();
    }

    public IPAddress Address { get; }

    /// <summary>Whether the peer is authenticated.</summary>
    public bool IsProven { get; }

    /// <summary>The peer's roles.</summary>
    public PeerRoles Roles { get; }

    /// <summary>The peer's certificate, or null.</summary>
    public X509Certificate? Certificate { get; }

    /// <summary>Requests that are not answered yet.</summary>
    public int Underway => _options.MaxRequestsPerConnection - _permits.CurrentCount;

    /// <summary>Serves the peer until one side closes. Throws nothing.</summary>
    public async Task RunAsync()
    {
        try
        {
            while (await ReceiveAsync().ConfigureAwait(false))
            {
                CountBytes();
            }
        }
        catch (ProtocolException exception)
        {
            _listener.Refusals.Note(Address, exception.Message);
        }
        catch (Exception exception)
        {
            Break(exception);
        }

        Dispose();
        _input.Dispose();
        CountBytes();
    }

    /// <summary>Sends GoAway, or closes a stream, which cannot carry that frame.</summary>
    public void SendAway()
    {
        bool isStream;
        lock (_modeGate)
        {
            isStream = _isStream;
            _isSentAway = true;
        }

        if (isStream)
        {
            Dispose();
        }
        else
        {
            _output.Send(new GoAwayFrame());
        }
    }

    /// <summary>Closes the connection if it has stalled or is idle.</summary>
    public void Sweep(long now)
    {
        string? reason = IsOverdue(_input.PartSince, _options.ReceiveTimeout, now)
            ? "a frame did not arrive in time"
            : IsOverdue(_output.StalledSince(), _options.WriteTimeout, now)
                ? "it does not take its answers"
                : null;
        if (reason is not null)
        {
            Log.CutOff(_services.Logger, _remote, reason);
            Dispose();
        }
        else if (Underway == 0 && IsOverdue(Volatile.Read(ref _usedAt), _options.IdleTimeout, now))
        {
            Dispose();
        }
    }

    public void Send(OutgoingFrame frame) => _output.Send(frame);

    public void Finished(MessageType type, PeerError outcome, long started) => _services.Metrics?.Finished(
        NetworkMetrics.Server, type.NameOf(), outcome, _services.Time.GetElapsedTime(started));

    /// <summary>Logs a request that the peer's roles do not permit.</summary>
    public void LogWrongRole(MessageType type) => _listener.Refusals.Note(
        Address, $"it asked for {type.NameOf()} as {(Roles == PeerRoles.None ? "nothing that is known" : Roles)}");

    public void ReturnRoom(long heldBytes)
    {
        if (heldBytes > 0)
        {
            _gate.Return(heldBytes);
        }
    }

    public void ReleasePermit(long heldBytes)
    {
        ReturnRoom(heldBytes);
        _permits.Release();
    }

    /// <summary>Closes at once. Running requests either continue or observe the disconnect.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isClosed, 1) == 0)
        {
            _stream.Dispose();
            _output.Close();
            _gone.Cancel();
        }
    }

    private bool IsOverdue(long since, TimeSpan limit, long now) =>
        since != 0 && _services.Time.GetElapsedTime(since, now) >= limit;

    private void Break(Exception reason)
    {
        if (Volatile.Read(ref _isClosed) == 0)
        {
            Log.ConnectionBroken(_services.Logger, reason, _remote);
            _services.Metrics?.ConnectionFailed(NetworkMetrics.Server);
            Dispose();
        }
    }

    private async ValueTask<bool> ReceiveAsync()
    {
        switch (_input.TryRead(out Frame frame))
        {
            case FrameRead.Incomplete:
                _output.Resume();
                return await _input.FillAsync(CancellationToken.None).ConfigureAwait(false);
            case FrameRead.Failed:
                _listener.Refusals.Note(Address, $"it does not speak the protocol ({_input.Error})");
                await RefuseAsync(frame.Header).ConfigureAwait(false);
                return await FinishAsync().ConfigureAwait(false);
            default:
                // Batches the responses to requests that arrived together.
                _output.Hold();
                return await TakeAsync(frame).ConfigureAwait(false);
        }
    }

    /// <summary>Sends an error before closing, for an intact header of another version or beyond the limits.</summary>
    private async ValueTask RefuseAsync(FrameHeader header)
    {
        if (_input.Error is FrameError.VersionUnknown or FrameError.OutOfBounds)
        {
            _output.Resume();
            await EnterAsync().ConfigureAwait(false);
            var refused = new RequestPermit(
                this, MessageType.None, header.CorrelationId, _services.Time.GetTimestamp());
            refused.Answer(PeerError.BadRequest);
        }
    }

    /// <summary>
    /// After framing is lost, flushes the responses and discards further input until the sweep closes the connection.
    /// Unread input would cause a TCP reset that loses the responses. Always returns false.
    /// </summary>
    private async ValueTask<bool> FinishAsync()
    {
        _output.Resume();
        for (int i = 0; i < _options.MaxRequestsPerConnection; i++)
        {
            await EnterAsync().ConfigureAwait(false);
        }

        if (_stream is SslStream secure)
        {
            await secure.ShutdownAsync().ConfigureAwait(false);
        }

        _socket.Shutdown(SocketShutdown.Send);
        await _input.SkipAsync(FrameHeader.MaxBodyLength, CancellationToken.None).ConfigureAwait(false);
        return false;
    }

    private async ValueTask<bool> TakeAsync(Frame frame)
    {
        long now = _services.Time.GetTimestamp();
        Volatile.Write(ref _usedAt, now);
        var type = (MessageType)frame.Header.Type;
        uint correlationId = frame.Header.CorrelationId;
        bool isAllowed = MessageRights.Allows(Roles, type);
        object? request = isAllowed ? Parse(type, frame.Body.FirstSpan) : null;
        if (!_permits.Wait(0, CancellationToken.None))
        {
            _output.Resume();
            await EnterAsync().ConfigureAwait(false);
        }

        var permit = new RequestPermit(this, type, correlationId, now);
        bool isFirst = !_hasBegun;
        _hasBegun = true;
        switch (request)
        {
            case PutHead put:
                request = await ReceiveAsync(permit, put).ConfigureAwait(false);
                break;
            case MetadataHead metadata:
                request = new MetadataBody(
                    await ReceiveAsync(permit, metadata.ContentLength, metadata.Checksum)
                        .ConfigureAwait(false));
                break;
            case StreamHead stream:
                return await BecomeStreamAsync(permit, stream, correlationId, isFirst).ConfigureAwait(false);
            default:
                break;
        }

        if (request is null)
        {
            if (!isAllowed && MessageRights.Rows.ContainsKey(type))
            {
                LogWrongRole(type);
            }

            permit.Answer(PeerError.BadRequest);

            // Without a valid head, the content length is unknown.
            return !type.HasContent() || await FinishAsync().ConfigureAwait(false);
        }

        _ = _dispatcher.RunAsync(permit, request, _sink.CanSendFiles, _gone.Token);
        return true;
    }

    private Task EnterAsync() => _permits.WaitAsync(_gone.Token);

    private async ValueTask<PutBlobRequest> ReceiveAsync(RequestPermit permit, PutHead head) => new(
        head.Id,
        head.Properties,
        head.UserMetadata,
        await ReceiveAsync(permit, head.ContentLength, head.Checksum).ConfigureAwait(false))
    {
        Fragment = head.Fragment,
    };

    private async ValueTask<ReadOnlyMemory<byte>> ReceiveAsync(RequestPermit permit, int length, uint checksum)
    {
        try
        {
            // Responses must not be held during a wait: they may hold the bytes that it waits for.
            ValueTask room = _gate.TakeAsync(length, _gone.Token);
            if (!room.IsCompleted || !_input.Holds(length))
            {
                _output.Resume();
            }

            await room.ConfigureAwait(false);
            permit.Hold(length);
            Memory<byte> content = Memory<byte>.Empty;
            if (length > 0)
            {
                IMemoryOwner<byte> owner = _services.Pool.Rent(length);
                permit.Hold(owner);
                content = owner.Memory[..length];
            }

            if (!await _input.ReadContentAsync(content, CancellationToken.None).ConfigureAwait(false))
            {
                throw new EndOfStreamException("The connection ended within a request.");
            }

            return Crc32C.Compute(content.Span) == checksum
                ? content
                : throw new ProtocolException("The content of a request was damaged on its way.");
        }
        catch
        {
            permit.EndWrite();
            throw;
        }
    }

    private static object? Parse(MessageType type, ReadOnlySpan<byte> body) => type switch
    {
        MessageType.Put => BlobCodec.TryReadPut(body),
        MessageType.Get => BlobCodec.TryReadGet(body),
        MessageType.PutFragment => BlobCodec.TryReadPut(body, isFragment: true),
        MessageType.GetFragment => BlobCodec.TryReadGet(body, isFragment: true),
        MessageType.Delete => BlobCodec.TryReadDelete(body),
        MessageType.DeleteLife or MessageType.UndeleteLife or MessageType.DeleteIf or MessageType.UndeleteIf =>
            LifeChangeCodec.TryReadRequest(body, type),
        MessageType.UpdateTtl => BlobCodec.TryReadUpdateTtl(body),
        MessageType.Undelete => BlobCodec.TryReadUndelete(body),
        MessageType.ReplicaMetadata => ReplicationCodec.TryReadMetadataRequest(body),
        MessageType.ChangedPartitions => ChangedPartitionsCodec.TryReadRequest(body),
        MessageType.FetchBlobs => ReplicationCodec.TryReadFetch(body),
        MessageType.FetchFragments => ReplicationCodec.TryReadFetch(body, isFragment: true),
        MessageType.ClusterMap => ReplicationCodec.TryReadMapRequest(body),
        MessageType.Report => ReportCodec.TryReadRequest(body),
        MessageType.Audit => new AuditBody(body.ToArray()),
        MessageType.MetadataStore => MetadataCodec.TryReadHead(body),
        MessageType.OpenStream => MetadataCodec.TryReadOpenStream(body),
        _ => null,
    };

    private void CountBytes()
    {
        if (_services.Metrics is { } metrics)
        {
            long sent = _sink.SentBytes;
            long received = _input.ReceivedBytes;
            metrics.Sent(NetworkMetrics.Server, sent - Interlocked.Exchange(ref _countedSent, sent));
            metrics.Received(NetworkMetrics.Server, received - Interlocked.Exchange(ref _countedReceived, received));
        }
    }

    private sealed class GoAwayFrame : OutgoingFrame
    {
        public GoAwayFrame()
        {
            var writer = new FrameWriter(0);
            Head = writer.End(MessageType.GoAway);
            Head.Seal(0);
        }

        public override void EndWrite()
        {
            // This frame holds no resources.
        }
    }
}
