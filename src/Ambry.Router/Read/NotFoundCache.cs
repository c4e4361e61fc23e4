using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// A negative cache of ids for which enough replicas recently voted "not found". Ids that this router put are never
/// cached, because a read that began before the put may end after it. Thread safe and bounded.
/// </summary>
internal sealed class NotFoundCache(RouterOptions options, TimeProvider time)
{
    private readonly RecentIds _absent = new(options.NotFoundCacheCapacity, options.NotFoundCacheTime, time);
    private readonly RecentPuts _put = new(options.NotFoundCacheCapacity, options.NotFoundCacheTime, time);

    public bool Contains(BlobId id) => _absent.Contains(id) && !_put.MayContain(id);

    /// <summary>Only for absent blobs. A deletion is known from one response, and may be undone.</summary>
    public void Add(BlobId id)
    {
        if (!_put.MayContain(id))
        {
            _absent.Add(id);
        }
    }

    public void OnPut(BlobId id)
    {
        _put.Add(id);
        _absent.Remove(id);
    }

    public void OnUndeleted(BlobId id) => _absent.Remove(id);
}
