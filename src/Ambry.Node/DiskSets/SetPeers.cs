using Ambry.Network;
using Ambry.Node.Peers;
using Ambry.Protocol;
using Ambry.Server;

namespace Ambry.Node.DiskSets;

/// <summary>
/// Calls the open nodes of this process directly, and those of other machines over the network. Calls to a local node
/// end within time limits like remote ones, so a hung disk stops no other. Thread safe.
/// </summary>
/// <param name="remote">Null for a set on one machine.</param>
internal sealed class SetPeers(RunningSet set, IPeerConnections? remote, TimeProvider time)
    : IPeerClient, IInProcessNodes, IReplicationClient, IMetadataClient
{
    /// <summary>A fetch reads several megabytes behind the clients' reads.</summary>
    private static readonly TimeSpan PullLimit = TimeSpan.FromSeconds(10);

    private readonly InProcessPeerClient _local = new(id => set.Find(id)?.Storage);

    public ValueTask<PeerError> PutAsync(DataNodeId node, PutBlobRequest request, CancellationToken token) =>
        BlobsOf(node).PutAsync(node, request, token);

    public ValueTask<GetBlobResponse> GetAsync(DataNodeId node, GetBlobRequest request, CancellationToken token) =>
        BlobsOf(node).GetAsync(node, request, token);

    public ValueTask<PeerError> DeleteAsync(DataNodeId node, DeleteBlobRequest request, CancellationToken token) =>
        BlobsOf(node).DeleteAsync(node, request, token);

    public ValueTask<PeerError> UpdateTtlAsync(DataNodeId node, UpdateTtlRequest request, CancellationToken token) =>
        BlobsOf(node).UpdateTtlAsync(node, request, token);

    public ValueTask<PeerError> UndeleteAsync(DataNodeId node, UndeleteBlobRequest request, CancellationToken token) =>
        BlobsOf(node).UndeleteAsync(node, request, token);

    public ValueTask<LifeChangeResponse> ChangeLifeAsync(
        DataNodeId node, LifeChangeRequest request, CancellationToken token) =>
        BlobsOf(node).ChangeLifeAsync(node, request, token);

    public bool IsInProcess(DataNodeId node) => remote is not null && set.Find(node) is not null;

    public ValueTask<ChangedPartitionsResponse> GetChangedPartitionsAsync(
        DataNodeId node, ChangedPartitionsRequest request, CancellationToken token) =>
        PullsOf(node).GetChangedPartitionsAsync(node, request, token);

    public ValueTask<ReplicaMetadataResponse> GetReplicaMetadataAsync(
        DataNodeId node, ReplicaMetadataRequest request, CancellationToken token) => LimitAsync(
        node, PullsOf(node).GetReplicaMetadataAsync(node, request, token), error => new(error, []), token);

    public ValueTask<FetchBlobsResponse> FetchBlobsAsync(
        DataNodeId node, FetchBlobsRequest request, CancellationToken token) =>
        LimitAsync(node, PullsOf(node).FetchBlobsAsync(node, request, token), error => new(error, [], null), token);

    public ValueTask<GetBlobResponse> GetFragmentAsync(
        DataNodeId node, GetBlobRequest request, CancellationToken token) =>
        LimitAsync(node, PullsOf(node).GetFragmentAsync(node, request, token), error => new(error), token);

    public ValueTask<ClusterMapResponse> GetClusterMapAsync(
        DataNodeId node, long knownVersion, CancellationToken token) =>
        PullsOf(node).GetClusterMapAsync(node, knownVersion, token);

    public async ValueTask<MetadataAnswer> CallMetadataAsync(
        DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token)
    {
        if (IsRemote(node))
        {
            return await remote!.CallMetadataAsync(node, request, token);
        }

        if (set.Find(node) is not { } local)
        {
            return new MetadataAnswer(PeerError.Unreachable, default, WasSent: false);
        }

        try
        {
            // A command outlives a caller that gives up, so it needs a request of its own.
            return await local.CallMetadataAsync(request.ToArray(), token).AsTask().WaitAsync(token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            // The member closed during the call.
            return new MetadataAnswer(PeerError.Unreachable, default);
        }
    }

    public async ValueTask<Stream> OpenStreamAsync(DataNodeId node, int channel, CancellationToken token)
    {
        if (IsRemote(node))
        {
            return await remote!.OpenStreamAsync(node, channel, token);
        }

        SetNode local = set.Find(node) ?? throw new IOException($"The disk of node {node} is out of service.");
        (Stream near, Stream far) = MemoryConnection.CreatePair();
        _ = Task.Run(ServeAsync, CancellationToken.None);
        return near;

        async Task ServeAsync()
        {
            await using (far)
            {
                await local.ServeStreamAsync(channel, far, local.Closing);
            }
        }
    }

    private static async Task DisposeWhenDoneAsync<T>(Task<T> work)
    {
        await ((Task)work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (work.IsCompletedSuccessfully && await work is IDisposable response)
        {
            response.Dispose();
        }
    }

    private bool IsRemote(DataNodeId node) => remote is not null && set.Roster.Find(node) is null;

    private IPeerClient BlobsOf(DataNodeId node) => set.Find(node)?.Client ?? (IsRemote(node) ? remote! : _local);

    private IReplicationClient PullsOf(DataNodeId node) => IsRemote(node) ? remote! : _local;

    private async ValueTask<T> LimitAsync<T>(
        DataNodeId node, ValueTask<T> call, Func<PeerError, T> fail, CancellationToken token)
    {
        if (call.IsCompleted || IsRemote(node))
        {
            return await call;
        }

        Task<T> work = call.AsTask();
        await ((Task)work).WaitAsync(PullLimit, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (work.IsCompleted)
        {
            return await work;
        }

        _ = DisposeWhenDoneAsync(work);
        token.ThrowIfCancellationRequested();
        return fail(PeerError.Unreachable);
    }
}
