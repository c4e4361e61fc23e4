using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// The circuit breaker and connection pools of one peer. A request first waits for a permit; only then does its timeout
/// start and the breaker count its result. Thread safe.
/// </summary>
internal sealed class PeerChannel
{
    /// <summary>No call is under way, and the frequent sweeps leave the channel out.</summary>
    private const int Unwatched = -1;

    private readonly DataNodeId _peer;
    private readonly TcpPeerClientOptions _options;
    private readonly NetworkServices _services;
    private readonly PeerBreaker _breaker;
    private readonly ConnectionPool _small;
    private readonly ConnectionPool _bulk;
    private readonly Func<Task<Stream?>> _dialStream;
    private readonly ChannelSweeps _sweeps;

    /// <summary>The calls under way, or <see cref="Unwatched"/>.</summary>
    private int _calls = Unwatched;

    /// <summary>
    /// A cancelled call with progress this recent does not count against the peer. It equals the time that a router
    /// lets a slow replica hold content that the others have stored.
    /// </summary>
    private static readonly TimeSpan MovingWithin = TimeSpan.FromSeconds(0.5);

    public PeerChannel(
        DataNodeId peer,
        TcpPeerClientOptions options,
        PeerDialer dialer,
        ChannelSweeps sweeps,
        NetworkServices services)
    {
        _sweeps = sweeps;
        _peer = peer;
        _options = options;
        _services = services;
        _breaker = new PeerBreaker(peer, options, services);
        _dialStream = () => dialer.DialStreamAsync(peer);
        _small = new ConnectionPool(
            () => dialer.DialAsync(peer),
            options.SmallConnections,
            options.SmallRequestsPerConnection,
            options.MaxWaitingPerPeer,
            sharedCalls: Math.Max(1, options.SmallRequestsPerConnection / 2));
        _bulk = new ConnectionPool(
            () => dialer.DialAsync(peer),
            options.BulkConnections,
            options.BulkRequestsPerConnection,
            options.MaxWaitingPerPeer);
    }

    /// <param name="bytes">The most bytes that the request and its response may transfer.</param>
    public async ValueTask<PeerAnswer> CallAsync(
        EncodedFrame head, ReadOnlyMemory<byte> content, int bytes, CancellationToken token) =>
        (await CallTrackedAsync(head, content, bytes, token).ConfigureAwait(false)).Answer;

    /// <returns>The result, and whether any part of the request may have been sent.</returns>
    public async ValueTask<(PeerAnswer Answer, bool WasSent)> CallTrackedAsync(
        EncodedFrame head, ReadOnlyMemory<byte> content, int bytes, CancellationToken token)
    {
        long started = _services.Time.GetTimestamp();
        bool isSmall = bytes <= _options.SmallBytes;
        int overtakers = !isSmall && content.IsEmpty ? _options.BulkRequestsPerConnection : 0;
        var call = new PendingCall(head, content, overtakers, _services.Time, _services.Pool);
        PeerAnswer answer;
        BeginCall();
        try
        {
            token.ThrowIfCancellationRequested();
            answer = _breaker.IsOpen
                ? new PeerAnswer(PeerError.Unreachable)
                : await RunAsync(isSmall ? _small : _bulk, call, token).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _calls);
            call.ReleaseUnsent();
        }

        _services.Metrics?.Finished(
            NetworkMetrics.Client, call.Type.NameOf(), answer.Error, _services.Time.GetElapsedTime(started));
        return (answer, call.WasBegun);
    }

    /// <summary>Opens a dedicated connection as a stream. The stream is null if the peer did not accept it.</summary>
    public async ValueTask<(PeerError Error, Stream? Stream)> OpenAsync(int channel, CancellationToken token)
    {
        long started = _services.Time.GetTimestamp();
        PeerAnswer answer = await _breaker.RunAsync(
            static (both, token) => both.Self.HandshakeAsync(both.Channel, token),
            (Self: this, Channel: channel),
            token)
            .ConfigureAwait(false);
        _services.Metrics?.Finished(
            NetworkMetrics.Client,
            MessageType.OpenStream.NameOf(),
            answer.Error,
            _services.Time.GetElapsedTime(started));
        return (answer.Error, answer.Value as Stream);
    }

    public void Sweep(long now)
    {
        _small.Sweep(now, _options.RequestTimeout, _options, _services.Time);
        _bulk.Sweep(now, _options.StallTimeout, _options, _services.Time);
    }

    /// <summary>Succeeds if no call is under way. The next call then begins another watch.</summary>
    public bool TryEndWatch() => Interlocked.CompareExchange(ref _calls, Unwatched, 0) == 0;

    public void Close()
    {
        _small.Close();
        _bulk.Close();
    }

    private void BeginCall()
    {
        // The first increment only leaves the unwatched state.
        while (Interlocked.Increment(ref _calls) == 0)
        {
            _sweeps.Watch(this);
        }
    }

    private async ValueTask<PeerAnswer> HandshakeAsync(int channel, CancellationToken token)
    {
        Stream? stream = await _dialStream().ConfigureAwait(false);
        if (stream is null)
        {
            return new PeerAnswer(PeerError.Unreachable);
        }

        using var limit = new CancellationTokenSource(_options.StreamTimeout, _services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, token);
        PeerError error = PeerError.Unreachable;
        try
        {
            error = await StreamHandshake.SendAsync(stream, channel, either.Token).ConfigureAwait(false);
        }
        catch (IOException exception)
        {
            Log.StreamRefused(_services.Logger, exception, _peer);
        }
        catch (OperationCanceledException exception) when (!token.IsCancellationRequested)
        {
            Log.StreamRefused(_services.Logger, exception, _peer);
        }
        finally
        {
            if (error != PeerError.None)
            {
                await stream.DisposeAsync().ConfigureAwait(false);
            }
        }

        return new PeerAnswer(error, error == PeerError.None ? stream : null);
    }

    private async ValueTask<PeerAnswer> RunAsync(
        ConnectionPool connectionPool, PendingCall call, CancellationToken token)
    {
        PoolSlot? slot = await connectionPool.EnterAsync(_services.Time.GetTimestamp(), token).ConfigureAwait(false);
        if (slot is null)
        {
            return new PeerAnswer(PeerError.Busy);
        }

        try
        {
            return await _breaker.RunAsync(
                static (all, token) => all.Self.AskAsync(all.connectionPool, all.slot, all.call, token),
                (Self: this, connectionPool, slot, call),
                token).ConfigureAwait(false);
        }
        finally
        {
            connectionPool.Leave(slot);
        }
    }

    private async ValueTask<PeerAnswer> AskAsync(
        ConnectionPool connectionPool, PoolSlot slot, PendingCall call, CancellationToken token)
    {
        ClientConnection? connection = await SendAsync(connectionPool, slot, call, token).ConfigureAwait(false);
        return connection is null
            ? new PeerAnswer(PeerError.Unreachable)
            : await AwaitAsync(connection, call, token).ConfigureAwait(false);
    }

    /// <summary>Retries once on another connection if the first has just received GoAway.</summary>
    private static async ValueTask<ClientConnection?> SendAsync(
        ConnectionPool connectionPool, PoolSlot slot, PendingCall call, CancellationToken token)
    {
        for (int attempt = 0; attempt < 2; attempt++)
        {
            ClientConnection? connection = await connectionPool.ConnectAsync(slot, token).ConfigureAwait(false);
            if (connection is null)
            {
                break;
            }

            if (connection.TrySend(call))
            {
                return connection;
            }
        }

        return null;
    }

    private async ValueTask<PeerAnswer> AwaitAsync(
        ClientConnection connection, PendingCall call, CancellationToken token)
    {
        PeerAnswer answer;
        using (token.UnsafeRegister(
            static state => GiveUp(((ClientConnection, PendingCall))state!), (connection, call)))
        {
            answer = await call.Answer.ConfigureAwait(false);
        }

        if (answer.Value is null && answer.Error == PeerError.Unreachable && token.IsCancellationRequested)
        {
            throw IsMoving(call.Progress!)
                ? new RequestWithdrawnException(token)
                : new OperationCanceledException(token);
        }

        return answer;

        static void GiveUp((ClientConnection Connection, PendingCall Call) both) =>
            both.Connection.GiveUp(both.Call, new PeerAnswer(PeerError.Unreachable));
    }

    private bool IsMoving(CallProgress progress) =>
        progress.MovedAt != progress.StartedAt
        && _services.Time.GetElapsedTime(progress.MovedAt) <= MovingWithin;
}
