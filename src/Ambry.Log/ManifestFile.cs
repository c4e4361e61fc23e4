using Ambry.Disks;

namespace Ambry.Log;

/// <summary>Reads and replaces the manifest file. One writer at a time.</summary>
internal sealed class ManifestFile(IDisk disk, string folder)
{
    private readonly string _path = $"{folder}/{LogManifest.FileName}";
    private readonly string _staged = $"{folder}/{LogManifest.FileName}{DiskExtensions.TemporarySuffix}";

    /// <summary>Returns null if the log was never rewritten and so has no manifest.</summary>
    /// <exception cref="CorruptRecordException">The manifest is damaged.</exception>
    public async ValueTask<LogManifest?> ReadAsync(CancellationToken token)
    {
        byte[]? bytes;
        try
        {
            bytes = await disk.TryReadAllAsync(_path, LogManifest.MaxBytes, token);
        }
        catch (InvalidDataException large)
        {
            throw new CorruptRecordException(large.Message);
        }

        return bytes is null ? null
            : LogManifest.TryDecode(bytes, out LogManifest manifest) ? manifest
            : throw new CorruptRecordException($"{_path} is not the manifest of a log, or damaged.");
    }

    /// <summary>Stages a new manifest. The old one stays in force until <see cref="PublishAsync"/>.</summary>
    public async ValueTask StageAsync(LogManifest manifest, CancellationToken token)
    {
        using IDiskFile file = disk.Open(_staged, create: true);
        file.Truncate(0);
        await file.WriteAsync(0, [manifest.Encode()], token);
        await file.SyncAsync(token);
    }

    /// <summary>Publishes the staged manifest. After an exception, a restart may find either manifest.</summary>
    public async ValueTask PublishAsync()
    {
        disk.Rename(_staged, _path);
        await disk.SyncDirectoryAsync(folder, CancellationToken.None);
    }
}
