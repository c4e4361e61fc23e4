using System.Buffers;
using Ambry.Network;
using Ambry.Protocol;

namespace Ambry.Host.Serving;

/// <summary>
/// Calls this process's storage node directly and other nodes through <paramref name="remote"/>. The local replica is
/// one of several, so it is isolated like a remote one: calls time out and can be abandoned, and content is copied. A
/// hung disk thus cannot pin the router's memory, and a slow client cannot hold the node's admission. Thread safe.
/// </summary>
/// <param name="copyBytesMax">The limit on the copies of unfinished puts. Further puts queue in the transport.</param>
internal sealed class LocalFirstPeerClient(
    DataNodeId self,
    IPeerClient local,
    IPeerClient remote,
    MemoryPool<byte> pool,
    long copyBytesMax,
    TimeProvider time) : IPeerClient
{
    private static readonly TcpPeerClientOptions Limits = new();

    private long _copyBytes;

    public ValueTask<PeerError> PutAsync(DataNodeId node, PutBlobRequest request, CancellationToken token) =>
        node == self && TryReserve(request.Content.Length)
            ? WaitAsync(PutCopyAsync(request), Limits.StallTimeout, token)
            : remote.PutAsync(node, request, token);

    public ValueTask<GetBlobResponse> GetAsync(DataNodeId node, GetBlobRequest request, CancellationToken token) =>
        node == self ? GetCopyAsync(request, token) : remote.GetAsync(node, request, token);

    public ValueTask<PeerError> DeleteAsync(DataNodeId node, DeleteBlobRequest request, CancellationToken token) =>
        node == self
            ? WaitAsync(local.DeleteAsync(node, request, CancellationToken.None), Limits.RequestTimeout, token)
            : remote.DeleteAsync(node, request, token);

    public ValueTask<PeerError> UpdateTtlAsync(DataNodeId node, UpdateTtlRequest request, CancellationToken token) =>
        node == self
            ? WaitAsync(local.UpdateTtlAsync(node, request, CancellationToken.None), Limits.RequestTimeout, token)
            : remote.UpdateTtlAsync(node, request, token);

    public ValueTask<PeerError> UndeleteAsync(DataNodeId node, UndeleteBlobRequest request, CancellationToken token) =>
        node == self
            ? WaitAsync(local.UndeleteAsync(node, request, CancellationToken.None), Limits.RequestTimeout, token)
            : remote.UndeleteAsync(node, request, token);

    private static async Task DisposeWhenDoneAsync(Task<GetBlobResponse> read)
    {
        await ((Task)read).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (read.IsCompletedSuccessfully)
        {
            (await read).Dispose();
        }
    }

    private bool TryReserve(int bytes)
    {
        if (Interlocked.Add(ref _copyBytes, bytes) <= copyBytesMax)
        {
            return true;
        }

        Interlocked.Add(ref _copyBytes, -bytes);
        return false;
    }

    private async ValueTask<PeerError> PutCopyAsync(PutBlobRequest request)
    {
        int bytes = request.Content.Length;
        try
        {
            using IMemoryOwner<byte> copy = pool.Rent(bytes);
            request.Content.CopyTo(copy.Memory);
            request = request with { Content = copy.Memory[..bytes], UserMetadata = request.UserMetadata.ToArray() };
            return await local.PutAsync(self, request, CancellationToken.None);
        }
        finally
        {
            Interlocked.Add(ref _copyBytes, -bytes);
        }
    }

    private async ValueTask<GetBlobResponse> GetCopyAsync(GetBlobRequest request, CancellationToken token)
    {
        Task<GetBlobResponse> read = local.GetAsync(self, request, token).AsTask();
        try
        {
            GetBlobResponse response = await read.WaitAsync(Limits.StallTimeout, time, token);
            if (response.Error != PeerError.None)
            {
                return new GetBlobResponse(response.Error);
            }

            IMemoryOwner<byte> copy = pool.Rent(response.Content.Length);
            response.Content.CopyTo(copy.Memory);
            return new GetBlobResponse(
                response.Properties!, response.UserMetadata.ToArray(), copy, copy.Memory[..response.Content.Length]);
        }
        catch (TimeoutException)
        {
            return new GetBlobResponse(PeerError.Unreachable);
        }
        finally
        {
            _ = DisposeWhenDoneAsync(read);
        }
    }

    /// <summary>An abandoned write continues, as it does on a remote node.</summary>
    private async ValueTask<PeerError> WaitAsync(ValueTask<PeerError> write, TimeSpan limit, CancellationToken token)
    {
        try
        {
            return await write.AsTask().WaitAsync(limit, time, token);
        }
        catch (TimeoutException)
        {
            return PeerError.Unreachable;
        }
    }
}
