using Ambry.Disks;
using Ambry.Log;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// The files of one shard: <c>shard.db</c> (LiteDB's pages), <c>shard.journal</c>, <c>shard.bad</c>, a mark that
/// the first was found damaged while open, so that the next opening does not believe it again, and <c>shard.half</c>, a
/// mark that an import is making the first and has not come to its end.
/// </summary>
internal sealed class ShardFiles(IDisk disk, string folder, long journalPreallocateBytes)
{
    private readonly string _data = $"{folder}/shard.db";
    private readonly string _journal = $"{folder}/shard.redo";
    private readonly string _bad = $"{folder}/shard.bad";
    private readonly string _half = $"{folder}/shard.half";

    public string Name => $"{disk.Name}/{folder}";

    public bool IsMarkedCorrupt => disk.FileExists(_bad);

    public bool Exists => disk.FileExists(_data);

    public bool IsHalfMade => disk.FileExists(_half);

    /// <exception cref="CorruptRecordException">Damaged, or an import never came to its end.</exception>
    public ValueTask<PageFile> OpenAsync(CancellationToken token) =>
        IsHalfMade
            ? throw new CorruptRecordException($"The shard in {Name} is a half-made import.")
            : OpenFilesAsync(token);

    /// <summary>Makes the files of a shard that does not count before <see cref="EndImportAsync"/>.</summary>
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

    /// <summary>Files and folder. The mark of an import goes last: a stop half-way drops the rest again.</summary>
    public async ValueTask RemoveAsync(CancellationToken token)
    {
        await RemoveFilesAsync(token).ConfigureAwait(false);
        if (disk.ListFiles(folder).Count == 0 && folder.Contains('/'))
        {
            disk.DeleteDirectory(folder);
            await disk.SyncDirectoryAsync(folder[..folder.LastIndexOf('/')], token).ConfigureAwait(false);
        }
    }

    /// <summary>The shard's files, and nothing else that is in the folder.</summary>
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
            // Both names must outlive a power cut before anything in the files may count as durable.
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

    /// <summary>The marks go last: a stop half-way drops the rest again.</summary>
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

    /// <summary>The folder, and the folders that name it up to the root.</summary>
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
