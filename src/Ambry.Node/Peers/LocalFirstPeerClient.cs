using System.Buffers;
using Ambry.Configuration;
using Ambry.Network;
using Ambry.Protocol;

namespace Ambry.Node.Peers;

/// <summary>
/// Calls this process's storage node directly and other nodes through <paramref name="remote"/>. The local replica is
/// one of several, so it is isolated like a remote one: calls time out and can be abandoned, and a put's content is
/// copied. A hung disk thus cannot pin the router's memory. A slow client cannot hold the node's admission.
/// Thread safe.
/// </summary>
/// <param name="copyBytesMax">The limit on the content of unfinished calls. Further calls use the transport.</param>
internal sealed class LocalFirstPeerClient(
    DataNodeId self,
    IPeerClient local,
    IPeerClient remote,
    MemoryPool<byte> pool,
    long copyBytesMax,
    TimeProvider time) : IPeerClient, IInProcessNodes
{
    /// <summary>A store reads whole blocks, so a shorter range would keep much more memory than it has bytes.</summary>
    private const int UncopiedRangeBytesMin = 4 * PeerContent.BlockSizeBytes;

    private static readonly TcpPeerClientOptions Limits = new();

    private readonly LocalCalls _calls = new(
        Limits.SmallConnections * Limits.SmallRequestsPerConnection * MemoryBudget.OfProcess.Growth,
        copyBytesMax,
        time);

    public ValueTask<PeerError> PutAsync(DataNodeId node, PutBlobRequest request, CancellationToken token) =>
        TryBegin(node, request.Content.Length) is { } call
            ? WaitAsync(call, PutCopyAsync(request), Limits.StallTimeout, token)
            : remote.PutAsync(node, request, token);

    public ValueTask<GetBlobResponse> GetAsync(DataNodeId node, GetBlobRequest request, CancellationToken token) =>
        TryBegin(node, request.Length ?? BlobLimits.MaxContentBytes) is { } call
            ? GetLocalAsync(call, request, token)
            : remote.GetAsync(node, request, token);

    public ValueTask<PeerError> DeleteAsync(DataNodeId node, DeleteBlobRequest request, CancellationToken token) =>
        TryBegin(node, 0) is { } call
            ? WaitAsync(call, local.DeleteAsync(node, request, CancellationToken.None), Limits.RequestTimeout, token)
            : remote.DeleteAsync(node, request, token);

    public ValueTask<PeerError> UpdateTtlAsync(DataNodeId node, UpdateTtlRequest request, CancellationToken token) =>
        TryBegin(node, 0) is { } call
            ? WaitAsync(call, local.UpdateTtlAsync(node, request, CancellationToken.None), Limits.RequestTimeout, token)
            : remote.UpdateTtlAsync(node, request, token);

    public ValueTask<PeerError> UndeleteAsync(DataNodeId node, UndeleteBlobRequest request, CancellationToken token) =>
        TryBegin(node, 0) is { } call
            ? WaitAsync(call, local.UndeleteAsync(node, request, CancellationToken.None), Limits.RequestTimeout, token)
            : remote.UndeleteAsync(node, request, token);

    public ValueTask<LifeChangeResponse> ChangeLifeAsync(
        DataNodeId node, LifeChangeRequest request, CancellationToken token) =>
        TryBegin(node, 0) is { } call
            ? WaitAsync(
                call,
                local.ChangeLifeAsync(node, request, CancellationToken.None),
                Limits.RequestTimeout,
                new LifeChangeResponse(PeerError.Unreachable),
                token)
            : remote.ChangeLifeAsync(node, request, token);

    public bool IsInProcess(DataNodeId node) => node == self;

    private LocalCalls.Call? TryBegin(DataNodeId node, int bytes) => node == self ? _calls.TryBegin(bytes) : null;

    private async Task EndWhenDoneAsync<T>(LocalCalls.Call call, Task<T> work)
    {
        await ((Task)work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _calls.End(call);
        if (work.IsCompletedSuccessfully && await work is IDisposable response)
        {
            response.Dispose();
        }
    }

    private async ValueTask<PeerError> PutCopyAsync(PutBlobRequest request)
    {
        int bytes = request.Content.Length;
        using IMemoryOwner<byte> copy = pool.Rent(bytes);
        request.Content.CopyTo(copy.Memory);
        request = request with { Content = copy.Memory[..bytes], UserMetadata = request.UserMetadata.ToArray() };
        return await local.PutAsync(self, request, CancellationToken.None);
    }

    private async ValueTask<GetBlobResponse> GetLocalAsync(
        LocalCalls.Call call, GetBlobRequest request, CancellationToken token)
    {
        Task<GetBlobResponse> read = local.GetAsync(self, request, token).AsTask();
        try
        {
            if (!await _calls.WaitAsync(call, read, Limits.StallTimeout, token))
            {
                return new GetBlobResponse(PeerError.Unreachable);
            }

            GetBlobResponse response = await read;
            if (response.Error != PeerError.None)
            {
                return new GetBlobResponse(response.Error);
            }

            int length = response.Content.Length;
            if (length < UncopiedRangeBytesMin && length != response.Properties!.SizeBytes)
            {
                IMemoryOwner<byte> copy = pool.Rent(length);
                response.Content.CopyTo(copy.Memory);
                return new(response.Properties, response.UserMetadata.ToArray(), copy, copy.Memory[..length]);
            }

            // The router's budget covers the content from here on.
            IMemoryOwner<byte>? memory = response.DetachOwner();
            (memory as IAdmittedMemory)?.EndAdmission();
            return new GetBlobResponse(response.Properties!, response.UserMetadata, memory, response.Content);
        }
        finally
        {
            _ = EndWhenDoneAsync(call, read);
        }
    }

    private ValueTask<PeerError> WaitAsync(
        LocalCalls.Call call, ValueTask<PeerError> write, TimeSpan limit, CancellationToken token) =>
        WaitAsync(call, write, limit, PeerError.Unreachable, token);

    /// <summary>An abandoned write continues, as it does on a remote node.</summary>
    private async ValueTask<T> WaitAsync<T>(
        LocalCalls.Call call, ValueTask<T> write, TimeSpan limit, T timedOut, CancellationToken token)
    {
        Task<T> work = write.AsTask();
        try
        {
            return await _calls.WaitAsync(call, work, limit, token) ? await work : timedOut;
        }
        finally
        {
            _ = EndWhenDoneAsync(call, work);
        }
    }
}
