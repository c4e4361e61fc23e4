using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Reads the references of a key with many blobs once, because a query for one blob scans all the key's versions and
/// rows of undo. It only proves that a blob was referenced, so an outdated or incomplete answer deletes nothing. For
/// the blobs of one partition. One task at a time.
/// </summary>
internal sealed class BusyKeys(IMetadataStore metadata, BlobFacts facts)
{
    /// <summary>A key with fewer blobs costs no further query and no memory.</summary>
    private const int BlobsMin = 16;

    /// <summary>About 5 MiB.</summary>
    private const int CountedMax = 256 * 1024;

    /// <summary>About 50 MiB, and the references of one key. Further keys are queried for each blob.</summary>
    private const int KeptMax = 1024 * 1024;

    // By the hash of the key. A collision only costs queries.
    private readonly Dictionary<int, int> _counts = [];
    private readonly HashSet<int> _listed = [];

    private readonly HashSet<BlobId> _referenced = [];
    private readonly Dictionary<Guid, BlobId> _compositeOfWriter = [];

    /// <summary>False means unknown.</summary>
    public async ValueTask<bool> IsReferencedAsync(BlobId blob, ObjectBlobMetadata written, CancellationToken token)
    {
        if (_counts.Count >= CountedMax)
        {
            _counts.Clear();
        }

        int hash = HashCode.Combine(written.BucketId, new ObjectKey(written.Key));
        int count = _counts[hash] = _counts.GetValueOrDefault(hash) + 1;
        if (count == BlobsMin && !_listed.Contains(hash) && _referenced.Count + _compositeOfWriter.Count < KeptMax
            && await metadata.ListReferencesAsync(new(written.BucketId), new(written.Key), token)
                is { Blobs: { Count: >= BlobsMin } blobs })
        {
            _listed.Add(hash);
            _referenced.UnionWith(blobs.Where(one => one.Partition == blob.Partition));
            await AddCompositesAsync(blobs, token);
        }

        return _referenced.Remove(blob)
            || (_compositeOfWriter.TryGetValue(written.ReferenceId, out var composite)
                && await new CompositeSearch(facts).FindAsync(composite, blob, written, token) == Containment.Yes);
    }

    private async ValueTask AddCompositesAsync(IEnumerable<BlobId> blobs, CancellationToken token)
    {
        foreach (var composite in blobs.Where(blob => blob.Kind == BlobKind.Composite))
        {
            if ((await facts.BlobMetadataOfAsync(composite, token)).BlobMetadata is { PartNumber: 0 } root)
            {
                _compositeOfWriter[root.UploadId == Guid.Empty ? root.ReferenceId : root.UploadId] = composite;
            }
        }
    }
}
