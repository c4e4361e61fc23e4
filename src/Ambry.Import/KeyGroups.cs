using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Import;

/// <summary>The versions of one key, newest first. A common prefix has none.</summary>
internal sealed record KeyGroup<T>(ObjectKey Key, List<T> Versions);

/// <summary>Turns listings into one item for each key, and walks two of them side by side. Stateless.</summary>
internal static class KeyGroups
{
    /// <summary>
    /// A key's versions are ordered in memory. A group with more is cut off after one further version.
    /// </summary>
    public const int VersionsMax = 100_000;

    public static IAsyncEnumerable<KeyGroup<SourceVersion>> ByKeyAsync(this IAsyncEnumerable<SourceVersion> listing) =>
        GroupAsync(listing, entry => (entry.Key, entry.IsPrefix ? null : entry), LimitOf);

    /// <summary>A backup has only what a store like this one has held.</summary>
    public static int LimitOf(SourceVersion version) => version.Saved is null ? VersionsMax : int.MaxValue;

    /// <summary>Lists the versions here, from the query's markers to the end.</summary>
    /// <exception cref="IOException">The store is unavailable.</exception>
    public static IAsyncEnumerable<KeyGroup<ObjectVersion>> ListByKeyAsync(
        this IObjectStore store, BucketRecord bucket, VersionListQuery query, CancellationToken token) =>
        GroupAsync(
            ListAsync(store, bucket, query, token), item => (new ObjectKey(item.Key), item.Version), _ => int.MaxValue);

    /// <summary>All versions of one key here, without their parts.</summary>
    public static async Task<List<ObjectVersion>> ListKeyAsync(
        this IObjectStore store, BucketRecord bucket, ObjectKey key, CancellationToken token) =>
        await ListAsync(store, bucket, new(key.Bytes, default, key.Bytes, VersionOrder.AboveAll, 8), token)
            .TakeWhile(item => item.Key.Span.SequenceEqual(key.Span)).Select(item => item.Version!).ToListAsync(token);

    /// <summary>
    /// Pairs the items with equal keys. If a side is out of order, a key may come twice, with one side.
    /// </summary>
    public static async IAsyncEnumerable<(KeyGroup<TLeft>? Left, KeyGroup<TRight>? Right)> JoinAsync<TLeft, TRight>(
        IAsyncEnumerable<KeyGroup<TLeft>> left, IAsyncEnumerable<KeyGroup<TRight>> right)
    {
        await using var lefts = left.GetAsyncEnumerator();
        await using var rights = right.GetAsyncEnumerator();
        bool hasLeft = await lefts.MoveNextAsync();
        bool hasRight = await rights.MoveNextAsync();
        while (hasLeft || hasRight)
        {
            int order = !hasLeft ? 1 : !hasRight ? -1 : lefts.Current.Key.CompareTo(rights.Current.Key);
            yield return (order <= 0 ? lefts.Current : null, order >= 0 ? rights.Current : null);
            if (order <= 0)
            {
                hasLeft = await lefts.MoveNextAsync();
            }

            if (order >= 0)
            {
                hasRight = await rights.MoveNextAsync();
            }
        }
    }

    private static IAsyncEnumerable<VersionListItem> ListAsync(
        IObjectStore store, BucketRecord bucket, VersionListQuery first, CancellationToken token) =>
        VersionWalk.RunAsync(first, async query => (await store.ListVersionsAsync(bucket.Ref, query, token)).Require());

    private static async IAsyncEnumerable<KeyGroup<T>> GroupAsync<TEntry, T>(
        IAsyncEnumerable<TEntry> listing, Func<TEntry, (ObjectKey Key, T? Version)> split, Func<T, int> limitOf)
        where T : class
    {
        KeyGroup<T>? group = null;
        await foreach (TEntry entry in listing)
        {
            (ObjectKey key, T? version) = split(entry);
            if (group is not null && group.Key != key)
            {
                yield return group;
                group = null;
            }

            group ??= new KeyGroup<T>(key, []);
            if (version is not null && group.Versions.Count <= limitOf(version))
            {
                group.Versions.Add(version);
            }
        }

        if (group is not null)
        {
            yield return group;
        }
    }
}
