using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Import.Repair;

/// <summary>Where a store may have content that release 0.4.0 misread from MinIO's drives. Immutable.</summary>
/// <param name="Id">Changes when the scope grows.</param>
/// <param name="Origins">The sources with several drives that this release did not import first.</param>
/// <param name="Spared">The buckets that have nothing from them. A deleted bucket's copies may live on.</param>
internal sealed record MisreadScope(string Id, IReadOnlyList<ImportOrigin> Origins, IReadOnlySet<BucketId> Spared)
{
    /// <summary>Returns null for a store that has no such content.</summary>
    public static async Task<MisreadScope?> FindAsync(ImportServices services, CancellationToken token)
    {
        OwnDrives? own = services.Sources.Own;
        ImportOrigin[] all = await services.Origins.ListAsync(token);
        ImportOrigin[] origins = [.. all.Where(one => !one.IsReadInOrder && DrivesOf(one, own) is not null)];
        string[] ids = [.. origins.Select(one => one.Id)];
        var marked = (await services.Metadata.ListBucketsAsync(token))
            .Where(bucket => bucket.HasSetting(BucketSettingNames.Misread)).Select(bucket => bucket.Id).ToList();

        // A rebuild of the metadata has lost the origins.
        bool isRebuilt = origins is [] && own?.Marks.WasMisread == true;
        if (origins is [] && marked is [] && !isRebuilt)
        {
            return null;
        }

        var spared = (await services.Ledgers.ListAsync(token))
            .Where(one => !isRebuilt && !one.Ledger.Origins.Intersect(ids).Any()).Select(one => one.Bucket.Id);
        string id = CanonicalText.DigestOf(string.Join('\n', [.. ids, .. marked.Select(one => $"{one.Value}")]));
        return new MisreadScope(id, origins, spared.Except(marked).ToHashSet());
    }

    /// <summary>How an import names the drives of an origin; null if it has none, or only one.</summary>
    public static string? DrivesOf(ImportOrigin origin, OwnDrives? own)
    {
        // The id is the first address. A later run may have used a running MinIO.
        string[] addresses = [origin.From, origin.Id];
        return addresses.Contains(OwnDrives.Name) ? (own?.Paths is [_] ? null : OwnDrives.Name)
            : Array.Find(addresses, from => SourceOpener.IsFolder(from)
                && (from.Contains("...", StringComparison.Ordinal) || from.Contains(" /", StringComparison.Ordinal)));
    }

    public bool HasIssued(Receipt receipt) => Origins.Any(origin => Receipt.OfOrigin(origin.Id) == receipt.Origin);
}
