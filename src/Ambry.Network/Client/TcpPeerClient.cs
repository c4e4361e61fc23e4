using System.Collections.Concurrent;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// The TCP peer client. It multiplexes all requests over a few connections per node and matches responses by
/// correlation id. Calls to a failed node return <see cref="PeerError.Unreachable"/> immediately during a short,
/// growing back-off. Thread safe. Disposal completes pending calls with Unreachable.
/// </summary>
public sealed class TcpPeerClient : IPeerConnections
{
    /// <summary>The timeout resolution: forty sweeps within the shortest timeout.</summary>
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromMilliseconds(50);

    private readonly TcpPeerClientOptions _options;
    private readonly NetworkServices _services;
    private readonly PeerDialer _dialer;
    private readonly ConcurrentDictionary<DataNodeId, PeerChannel> _channels = new();

    /// <summary>
    /// The metadata store has its own connections and breakers. Its responses wait for quorums, so metadata and blob
    /// requests must not use each other's permits or trip each other's breakers.
    /// </summary>
    private readonly ConcurrentDictionary<(DataNodeId Node, bool IsAudit), PeerChannel> _metadataChannels = new();
    private readonly TcpPeerClientOptions _metadataArguments;
    private readonly ChannelSweeps _channelSweeps;
    private readonly SweepTimer _sweeps;
    private volatile bool _isDisposed;

    /// <exception cref="System.Security.Cryptography.CryptographicException">A certificate cannot be used.</exception>
    public TcpPeerClient(TcpPeerClientOptions options, NetworkServices services)
    {
        _options = options;
        _metadataArguments = options with
        {
            RequestTimeout = options.MetadataTimeout,
            BreakMax = options.MetadataBreakMax,
        };
        _services = services;
        _dialer = new PeerDialer(options, services);
        _channelSweeps = new ChannelSweeps(options, services.Time);
        _sweeps = new SweepTimer(services, SweepPeriod, Sweep);
    }

    public async ValueTask<PeerError> PutAsync(DataNodeId node, PutBlobRequest request, CancellationToken token)
    {
        if (request.Content.Length > BlobLimits.MaxContentBytes
            || request.UserMetadata.Length > BlobLimits.MaxStoredMetadataBytes(request.Fragment is not null))
        {
            return PeerError.BadRequest;
        }

        EncodedFrame head = BlobCodec.EncodePut(request);
        int bytes = request.Content.Length;
        return (await CallAsync(node, head, request.Content, bytes, token).ConfigureAwait(false)).Error;
    }

    public async ValueTask<GetBlobResponse> GetAsync(
        DataNodeId node, GetBlobRequest request, CancellationToken token)
    {
        int bytes = Math.Min(request.Length ?? BlobLimits.MaxContentBytes, BlobLimits.MaxContentBytes);
        EncodedFrame head = BlobCodec.EncodeGet(request);
        PeerAnswer answer = await CallAsync(node, head, default, bytes, token).ConfigureAwait(false);
        return answer.Value as GetBlobResponse ?? new GetBlobResponse(answer.Error);
    }

    public ValueTask<GetBlobResponse> GetFragmentAsync(
        DataNodeId node, GetBlobRequest request, CancellationToken token) => GetAsync(node, request, token);

    public async ValueTask<PeerError> DeleteAsync(
        DataNodeId node, DeleteBlobRequest request, CancellationToken token) =>
        (await CallAsync(node, BlobCodec.EncodeDelete(request), default, 0, token).ConfigureAwait(false)).Error;

    public async ValueTask<PeerError> UpdateTtlAsync(
        DataNodeId node, UpdateTtlRequest request, CancellationToken token) =>
        (await CallAsync(node, BlobCodec.EncodeUpdateTtl(request), default, 0, token).ConfigureAwait(false)).Error;

    public async ValueTask<PeerError> UndeleteAsync(
        DataNodeId node, UndeleteBlobRequest request, CancellationToken token) =>
        (await CallAsync(node, BlobCodec.EncodeUndelete(request), default, 0, token).ConfigureAwait(false)).Error;

    /// <summary>Repeats the request in the next older form for an earlier release, which refuses it.</summary>
    public async ValueTask<LifeChangeResponse> ChangeLifeAsync(
        DataNodeId node, LifeChangeRequest request, CancellationToken token)
    {
        EncodedFrame head = LifeChangeCodec.Encode(request);
        PeerAnswer answer = await CallAsync(node, head, default, 0, token).ConfigureAwait(false);
        if (answer.Error != PeerError.BadRequest)
        {
            return answer.Value as LifeChangeResponse ?? new LifeChangeResponse(answer.Error);
        }

        if (!request.IsConditional)
        {
            return await request.SendPlainAsync(this, node, token).ConfigureAwait(false);
        }

        // Such a release defers nothing, and a life version beside NotLevel would say that it has.
        var former = await ChangeLifeAsync(node, request with { IsConditional = false }, token).ConfigureAwait(false);
        return former.Error == PeerError.NotLevel ? new LifeChangeResponse(PeerError.NotLevel) : former;
    }

    public async ValueTask<ChangedPartitionsResponse> GetChangedPartitionsAsync(
        DataNodeId node, ChangedPartitionsRequest request, CancellationToken token)
    {
        EncodedFrame head = ChangedPartitionsCodec.Encode(request);
        PeerAnswer answer = await CallAsync(node, head, default, 0, token).ConfigureAwait(false);
        return answer.Value as ChangedPartitionsResponse ?? new ChangedPartitionsResponse(answer.Error);
    }

    public async ValueTask<ReplicaMetadataResponse> GetReplicaMetadataAsync(
        DataNodeId node, ReplicaMetadataRequest request, CancellationToken token)
    {
        if (request.Positions.Count > PeerLimits.MaxPartitionsPerRequest)
        {
            return new ReplicaMetadataResponse(PeerError.BadRequest, []);
        }

        EncodedFrame head = ReplicationCodec.Encode(request);
        PeerAnswer answer = await CallAsync(node, head, default, MetadataBytes, token).ConfigureAwait(false);
        return answer.Value as ReplicaMetadataResponse ?? new ReplicaMetadataResponse(answer.Error, []);
    }

    public async ValueTask<FetchBlobsResponse> FetchBlobsAsync(
        DataNodeId node, FetchBlobsRequest request, CancellationToken token)
    {
        if (request.Ids.Count is 0 or > PeerLimits.MaxBlobsPerFetch)
        {
            return new FetchBlobsResponse(PeerError.BadRequest, [], null);
        }

        EncodedFrame head = ReplicationCodec.Encode(request);
        PeerAnswer answer =
            await CallAsync(node, head, default, PeerLimits.MaxFetchBytes, token).ConfigureAwait(false);
        return answer.Value as FetchBlobsResponse ?? new FetchBlobsResponse(answer.Error, [], null);
    }

    public async ValueTask<ClusterMapResponse> GetClusterMapAsync(
        DataNodeId node, long knownVersion, CancellationToken token)
    {
        EncodedFrame head = ReplicationCodec.EncodeMapRequest(knownVersion);
        PeerAnswer answer = await CallAsync(node, head, default, 0, token).ConfigureAwait(false);
        return answer.Value as ClusterMapResponse ?? new ClusterMapResponse(answer.Error, 0, default);
    }

    public async ValueTask<MetadataAnswer> CallMetadataAsync(
        DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token)
    {
        if (request.Length > PeerLimits.MaxMetadataBytes)
        {
            return new MetadataAnswer(PeerError.BadRequest, default, WasSent: false);
        }

        EncodedFrame head = MetadataCodec.EncodeRequest(request.Span);
        (PeerAnswer answer, bool wasSent) = await MetadataChannelOf(node)
            .CallTrackedAsync(head, request, request.Length, token).ConfigureAwait(false);
        return answer.Value is MetadataBody body
            ? new MetadataAnswer(PeerError.None, body.Bytes)
            : new MetadataAnswer(answer.Error, default, wasSent);
    }

    /// <summary>Avoids the connections of blobs, where a slow report would count against the node's breaker.</summary>
    public async ValueTask<PeerReport> GetReportAsync(DataNodeId node, bool hasDetails, CancellationToken token)
    {
        EncodedFrame head = ReportCodec.Encode(new ReportRequest(hasDetails));
        PeerAnswer answer = await MetadataChannelOf(node).CallAsync(head, default, 0, token).ConfigureAwait(false);
        return answer.Value as PeerReport ?? new PeerReport(answer.Error);
    }

    /// <inheritdoc cref="GetReportAsync"/>
    public async ValueTask<PeerReport> AuditAsync(DataNodeId node, byte[] json, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(json.Length, MessageTypes.MaxRequestBody);
        EncodedFrame head = ReportCodec.Encode(MessageType.Audit, json);

        // An audit waits for data disks. Its timeouts must not open the breaker of the metadata calls.
        PeerAnswer answer =
            await MetadataChannelOf(node, isAudit: true).CallAsync(head, default, 0, token).ConfigureAwait(false);
        return answer.Value as PeerReport ?? new PeerReport(answer.Error);
    }

    public async ValueTask<Stream> OpenStreamAsync(DataNodeId node, int channel, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(channel);
        (PeerError error, Stream? stream) =
            await MetadataChannelOf(node).OpenAsync(channel, token).ConfigureAwait(false);
        if (stream is not null && _isDisposed)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw new IOException("The client is closed.");
        }

        return stream ?? throw new IOException($"{node} takes no stream: {error}.");
    }

    /// <summary>Explains <see cref="PeerError.Unreachable"/> by a new connection. Null if that one succeeds.</summary>
    public Task<DialFault?> DiagnoseAsync(DataNodeId node) => _dialer.DiagnoseAsync(node);

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await _sweeps.DisposeAsync().ConfigureAwait(false);
        foreach (PeerChannel channel in Channels())
        {
            channel.Close();
        }
    }

    /// <summary>About the size of a full response of records, which selects the bulk connections.</summary>
    private const int MetadataBytes = PeerLimits.MaxEntriesPerResponse * 72;

    private ValueTask<PeerAnswer> CallAsync(
        DataNodeId node, EncodedFrame head, ReadOnlyMemory<byte> content, int bytes, CancellationToken token)
    {
        PeerChannel channel = _channels.GetOrAdd(
            node,
            static (node, client) => client.CreateChannel(node, client._options),
            this);
        if (_isDisposed)
        {
            channel.Close();
        }

        return channel.CallAsync(head, content, bytes, token);
    }

    private PeerChannel MetadataChannelOf(DataNodeId node, bool isAudit = false)
    {
        PeerChannel channel = _metadataChannels.GetOrAdd(
            (node, isAudit),
            static (key, client) => client.CreateChannel(key.Node, client._metadataArguments),
            this);
        if (_isDisposed)
        {
            channel.Close();
        }

        return channel;
    }

    private PeerChannel CreateChannel(DataNodeId node, TcpPeerClientOptions options) =>
        new(node, options, _dialer, _channelSweeps, _services);

    private IEnumerable<PeerChannel> Channels() =>
        _channels.Select(one => one.Value).Concat(_metadataChannels.Select(one => one.Value));

    private void Sweep()
    {
        try
        {
            _dialer.Sweep();
            _channelSweeps.Sweep(Channels());
        }
        catch (Exception exception)
        {
            Log.SweepFailed(_services.Logger, exception);
        }
    }
}
