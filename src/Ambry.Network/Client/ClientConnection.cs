using System.Net.Sockets;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// One connection to a peer and its pending calls. Any connection failure completes them all as Unreachable. Thread
/// safe; state guarded by <c>_gate</c>.
/// </summary>
internal sealed class ClientConnection : IDisposable
{
    private readonly DataNodeId _peer;
    private readonly Stream _stream;
    private readonly Socket _socket;
    private readonly NetworkServices _services;
    private readonly FrameInput _input;
    private readonly FrameSink _sink;
    private readonly FrameOutput _output;
    private readonly AnswerReader _answers;
    private readonly Lock _gate = new();
    private readonly Dictionary<uint, PendingCall> _pending = [];
    private uint _lastCorrelationId;
    private bool _isLeaving;
    private bool _isClosed;
    private long _usedAt;
    private long _answerCount;

    // The counters at the last sweep, and when a sweep last saw traffic.
    private long _seenReceived;
    private long _seenDelivered;
    private long _movedAt;
    private long _countedSent;
    private long _countedReceived;

    /// <param name="socket">The underlying socket, owned by the stream.</param>
    public ClientConnection(DataNodeId peer, Stream stream, Socket socket, NetworkServices services)
    {
        _socket = socket;
        _peer = peer;
        _stream = stream;
        _services = services;
        _input = new FrameInput(stream, FrameHeader.MaxBodyLength, services.Time);
        _sink = new FrameSink(stream, socket);
        _output = new FrameOutput(_sink, services.Time, exception => Close(exception));
        _answers = new AnswerReader(_input, services.Pool);
        _usedAt = services.Time.GetTimestamp();
        _movedAt = _usedAt;
        services.Metrics?.Opened(NetworkMetrics.Client);
    }

    /// <summary>Whether the connection accepts new calls.</summary>
    public bool IsUsable
    {
        get
        {
            lock (_gate)
            {
                return !_isClosed && !_isLeaving;
            }
        }
    }

    /// <summary>
    /// An upper bound on the time of the last traffic in either direction; initially the creation time.
    /// </summary>
    public long MovedAt => Volatile.Read(ref _movedAt);

    public bool IsClosed
    {
        get
        {
            lock (_gate)
            {
                return _isClosed;
            }
        }
    }

    /// <summary>Returns false, having sent nothing, if the connection no longer accepts calls.</summary>
    public bool TrySend(PendingCall call)
    {
        lock (_gate)
        {
            if (_isClosed || _isLeaving)
            {
                return false;
            }

            do
            {
                // Ids wrap around, so one may still be in use. 0 is never assigned.
                _lastCorrelationId = _lastCorrelationId == uint.MaxValue ? 1 : _lastCorrelationId + 1;
            }
            while (!_pending.TryAdd(_lastCorrelationId, call));

            // Each call ahead may itself be overtaken.
            int ahead = 2 * Math.Max(_pending.Count - 1, call.Overtakers);
            call.Register(
                _lastCorrelationId,
                new CallProgress(_services.Time.GetTimestamp(), _input.ReceivedBytes, _answerCount, ahead));
        }

        _output.Send(call);
        return true;
    }

    /// <summary>
    /// Abandons a call; a late response is discarded. A partly sent frame is completed, to keep the framing intact for
    /// other calls.
    /// </summary>
    public void GiveUp(PendingCall call, PeerAnswer answer)
    {
        Forget(call.CorrelationId);
        call.TryComplete(answer);
    }

    /// <summary>Receives until the connection ends. Throws nothing.</summary>
    public async Task RunAsync()
    {
        try
        {
            while (await ReceiveAsync().ConfigureAwait(false))
            {
                CountBytes();
            }

            Close(null);
        }
        catch (Exception exception)
        {
            Close(exception);
        }
        finally
        {
            _input.Dispose();
        }
    }

    /// <summary>
    /// Fails overdue calls, and closes the connection if the peer is silent or the connection is idle.
    /// </summary>
    public void Sweep(long now, TcpPeerClientOptions options)
    {
        LinkMovement link = Look(now);
        long partSince = _input.PartSince;
        long stalledSince = _output.StalledSince();
        bool isSilent = IsOverdue(partSince, options.StallTimeout, now)
            || IsOverdue(stalledSince, options.StallTimeout, now);
        bool isTransferring = partSince != 0 || stalledSince != 0;
        foreach (PendingCall call in Overdue(link, isTransferring, options))
        {
            _services.Metrics?.TimedOut(call.Type.NameOf());
            isSilent |= call.Progress!.ReceivedBefore == _input.ReceivedBytes;
            GiveUp(call, new PeerAnswer(PeerError.Unreachable));
        }

        if (isSilent)
        {
            Log.PeerSilent(_services.Logger, _peer);
            Close(null);
        }
        else if (IsIdle(now, options.IdleTimeout))
        {
            Close(null);
        }
    }

    public void Dispose() => Close(null);

    private LinkMovement Look(long now)
    {
        long received = _input.ReceivedBytes;
        SocketBacklog backlog = SocketBacklog.TryRead(_socket) ?? new SocketBacklog(_sink.SentBytes, IsEmpty: false);

        // A request's last bytes may have been acknowledged long before this sweep, so they are not progress.
        bool hasSent = backlog.AckedBytes != _seenDelivered && !backlog.IsEmpty;
        bool hasReceived = received != _seenReceived;
        _seenDelivered = backlog.AckedBytes;
        _seenReceived = received;
        if (hasSent || hasReceived)
        {
            Volatile.Write(ref _movedAt, now);
        }

        return new LinkMovement(now, hasSent, hasReceived, backlog.AckedBytes, Volatile.Read(ref _answerCount));
    }

    private bool IsOverdue(long since, TimeSpan limit, long now) =>
        since != 0 && _services.Time.GetElapsedTime(since, now) >= limit;

    /// <summary>A call times out when it stalls. A content transfer may stall longer than a small request.</summary>
    private List<PendingCall> Overdue(in LinkMovement link, bool isTransferring, TcpPeerClientOptions options)
    {
        List<PendingCall> overdue = [];
        lock (_gate)
        {
            foreach (PendingCall call in _pending.Values)
            {
                CallProgress progress = call.Progress!;
                progress.Observe(link, call.WrittenAt);
                TimeSpan limit = isTransferring || call.IsBulk ? options.StallTimeout : options.RequestTimeout;
                if (IsOverdue(progress.MovedAt, limit, link.At)
                    || IsOverdue(progress.StartedAt, options.TransferTimeoutMax, link.At))
                {
                    overdue.Add(call);
                }
            }
        }

        return overdue;
    }

    private bool IsIdle(long now, TimeSpan limit)
    {
        lock (_gate)
        {
            return !_isClosed && _pending.Count == 0
                && _services.Time.GetElapsedTime(_usedAt, now) >= limit;
        }
    }

    private async ValueTask<bool> ReceiveAsync()
    {
        switch (_input.TryRead(out Frame frame))
        {
            case FrameRead.Incomplete:
                return await _input.FillAsync(CancellationToken.None).ConfigureAwait(false);
            case FrameRead.Failed:
                throw new ProtocolException($"Not a frame: {_input.Error}.");
            default:
                await TakeAsync(frame).ConfigureAwait(false);
                return true;
        }
    }

    private async ValueTask TakeAsync(Frame frame)
    {
        var type = (MessageType)frame.Header.Type;
        if (type == MessageType.GoAway)
        {
            Leave();
            return;
        }

        // The call stays pending, so that it can still time out while its content arrives.
        PendingCall? call = Find(frame.Header.CorrelationId);
        PeerAnswer answer = await _answers.ReadAsync(frame, call, CancellationToken.None).ConfigureAwait(false);
        Interlocked.Increment(ref _answerCount);
        Forget(frame.Header.CorrelationId);
        if (call is null || !call.TryComplete(answer))
        {
            answer.Drop();
        }
    }

    private PendingCall? Find(uint correlationId)
    {
        lock (_gate)
        {
            return _pending.GetValueOrDefault(correlationId);
        }
    }

    private void Forget(uint correlationId)
    {
        bool isLast;
        lock (_gate)
        {
            _pending.Remove(correlationId);
            _usedAt = _services.Time.GetTimestamp();
            isLast = _isLeaving && _pending.Count == 0;
        }

        if (isLast)
        {
            Close(null);
        }
    }

    /// <summary>The peer is draining. This side closes after the pending calls are answered.</summary>
    private void Leave()
    {
        bool isLast;
        lock (_gate)
        {
            _isLeaving = true;
            isLast = _pending.Count == 0;
        }

        if (isLast)
        {
            Close(null);
        }
    }

    private void Close(Exception? reason)
    {
        PendingCall[] left;
        lock (_gate)
        {
            if (_isClosed)
            {
                return;
            }

            _isClosed = true;
            left = [.. _pending.Values];
            _pending.Clear();
        }

        if (reason is not null)
        {
            Log.PeerLost(_services.Logger, reason, _peer);
            _services.Metrics?.ConnectionFailed(NetworkMetrics.Client);
        }

        _services.Metrics?.Closed(NetworkMetrics.Client);
        _stream.Dispose();
        _output.Close();
        foreach (PendingCall call in left)
        {
            call.TryComplete(new PeerAnswer(PeerError.Unreachable));
        }

        CountBytes();
    }

    private void CountBytes()
    {
        if (_services.Metrics is { } metrics)
        {
            long sent = _sink.SentBytes;
            long received = _input.ReceivedBytes;
            metrics.Sent(NetworkMetrics.Client, sent - Interlocked.Exchange(ref _countedSent, sent));
            metrics.Received(NetworkMetrics.Client, received - Interlocked.Exchange(ref _countedReceived, received));
        }
    }
}
