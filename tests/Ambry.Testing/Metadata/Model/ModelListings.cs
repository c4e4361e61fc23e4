using Ambry.Metadata;

namespace Ambry.Testing.Metadata.Model;

/// <summary>The listings of <see cref="ModelMetadataStore"/>.</summary>
internal sealed class ModelListings(ModelState state)
{
    public ValueTask<ListPage> ListObjectsAsync(BucketRecord bucket, ListQuery query, CancellationToken token)
    {
        lock (state.Gate)
        {
            if (!state.IsThere(bucket))
            {
                return ValueTask.FromResult(new ListPage(MetadataError.NoSuchBucket, [], IsTruncated: false));
            }

            var rows = NamesOf(bucket)
                .Select(key => (Key: key, Version: state.VersionsOf(bucket, key)[0]))
                .Where(row => row.Version.Kind == VersionKind.Object)
                .Where(row => row.Key.Span.SequenceCompareTo(query.After.Span) > 0)
                .Select(row => (row.Key, Value: row.Version));
            var (items, isTruncated) = Page(rows, query.Prefix, query.Delimiter, query.After, query.MaxItems);
            return ValueTask.FromResult(new ListPage(
                MetadataError.None, [.. items.Select(item => new ListItem(item.Name, item.Value))], isTruncated));
        }
    }

    public ValueTask<VersionListPage> ListVersionsAsync(
        BucketRecord bucket, VersionListQuery query, CancellationToken token)
    {
        lock (state.Gate)
        {
            if (!state.IsThere(bucket))
            {
                return ValueTask.FromResult(new VersionListPage(MetadataError.NoSuchBucket, [], IsTruncated: false));
            }

            var rows = NamesOf(bucket).SelectMany(key => Behind(key).Select(version => (key, Value: version)));
            var (items, isTruncated) = Page(
                rows, query.Prefix, query.Delimiter, query.KeyMarker, query.MaxItems);
            var shown = items.Select(item => new VersionListItem(
                item.Name,
                item.Value,
                item.Value is not null && state.VersionsOf(bucket, new ObjectKey(item.Name))[0] == item.Value));
            return ValueTask.FromResult(new VersionListPage(MetadataError.None, [.. shown], isTruncated));
        }

        IEnumerable<ObjectVersion> Behind(ObjectKey key)
        {
            var versions = state.VersionsOf(bucket, key);
            int order = key.Span.SequenceCompareTo(query.KeyMarker.Span);
            if (order != 0)
            {
                return order > 0 ? versions : [];
            }

            if (query.VersionMarker is not { } marker)
            {
                return [];
            }

            ulong? number = marker.Number ?? versions.Find(marker.Matches)?.Number;
            return versions.Where(version => number is null || version.Number < number);
        }
    }

    public ValueTask<UploadListPage> ListUploadsAsync(
        BucketRecord bucket, UploadListQuery query, CancellationToken token)
    {
        lock (state.Gate)
        {
            if (!state.IsThere(bucket))
            {
                return ValueTask.FromResult(new UploadListPage(MetadataError.NoSuchBucket, [], IsTruncated: false));
            }

            var rows = state.Uploads.Where(upload => upload.Key.Bucket == bucket.Id)
                .Select(upload => upload.Value.Record)
                .OrderBy(upload => upload.Key)
                .ThenBy(upload => upload.Id.ToString("N"), StringComparer.Ordinal)
                .Where(IsBehind)
                .Select(upload => (upload.Key, Value: upload));
            var (items, isTruncated) = Page(
                rows, query.Prefix, query.Delimiter, query.KeyMarker, query.MaxItems);
            return ValueTask.FromResult(new UploadListPage(
                MetadataError.None, [.. items.Select(item => new UploadListItem(item.Name, item.Value))], isTruncated));
        }

        bool IsBehind(UploadRecord upload)
        {
            int order = upload.Key.Span.SequenceCompareTo(query.KeyMarker.Span);
            return order > 0
                || (order == 0
                    && query.UploadIdMarker is { } id
                    && string.CompareOrdinal(upload.Id.ToString("N"), id.ToString("N")) > 0);
        }
    }

    /// <summary>Groups rows in order; a common prefix is left out unless it sorts after the marker.</summary>
    private static (List<(ReadOnlyMemory<byte> Name, T? Value)> Items, bool IsTruncated) Page<T>(
        IEnumerable<(ObjectKey Key, T Value)> rows,
        ReadOnlyMemory<byte> prefix,
        ReadOnlyMemory<byte> delimiter,
        ReadOnlyMemory<byte> marker,
        int max)
        where T : class
    {
        var items = new List<(ReadOnlyMemory<byte> Name, T? Value)>();
        foreach (var (key, value) in rows.Where(row => row.Key.Span.StartsWith(prefix.Span)))
        {
            int common = CommonLength(key.Bytes);
            if (common > 0 && key.Span[..common].SequenceCompareTo(marker.Span) <= 0)
            {
                continue;
            }

            var item = (Name: common > 0 ? key.Bytes[..common] : key.Bytes, Value: common > 0 ? null : value);
            bool isSameGroup = common > 0
                && items.Count > 0
                && items[^1].Value is null
                && items[^1].Name.Span.SequenceEqual(item.Name.Span);
            if (!isSameGroup)
            {
                items.Add(item);
            }
        }

        return max <= 0 ? ([], false) : ([.. items.Take(max)], items.Count > max);

        int CommonLength(ReadOnlyMemory<byte> name)
        {
            if (delimiter.IsEmpty || !name.Span.StartsWith(prefix.Span))
            {
                return 0;
            }

            int at = name.Span[prefix.Length..].IndexOf(delimiter.Span);
            return at < 0 ? 0 : prefix.Length + at + delimiter.Length;
        }
    }

    private List<ObjectKey> NamesOf(BucketRecord bucket) =>
        [.. state.Versions.Keys.Where(name => name.Bucket == bucket.Id).Select(name => name.Key).Order()];
}
