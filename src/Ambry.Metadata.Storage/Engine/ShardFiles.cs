using Ambry.Disks;
using Ambry.Log;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// The files of one shard: <c>shard.db</c> (LiteDB's pages), <c>shard.redo</c> and two markers. <c>shard.bad</c>
/// records that the data file was found damaged, so that the next opening does not trust it. <c>shard.half</c> marks an
/// unfinished import.
/// </summary>
internal sealed class ShardFiles(IDisk disk, string folder, long journalPreallocateBytes)
{
    private readonly string _data = $"{folder}/shard.db";
    private readonly string _journal = $"{folder}/shard.redo";
    private readonly string _bad = $"{folder}/shard.bad";
    private readonly string _half = $"{folder}/shard.half";

    public long FreeBytes => disk.FreeBytes;

    public string Name => $"{disk.Name}/{folder}";

    public bool IsMarkedCorrupt => disk.FileExists(_bad);

    public bool Exists => disk.FileExists(_data);

    public bool IsHalfMade => disk.FileExists(_half);

    /// <exception cref="CorruptRecordException">The files are damaged, or an import is unfinished.</exception>
    public ValueTask<PageFile> OpenAsync(CancellationToken token) =>
        IsHalfMade
            ? throw new CorruptRecordException($"The shard in {Name} is a half-made import.")
            : OpenFilesAsync(token);

    /// <inheritdoc cref="PageFile.OpenToReadAsync" path="/summary|/returns"/>
    public async ValueTask<(PageFile Pages, bool? IsWhole)> OpenToReadAsync(CancellationToken token)
    {
        var data = disk.Open(_data, create: false);
        IDiskFile? journal = null;
        try
        {
            journal = disk.FileExists(_journal) ? disk.Open(_journal, create: false) : null;
            return await PageFile.OpenToReadAsync(data, journal, token).ConfigureAwait(false);
        }
        catch
        {
            journal?.Dispose();
            data.Dispose();
            throw;
        }
    }

    /// <summary>Creates the files of a shard, which is invalid until <see cref="EndImportAsync"/>.</summary>
    public async ValueTask<PageFile> BeginImportAsync(CancellationToken token)
    {
        disk.CreateDirectory(folder);
        await MarkAsync(_half, token).ConfigureAwait(false);
        return await OpenFilesAsync(token).ConfigureAwait(false);
    }

    public async ValueTask EndImportAsync(CancellationToken token)
    {
        disk.Delete(_half);
        await disk.SyncDirectoryAsync(folder, token).ConfigureAwait(false);
    }

    /// <summary>
    /// Removes the files and the folder. The import marker goes last, so an interrupted removal is repeated.
    /// </summary>
    public async ValueTask RemoveAsync(CancellationToken token)
    {
        await RemoveFilesAsync(token).ConfigureAwait(false);
        if (disk.ListFiles(folder).Count == 0 && folder.Contains('/'))
        {
            disk.DeleteDirectory(folder);
            await disk.SyncDirectoryAsync(folder[..folder.LastIndexOf('/')], token).ConfigureAwait(false);
        }
    }

    /// <summary>Removes only the shard's files from the folder.</summary>
    public async ValueTask RemoveFilesAsync(CancellationToken token)
    {
        if (Exists || IsHalfMade || IsMarkedCorrupt || disk.FileExists(_journal))
        {
            await DropAsync(token).ConfigureAwait(false);
        }
    }

    private async ValueTask<PageFile> OpenFilesAsync(CancellationToken token)
    {
        disk.CreateDirectory(folder);
        var data = disk.Open(_data, create: true);
        IDiskFile? journal = null;
        try
        {
            journal = disk.Open(_journal, create: true);
            // Both directory entries must be durable before any data in the files is.
            await SyncFolderAsync(token).ConfigureAwait(false);
            return await PageFile.OpenAsync(data, journal, journalPreallocateBytes, token).ConfigureAwait(false);
        }
        catch
        {
            journal?.Dispose();
            data.Dispose();
            throw;
        }
    }

    public async ValueTask MarkCorruptAsync(CancellationToken token)
    {
        await MarkAsync(_bad, token).ConfigureAwait(false);
    }

    /// <summary>Removes the markers last, so that an interrupted removal is repeated.</summary>
    public async ValueTask DropAsync(CancellationToken token)
    {
        disk.Delete(_data);
        disk.Delete(_journal);
        await disk.SyncDirectoryAsync(folder, token).ConfigureAwait(false);
        disk.Delete(_bad);
        disk.Delete(_half);
        await disk.SyncDirectoryAsync(folder, token).ConfigureAwait(false);
    }

    private async ValueTask MarkAsync(string path, CancellationToken token)
    {
        using (var mark = disk.Open(path, create: true))
        {
            await mark.SyncAsync(token).ConfigureAwait(false);
        }

        await disk.SyncDirectoryAsync(folder, token).ConfigureAwait(false);
    }

    /// <summary>Syncs the folder and its ancestors up to the root.</summary>
    private async ValueTask SyncFolderAsync(CancellationToken token)
    {
        for (var path = folder; ; path = path[..path.LastIndexOf('/')])
        {
            await disk.SyncDirectoryAsync(path, token).ConfigureAwait(false);
            if (!path.Contains('/'))
            {
                break;
            }
        }

        await disk.SyncDirectoryAsync("", token).ConfigureAwait(false);
    }
}
