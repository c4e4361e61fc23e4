using Ambry.Metadata;

namespace Ambry.Import.Sources;

/// <summary>
/// Gives the generations of Google Cloud Storage the form of S3's versions. A deleted key has no delete marker there,
/// only no live generation. Stateless.
/// </summary>
internal static class GoogleVersions
{
    public static async IAsyncEnumerable<SourceVersion> CorrectAsync(IAsyncEnumerable<SourceVersion> listing)
    {
        await foreach ((ObjectKey key, List<SourceVersion> versions) in listing.ByKeyAsync())
        {
            SourceVersion[] ordered = [.. versions.OrderByDescending(one => (one.IsLatest, one.LastModified))];
            if (ordered is [{ IsLatest: false, IsMarker: false } newest, ..])
            {
                yield return new SourceVersion(key, $"{newest.Id}-deleted", 0, "", newest.LastModified)
                {
                    IsMarker = true,
                };
            }

            foreach (SourceVersion version in ordered.DefaultIfEmpty(SourceVersion.OfPrefix(key)))
            {
                yield return version;
            }
        }
    }
}
