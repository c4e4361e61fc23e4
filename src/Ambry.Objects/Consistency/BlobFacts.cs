using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>
/// A bounded cache of blob metadata and part lists, which are immutable. Also reads deleted blobs while their bytes
/// exist. One task at a time.
/// </summary>
internal sealed class BlobFacts(IBlobRouter router)
{
    /// <summary>About 10 MiB.</summary>
    private const int BlobMetadataMax = 20_000;

    /// <summary>About 10 MiB, or one list that is longer.</summary>
    private const int PartsMax = 256 * 1024;

    private readonly Dictionary<BlobId, ObjectBlobMetadata?> _blobMetadataCache = [];
    private readonly Dictionary<BlobId, IReadOnlyList<BlobPart>> _lists = [];
    private int _parts;

    /// <summary>Returns null metadata if the blob has none in a known format, or the error if the read fails.</summary>
    public async ValueTask<(RouterError Error, ObjectBlobMetadata? BlobMetadata)> BlobMetadataOfAsync(
        BlobId blob, CancellationToken token)
    {
        if (_blobMetadataCache.TryGetValue(blob, out var known))
        {
            return (RouterError.None, known);
        }

        var read = await router.GetPropertiesAsync(blob, ReadScope.IncludeDeleted, token);
        if (read.Error != RouterError.None)
        {
            return (read.Error, null);
        }

        ObjectBlobMetadata.TryDecode(read.UserMetadata, out var blobMetadata);
        if (_blobMetadataCache.Count >= BlobMetadataMax)
        {
            _blobMetadataCache.Clear();
        }

        // The object's attributes are large and not needed here.
        _blobMetadataCache[blob] = blobMetadata is null
            ? null
            : blobMetadata with { Headers = [], UserMetadata = [], Fields = [] };
        return (RouterError.None, _blobMetadataCache[blob]);
    }

    public async ValueTask<(RouterError Error, IReadOnlyList<BlobPart> Parts)> PartsOfAsync(
        BlobId composite, CancellationToken token)
    {
        if (_lists.TryGetValue(composite, out var known))
        {
            return (RouterError.None, known);
        }

        var read = await router.GetPartsAsync(composite, ReadScope.IncludeDeleted, token);
        if (read.Error != RouterError.None)
        {
            return (read.Error, []);
        }

        if (_parts + read.Parts.Count > PartsMax)
        {
            _lists.Clear();
            _parts = 0;
        }

        _lists[composite] = read.Parts;
        _parts += read.Parts.Count;
        return (RouterError.None, read.Parts);
    }
}
