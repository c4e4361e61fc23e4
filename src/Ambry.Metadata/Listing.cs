namespace Ambry.Metadata;

/// <summary>Requests one page of a listing in byte order of the keys.</summary>
/// <param name="Delimiter">Any bytes; empty for none. Keys that share the bytes up to and including the first delimiter
/// after the prefix become one common prefix.</param>
/// <param name="After">Lists only keys after this one. If it is a common prefix of this query, all keys under it are
/// skipped too, so the last item of a page is always the next page's marker.</param>
/// <param name="MaxItems">Keys and common prefixes together, 0 to 1,000.</param>
public sealed record ListQuery(
    ReadOnlyMemory<byte> Prefix, ReadOnlyMemory<byte> Delimiter, ReadOnlyMemory<byte> After, int MaxItems);

/// <param name="IsTruncated">More items follow the last one.</param>
public sealed record ListPage(MetadataError Error, IReadOnlyList<ListItem> Items, bool IsTruncated);

/// <summary>Requests one page of all versions, by key and then newest first.</summary>
/// <param name="KeyMarker">Only versions of keys after this one, or of this one after
/// <paramref name="VersionMarker"/>.</param>
/// <param name="VersionMarker">The last version of the previous page; it may have been deleted.</param>
public sealed record VersionListQuery(
    ReadOnlyMemory<byte> Prefix,
    ReadOnlyMemory<byte> Delimiter,
    ReadOnlyMemory<byte> KeyMarker,
    VersionRef? VersionMarker,
    int MaxItems)
{
    /// <summary>The marker as the client wrote it, which may be a source's id. The shards ignore it.</summary>
    public string? VersionIdMarker { get; init; }
}

/// <summary>A version, a delete marker or a common prefix.</summary>
/// <param name="IsLatest">Whether this is the key's current version.</param>
public readonly record struct VersionListItem(ReadOnlyMemory<byte> Key, ObjectVersion? Version, bool IsLatest);

public sealed record VersionListPage(MetadataError Error, IReadOnlyList<VersionListItem> Items, bool IsTruncated);

/// <summary>Requests one page of the uploads in progress, by key and then by upload id.</summary>
/// <param name="KeyMarker">Only uploads of keys after this one, or of this one after
/// <paramref name="UploadIdMarker"/>.</param>
public sealed record UploadListQuery(
    ReadOnlyMemory<byte> Prefix,
    ReadOnlyMemory<byte> Delimiter,
    ReadOnlyMemory<byte> KeyMarker,
    Guid? UploadIdMarker,
    int MaxItems);

/// <summary>An upload or a common prefix.</summary>
public readonly record struct UploadListItem(ReadOnlyMemory<byte> Key, UploadRecord? Upload);

public sealed record UploadListPage(MetadataError Error, IReadOnlyList<UploadListItem> Items, bool IsTruncated);

/// <param name="Upload">Null only with an error.</param>
public sealed record PartListPage(
    MetadataError Error, UploadRecord? Upload, IReadOnlyList<PartRecord> Parts, bool IsTruncated);
