using Ambry.Disks;

namespace Ambry.Store.Index;

/// <summary>
/// Writes, lists and deletes a store's index files. Different files may be used concurrently, each by one task at a
/// time.
/// </summary>
internal sealed class IndexFolder(IDisk disk, string folder)
{
    /// <summary>
    /// Writes a segment's file, or replaces the one of the same name. When it returns, the file is durable under its
    /// name. The caller has synced the log up to the newest entry.
    /// </summary>
    public async ValueTask WriteAsync(
        IndexRange range, ReadOnlyMemory<IndexEntry> entries, CancellationToken token)
    {
        using IndexFileImage image = IndexFileImage.Build(range, entries.Span);
        await WriteAsync(image, token);
    }

    /// <summary>Writes the file of a segment that gets no more entries, and opens it.</summary>
    public async ValueTask<IndexFile> WriteAndOpenAsync(
        IndexRange range, ReadOnlyMemory<IndexEntry> entries, CancellationToken token)
    {
        using IndexFileImage image = IndexFileImage.Build(range, entries.Span);
        await WriteAsync(image, token);
        return IndexFile.Of(disk.Open(PathOf(NameOf(image)), create: false), image);
    }

    /// <summary>Lists the index files, oldest first, and deletes the leftovers of unfinished writes.</summary>
    public IReadOnlyList<IndexFileName> List()
    {
        var files = new List<IndexFileName>();
        foreach (string name in disk.ListFiles(folder))
        {
            if (name.EndsWith(IndexFileName.TemporarySuffix, StringComparison.Ordinal)
                && disk.FileExistsIfKnown($"{folder}/{name}") == true)
            {
                disk.Delete($"{folder}/{name}");
            }
            else if (IndexFileName.TryParse(name, out IndexFileName parsed))
            {
                files.Add(parsed);
            }
        }

        files.Sort();
        return files;
    }

    public ValueTask<IndexFile?> TryOpenAsync(IndexFileName name, CancellationToken token) =>
        IndexFile.TryOpenAsync(disk, PathOf(name), token);

    public IndexFile OpenLater(in IndexOutline outline) => new(new DeferredFile(disk, PathOf(outline.Name)), outline);

    /// <summary>Deletes a file; durable after <see cref="SyncDropsAsync"/>.</summary>
    public void Drop(IndexFileName name) => disk.Delete(PathOf(name));

    public ValueTask SyncDropsAsync(CancellationToken token) => disk.SyncDirectoryAsync(folder, token);

    private async ValueTask WriteAsync(IndexFileImage image, CancellationToken token)
    {
        string path = PathOf(NameOf(image));
        string temporary = path + IndexFileName.TemporarySuffix;
        disk.Delete(temporary);
        using (IDiskFile file = disk.Open(temporary, create: true))
        {
            await file.WriteAsync(0, [image.Bytes], token);

            // Syncs before the rename, so that the final name never refers to a torn file.
            await file.SyncAsync(token);
        }

        disk.Rename(temporary, path);
        await disk.SyncDirectoryAsync(folder, token);
    }

    private static IndexFileName NameOf(IndexFileImage image) =>
        new(image.Header.Range.FirstLsn, image.Header.Range.LogSegment);

    private string PathOf(IndexFileName name) => $"{folder}/{name}";
}
