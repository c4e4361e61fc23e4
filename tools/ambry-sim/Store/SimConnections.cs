using Ambry.Metadata.Raft.Remote;
using Ambry.Network;
using Ambry.Node.Peers;
using Ambry.Protocol;

namespace Ambry.Simulator.Store;

/// <summary>
/// A process's calls over the simulated network, in place of <see cref="TcpPeerClient"/>. A closed port refuses at
/// once, and anything else ends in the client's timeout. A request that was given up may still be carried out.
/// </summary>
internal sealed class SimConnections(SimProcess from, TcpPeerClientOptions options) : IPeerConnections
{
    private SimNet Net => from.Host.World.Net;

    public ValueTask<PeerError> PutAsync(DataNodeId node, PutBlobRequest request, CancellationToken token)
    {
        var copy = new PutBlobRequest(
            request.Id, request.Properties, request.UserMetadata.ToArray(), request.Content.ToArray())
        {
            Fragment = request.Fragment,
        };
        return CallAsync(node, Traffic.Blobs, to => to.Blobs?.PutAsync(copy, to.Closing), error => error, token);
    }

    public ValueTask<GetBlobResponse> GetAsync(DataNodeId node, GetBlobRequest request, CancellationToken token) =>
        CallAsync(node, Traffic.Blobs, to => to.Blobs?.GetAsync(request, to.Closing), error => new(error), token);

    public ValueTask<PeerError> DeleteAsync(DataNodeId node, DeleteBlobRequest request, CancellationToken token) =>
        CallAsync(node, Traffic.Blobs, to => to.Blobs?.DeleteAsync(request, to.Closing), error => error, token);

    public ValueTask<PeerError> UpdateTtlAsync(DataNodeId node, UpdateTtlRequest request, CancellationToken token) =>
        CallAsync(node, Traffic.Blobs, to => to.Blobs?.UpdateTtlAsync(request, to.Closing), error => error, token);

    public ValueTask<PeerError> UndeleteAsync(DataNodeId node, UndeleteBlobRequest request, CancellationToken token) =>
        CallAsync(node, Traffic.Blobs, to => to.Blobs?.UndeleteAsync(request, to.Closing), error => error, token);

    public ValueTask<LifeChangeResponse> ChangeLifeAsync(
        DataNodeId node, LifeChangeRequest request, CancellationToken token) => CallAsync(
        node, Traffic.Blobs, to => to.Blobs?.ChangeLifeAsync(request, to.Closing), error => new(error), token);

    public ValueTask<GetBlobResponse> GetFragmentAsync(
        DataNodeId node, GetBlobRequest request, CancellationToken token) =>
        CallAsync(node, Traffic.Replication, to => to.Blobs?.GetAsync(request, to.Closing), error => new(error), token);

    public ValueTask<ChangedPartitionsResponse> GetChangedPartitionsAsync(
        DataNodeId node, ChangedPartitionsRequest request, CancellationToken token) =>
        CallAsync<ChangedPartitionsResponse>(
            node,
            Traffic.Replication,
            to => to.Blobs is { } blobs ? new(blobs.GetChangedPartitions(request)) : null,
            error => new(error),
            token);

    public ValueTask<ReplicaMetadataResponse> GetReplicaMetadataAsync(
        DataNodeId node, ReplicaMetadataRequest request, CancellationToken token)
    {
        ReplicaMetadataRequest copy = request with { Positions = [.. request.Positions] };
        return CallAsync(
            node,
            Traffic.Replication,
            to => to.Blobs?.GetReplicaMetadataAsync(copy, to.Closing),
            e => new(e, []),
            token);
    }

    public ValueTask<FetchBlobsResponse> FetchBlobsAsync(
        DataNodeId node, FetchBlobsRequest request, CancellationToken token)
    {
        FetchBlobsRequest copy = request with { Ids = [.. request.Ids] };
        return CallAsync(
            node, Traffic.Replication, to => to.Blobs?.FetchBlobsAsync(copy, to.Closing), e => new(e, [], null), token);
    }

    public ValueTask<ClusterMapResponse> GetClusterMapAsync(
        DataNodeId node, long knownVersion, CancellationToken token) => CallAsync(
        node,
        Traffic.Control,
        to => to.Blobs?.GetClusterMapAsync(knownVersion, to.Closing),
        error => new(error, 0, default),
        token);

    public ValueTask<PeerReport> GetReportAsync(DataNodeId node, bool hasDetails, CancellationToken token) =>
        CallAsync<PeerReport>(
            node, Traffic.Control, to => new(to.Options.Reporter!(hasDetails)), error => new(error), token);

    public ValueTask<PeerReport> AuditAsync(DataNodeId node, byte[] json, CancellationToken token) =>
        CallAsync<PeerReport>(
            node, Traffic.Control, to => new(to.Options.Auditor!(json, to.Closing)), error => new(error), token);

    public async ValueTask<MetadataAnswer> CallMetadataAsync(
        DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token)
    {
        byte[] copy = request.ToArray();
        return await FindAsync(node, token) is null
            ? new MetadataAnswer(PeerError.Unreachable, default, WasSent: false)
            : await CallAsync(
                node,
                MetadataRequestCodec.TryDecode(copy) is ReadRequest ? Traffic.Reads : Traffic.Control,
                to => to.Metadata?.CallMetadataAsync(copy, to.Closing),
                e => new(e, default),
                token);
    }

    public async ValueTask<Stream> OpenStreamAsync(DataNodeId node, int channel, CancellationToken token)
    {
        if (await FindAsync(node, token) is not { Metadata: { } service } to)
        {
            throw new IOException($"{node} takes no stream.");
        }

        (Stream near, Stream far) = MemoryConnection.CreatePair();
        _ = to.Process.RunAsync(async () =>
        {
            await using var served = new SimStream(far, to.Process, from);
            await service.ServeStreamAsync(channel, served, to.Closing);
            return true;
        });
        return new SimStream(near, from, to.Process);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async ValueTask<SimListener?> FindAsync(DataNodeId node, CancellationToken token)
    {
        if (options.MayDialAsync is { } mayDial && !await mayDial(node).AsTask().WaitAsync(token))
        {
            return null;
        }

        if (Net.Find(node) is null)
        {
            await from.Clock.WaitAsync(TimeSpan.FromMicroseconds(300));
            return null;
        }

        return Net.Find(node);
    }

    /// <param name="serve">Returns null if the node lacks the service.</param>
    private async ValueTask<T> CallAsync<T>(
        DataNodeId node,
        Traffic traffic,
        Func<SimListener, ValueTask<T>?> serve,
        Func<PeerError, T> fail,
        CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (await FindAsync(node, token) is not { } to)
        {
            return fail(PeerError.Unreachable);
        }

        if (Net.Resets(to.Process.Host.Name, traffic))
        {
            await from.Clock.WaitAsync(TimeSpan.FromMicroseconds(300));
            return fail(PeerError.Unreachable);
        }

        var answer = new TaskCompletionSource<T>();
        _ = CarryAsync(to, traffic, serve, fail, answer);
        TimeSpan limit =
            traffic is Traffic.Control or Traffic.Reads ? options.MetadataTimeout : options.RequestTimeout;
        using (from.Clock.CreateTimer(
            _ => answer.TrySetResult(fail(PeerError.Unreachable)), null, limit, Timeout.InfiniteTimeSpan))
        await using (token.Register(() => answer.TrySetCanceled(token)))
        {
            return await answer.Task;
        }
    }

    private async Task CarryAsync<T>(
        SimListener to,
        Traffic traffic,
        Func<SimListener, ValueTask<T>?> serve,
        Func<PeerError, T> fail,
        TaskCompletionSource<T> answer)
    {
        if (!await Net.TryCarryAsync(from.Host.Name, to.Process.Host.Name, traffic))
        {
            return;
        }

        T result;
        try
        {
            result = await to.Process.RunAsync(async () => to.Closing.IsCancellationRequested
                ? fail(PeerError.Unreachable)
                : await (serve(to) ?? new(fail(PeerError.BadRequest))));
        }
        catch (Exception fault) when (fault is ProcessEndedException || to.Closing.IsCancellationRequested)
        {
            result = fail(PeerError.Unreachable);
        }
        catch (Exception fault)
        {
            to.Process.Report("a peer's request", fault);
            result = fail(PeerError.Internal);
        }

        bool arrives = await Net.TryCarryAsync(to.Process.Host.Name, from.Host.Name, traffic);
        await Task.WhenAny(from.Clock.Running, from.Ended);
        if (!arrives || from.Clock.HasEnded || !answer.TrySetResult(result))
        {
            (result as IDisposable)?.Dispose();
        }
    }
}
