namespace Ambry.Metadata;

/// <summary>Pages through the versions of a bucket, by key and then newest first. Stateless.</summary>
public static class VersionWalk
{
    private const int PageItems = 1000;

    /// <summary>The first page of a whole bucket.</summary>
    public static VersionListQuery All { get; } = new(default, default, default, null, PageItems);

    /// <summary>Ends early if the bucket is deleted, because it then has no versions.</summary>
    /// <exception cref="IOException">A shard is unavailable.</exception>
    public static IAsyncEnumerable<VersionListItem> WalkVersionsAsync(
        this IMetadataStore store, BucketRecord bucket, VersionListQuery first, CancellationToken token) =>
        RunAsync(first, query => store.ListVersionsAsync(bucket, query, token));

    /// <inheritdoc cref="WalkVersionsAsync"/>
    public static async IAsyncEnumerable<VersionListItem> RunAsync(
        VersionListQuery first, Func<VersionListQuery, ValueTask<VersionListPage>> listAsync)
    {
        for (VersionListQuery query = first; ;)
        {
            VersionListPage page = await listAsync(query);
            if (page.Error is not (MetadataError.None or MetadataError.NoSuchBucket))
            {
                throw new IOException($"The versions cannot be listed now ({page.Error}); try again.");
            }

            foreach (VersionListItem item in page.Items)
            {
                yield return item;
            }

            if (page is not { IsTruncated: true, Items: [.., var last] })
            {
                yield break;
            }

            // The marker is a number also for a null version, which may be deleted before the next page.
            VersionRef? marker = last.Version is { } version ? new VersionRef(version.Number) : null;
            query = new VersionListQuery(query.Prefix, query.Delimiter, last.Key, marker, PageItems);
        }
    }
}
