using System.Collections.Concurrent;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Losses;

/// <summary>
/// Connects the requests of one process with the list of lost keys: they leave the versions that they could not read,
/// and learn which blobs are lost. Bounded; thread safe.
/// </summary>
public sealed class FailedReads
{
    /// <summary>The first loss among them starts a pass, which finds the others.</summary>
    private const int KeysMax = 256;

    /// <summary>The router has fetched a shorter range when it opens it.</summary>
    private const int FirstBlockBytesMin = 64 * 1024;

    private readonly ConcurrentDictionary<Guid, LostKey> _keys = new();
    private volatile IReadOnlySet<BlobId> _lost = new HashSet<BlobId>();

    public bool IsEmpty => _keys.IsEmpty;

    /// <summary>The root blobs of the listed keys.</summary>
    internal IReadOnlySet<BlobId> Lost
    {
        get => _lost;
        set => _lost = value;
    }

    internal void Note(StoredObject source, RouterError error)
    {
        if (error is RouterError.NotFound or RouterError.Corrupt && _keys.Count < KeysMax
            && !_lost.Contains(source.Version.Blob.Id))
        {
            _keys[source.Version.ReferenceId] =
                LostKey.Of(source.Path.Bucket.Name, source.Path.Key, source.Version, source.VersionId);
        }
    }

    /// <summary>Returns a reader that also notes a failure after the first block.</summary>
    internal IBlobReader Watch(IBlobReader reader, StoredObject source, long length) =>
        length > FirstBlockBytesMin || source.Version.Blob.Id.IsList ? new WatchedReader(reader, this, source) : reader;

    internal LostKey[] Peek() => [.. _keys.Values];

    internal void Forget(LostKey[] keys) => Array.ForEach(keys, key => _keys.TryRemove(key.Reference, out _));

    private sealed class WatchedReader(IBlobReader inner, FailedReads reads, StoredObject source) : IBlobReader
    {
        public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
        {
            try
            {
                return await inner.ReadAsync(token);
            }
            catch (BlobReadException fault)
            {
                reads.Note(source, fault.Error);
                throw;
            }
        }

        public bool TryOffer(int consumedBytes) => inner.TryOffer(consumedBytes);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
