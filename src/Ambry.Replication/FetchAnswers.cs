using System.Buffers;
using Ambry.Protocol;
using Ambry.Store;

namespace Ambry.Replication;

/// <summary>Serves fetch requests with blobs whose content the store has verified. Thread safe.</summary>
/// <param name="onDamaged">Called for a local blob that fails its checksum.</param>
/// <param name="onUnread">Called for a blob that the device failed to read.</param>
internal sealed class FetchAnswers(
    Func<PartitionId, ReplicaSyncState?> find, Action<BlobId> onDamaged, Action<BlobId> onUnread)
{
    /// <summary>Returns as many blobs as fit. The caller disposes the response, which owns their memory.</summary>
    public async ValueTask<FetchBlobsResponse> AnswerAsync(FetchBlobsRequest request, CancellationToken token)
    {
        if (request.Ids.Count is < 1 or > PeerLimits.MaxBlobsPerFetch
            || request.Ids.Any(id => id.Partition != request.Partition))
        {
            return new FetchBlobsResponse(PeerError.BadRequest, [], null);
        }

        if (find(request.Partition) is not { } sync)
        {
            return new FetchBlobsResponse(PeerError.PartitionUnknown, [], null);
        }

        if (sync.Local.Store is not { } store)
        {
            return new FetchBlobsResponse(PeerError.ReplicaUnavailable, [], null);
        }

        var owner = new BlobMemory();
        bool isHandedOver = false;
        try
        {
            FetchBlobsResponse response = await ReadAsync(store, request, owner, token);
            isHandedOver = response.Error == PeerError.None;
            return response;
        }
        finally
        {
            if (!isHandedOver)
            {
                owner.Dispose();
            }
        }
    }

    private async ValueTask<FetchBlobsResponse> ReadAsync(
        BlobStore store, FetchBlobsRequest request, BlobMemory owner, CancellationToken token)
    {
        var blobs = new List<FetchedBlob>(request.Ids.Count);
        long bytes = 0;
        foreach (BlobId id in request.Ids)
        {
            var get = new GetBlobRequest(id, IncludeDeleted: true, IncludeExpired: true)
            {
                Fragment = request.Fragment,
            };
            GetBlobResponse read = await store.GetAsync(get, token);
            if (read.Error is PeerError.ReplicaUnavailable)
            {
                read.Dispose();
                return new FetchBlobsResponse(PeerError.ReplicaUnavailable, [], null);
            }

            long size = read.Content.Length + read.UserMetadata.Length;
            if (blobs.Count > 0 && bytes + size > PeerLimits.MaxFetchBytes)
            {
                read.Dispose();
                break;
            }

            if (read.Error == PeerError.Corrupt)
            {
                onDamaged(id);
            }

            bytes += size;
            blobs.Add(new FetchedBlob(id, ErrorOf(read.Error), read.Properties, read.UserMetadata, read.Content));
            owner.Take(read);
            if (read.Error == PeerError.Unreadable)
            {
                // The requester cannot advance past this blob, and each further device error may take many seconds.
                onUnread(id);
                break;
            }
        }

        return new FetchBlobsResponse(PeerError.None, blobs, owner);
    }

    private static PeerError ErrorOf(PeerError error) => error switch
    {
        PeerError.None or PeerError.NotFound or PeerError.Deleted or PeerError.Expired or PeerError.Corrupt => error,
        PeerError.Unreadable => PeerError.DiskUnavailable,
        _ => PeerError.Internal,
    };

    /// <summary>The pooled memory of the blobs of one answer. One owner at a time.</summary>
    private sealed class BlobMemory : IDisposable
    {
        private readonly List<IMemoryOwner<byte>> _owners = [];

        public void Take(GetBlobResponse read)
        {
            if (read.DetachOwner() is { } owner)
            {
                _owners.Add(owner);
            }

            read.Dispose();
        }

        public void Dispose()
        {
            _owners.ForEach(owner => owner.Dispose());
            _owners.Clear();
        }
    }
}
