using System.Runtime.CompilerServices;
using Ambry.Import.Copying;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Objects;

namespace Ambry.Import.Fallback;

/// <summary>
/// One page of a listing that merges a bucket with its source. An entry of the source counts unless a write here hides
/// it, or its key is marked as changed. The source must list keys in byte order. Used once.
/// </summary>
internal sealed class FallbackListing(IObjectStore store, KeyCopier copier, CancellationToken token)
{
    /// <summary>The keys that are looked up at once.</summary>
    private const int BatchKeys = 32;

    private BucketPair Pair => copier.Pair;

    public async Task<ListPage> ListObjectsAsync(ListQuery query)
    {
        using IDisposable? reading = Pair.Source.Own?.Readers.Enter(key: null);
        var there = new SourceQuery(
            new(query.Prefix), new(query.Delimiter), new(query.After), IsCurrentOnly: true, query.MaxItems + 2);
        var pairs = KeyGroups.JoinAsync(ListThereAsync(there), ListCurrentAsync(query, token));
        List<ListItem> items = await TakeAsync(pairs, ResolveCurrentAsync, query.MaxItems + 1);
        return new ListPage(MetadataError.None, [.. items.Take(query.MaxItems)], items.Count > query.MaxItems);
    }

    public async Task<VersionListPage> ListVersionsAsync(VersionListQuery query)
    {
        using IDisposable? reading = Pair.Source.Own?.Readers.Enter(key: null);
        List<VersionListItem> items = [];
        if (query is { VersionIdMarker: { } id, KeyMarker.IsEmpty: false } && IsListed(query))
        {
            // If the marker's version is gone, the key is listed again, so that no version is missed.
            var key = new ObjectKey(query.KeyMarker);
            var all = await MergeAsync(
                key, await Pair.Source.ListKeyAsync(Pair.There, key, token), await copier.ListHereAsync(key, token));
            int at = all.FindIndex(item =>
                VersionIds.Format(item.Version!) == id || VersionIds.FormatMarker(item.Version!) == id);
            items.AddRange(all.Skip(at + 1));
        }

        var here = query with { VersionMarker = null, VersionIdMarker = null, MaxItems = Math.Max(query.MaxItems, 1) };
        var there = new SourceQuery(
            new(query.Prefix), new(query.Delimiter), new(query.KeyMarker), FirstPage: query.MaxItems + 2);
        var pairs = KeyGroups.JoinAsync(ListThereAsync(there), store.ListByKeyAsync(Pair.Here, here, token));
        items.AddRange(await TakeAsync(pairs, ResolveVersionsAsync, query.MaxItems + 1 - items.Count));
        return new VersionListPage(MetadataError.None, [.. items.Take(query.MaxItems)], items.Count > query.MaxItems);
    }

    private static bool IsListed(VersionListQuery query) => query.KeyMarker.Span.StartsWith(query.Prefix.Span)
        && (query.Delimiter.IsEmpty || query.KeyMarker.Span[query.Prefix.Length..].IndexOf(query.Delimiter.Span) < 0);

    /// <summary>Resolves keys until there are enough items. It may return more.</summary>
    private static async Task<List<T>> TakeAsync<T>(
        IAsyncEnumerable<(KeyGroup<SourceVersion>?, KeyGroup<ObjectVersion>?)> pairs,
        Func<KeyGroup<SourceVersion>?, KeyGroup<ObjectVersion>?, Task<List<T>>> resolve,
        int wanted)
    {
        List<T> items = [];
        await using var keys = pairs.GetAsyncEnumerator();
        for (bool hasMore = true; hasMore && items.Count < wanted;)
        {
            List<(KeyGroup<SourceVersion>? There, KeyGroup<ObjectVersion>? Here)> batch = [];
            while (batch.Count < Math.Min(BatchKeys, wanted - items.Count) && (hasMore = await keys.MoveNextAsync()))
            {
                batch.Add(keys.Current);
            }

            var resolved = await Task.WhenAll(batch.Select(pair => resolve(pair.There, pair.Here)));
            items.AddRange(resolved.SelectMany(some => some));
        }

        return items;
    }

    private IAsyncEnumerable<KeyGroup<SourceVersion>> ListThereAsync(SourceQuery query) =>
        Pair.Source.ListAsync(Pair.There, query, token).ByKeyAsync();

    private async IAsyncEnumerable<KeyGroup<ObjectVersion>> ListCurrentAsync(
        ListQuery query, [EnumeratorCancellation] CancellationToken stop)
    {
        query = query with { MaxItems = Math.Max(query.MaxItems, BatchKeys) };
        for (bool hasMore = true; hasMore;)
        {
            ListPage page = (await store.ListObjectsAsync(Pair.Here.Ref, query, stop)).Require();
            foreach (ListItem item in page.Items)
            {
                yield return new KeyGroup<ObjectVersion>(new(item.Key), item.Version is { } version ? [version] : []);
            }

            hasMore = page is { IsTruncated: true, Items.Count: > 0 };
            if (hasMore)
            {
                query = query with { After = page.Items[^1].Key };
            }
        }
    }

    private async Task<List<ListItem>> ResolveCurrentAsync(
        KeyGroup<SourceVersion>? there, KeyGroup<ObjectVersion>? here)
    {
        if (here is not null && (there is not { Versions: [var listed] } || here.Versions is not [var stored]
            || !stored.IsImported || listed.Matches(stored)
            || (stored.SourceId is not null && stored.LastModified > listed.LastModified)))
        {
            return [new ListItem(here.Key.Bytes, here.Versions.FirstOrDefault())];
        }

        ObjectKey key = there!.Key;
        if (there.Versions is not [var version, ..])
        {
            var inside = new SourceQuery(key, IsCurrentOnly: true, FirstPage: BatchKeys / 4);
            return await HasAnyAsync(inside, ResolveCurrentAsync) ? [new ListItem(key.Bytes, version: null)] : [];
        }

        ObjectVersion? current = await copier.FindCurrentAsync(key, token);
        if (current?.IsWrittenHere() != true && !await IsKeptAsync(version, current))
        {
            current = await copier.FindMarkAsync(key, token) == KeyMark.None
                && (current?.IsExpiryOfImported() == true || !await copier.Receipts.HadArrivedAsync(version, token))
                ? version.ToListed(Pair.Here.Owner)
                : await copier.FindCurrentAsync(key, token);
        }

        return current is { IsDeleteMarker: false } ? [new ListItem(key.Bytes, current)] : [];
    }

    private async Task<List<VersionListItem>> ResolveVersionsAsync(
        KeyGroup<SourceVersion>? there, KeyGroup<ObjectVersion>? here)
    {
        ObjectKey key = there?.Key ?? here!.Key;
        if (there?.Versions.Count > 0 || here?.Versions.Count > 0)
        {
            return await MergeAsync(key, there?.Versions ?? [], here?.Versions ?? []);
        }

        return here is not null || await HasAnyAsync(
            new SourceQuery(key, FirstPage: BatchKeys / 4), ResolveVersionsAsync)
            ? [new VersionListItem(key.Bytes, null, IsLatest: false)]
            : [];
    }

    /// <summary>Whether a restored version has the place of the source's null version.</summary>
    private async ValueTask<bool> IsKeptAsync(SourceVersion version, ObjectVersion? local) =>
        Pair.FollowsRestore && version.Id is null && local is { IsImported: true, IsNull: true }
        && await copier.Receipts.IsForeignAsync(version.Key, local, token);

    /// <summary>Whether any key of the source is left under a common prefix that only the source lists.</summary>
    private Task<bool> HasAnyAsync<T>(
        SourceQuery inside, Func<KeyGroup<SourceVersion>?, KeyGroup<ObjectVersion>?, Task<List<T>>> resolve) =>
        ListThereAsync(inside).AnyAsync(async (group, _) => (await resolve(group, null)).Count > 0, token).AsTask();

    /// <summary>The versions of one key, newest first: those written here, and then the source's.</summary>
    private async Task<List<VersionListItem>> MergeAsync(
        ObjectKey key, IReadOnlyList<SourceVersion> there, IReadOnlyList<ObjectVersion> here)
    {
        var state = new KeyState(there, here);
        if (there.FirstOrDefault(one => one.Id is null) is { } plain && await IsKeptAsync(plain, state.Find(plain)))
        {
            state = new KeyState([.. there.Where(one => one.Id is not null)], here);
        }

        if (Pair.FollowsRestore && state.Source.All(state.HasArrived))
        {
            // A restored version may be newer than all of the source's.
            state = new KeyState([], here);
        }
        else if (!state.Source.All(state.HasArrived) && await copier.FindMarkAsync(key, token) != KeyMark.None)
        {
            state = new KeyState([], await copier.ListHereAsync(key, token));
        }

        IEnumerable<ObjectVersion> fromSource = state.Source.Where(version => !state.IsOverwritten(version))
            .Select(version => state.HasArrived(version) ? state.Find(version)! : version.ToListed(Pair.Here.Owner));
        ObjectVersion[] all = [.. state.Local.Where(one => !one.IsImported).Union(fromSource.Concat(state.Extra))];
        return [.. all.Select((version, at) => new VersionListItem(key.Bytes, version, IsLatest: at == 0))];
    }
}
