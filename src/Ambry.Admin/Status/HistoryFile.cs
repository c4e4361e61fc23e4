using Ambry.Disks;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin.Status;

/// <summary>
/// Keeps the history in the data folder. It reads the file at the first use, and writes in place without a sync: every
/// slot has a checksum. A failure is logged and leaves the history in memory. Thread safe, with one writer at a time.
/// </summary>
internal sealed class HistoryFile(IDisk disk, ILogger logger) : IAsyncDisposable
{
    /// <summary>No bucket can have this name. Users of MinIO keep a folder for each bucket beside it.</summary>
    public const string Name = "admin_history";

    /// <summary>The last free space of a disk is left to deletes and compaction.</summary>
    private const long FreeBytesMin = 64 << 20;

    private readonly Lock _gate = new();
    private volatile Task<HistoryRings>? _rings;
    private bool _isWritten;
    private bool _hasFailed;

    /// <summary>Whether the last write failed. Only the writer reads it.</summary>
    public bool HasFailed => _hasFailed;

    public Task<HistoryRings> OpenAsync(CancellationToken token)
    {
        lock (_gate)
        {
            _rings = _rings is null or { IsFaulted: true } ? ReadAsync() : _rings;
            return _rings.WaitAsync(token);
        }
    }

    public async Task WriteAsync()
    {
        HistoryRings rings = await OpenAsync(CancellationToken.None);
        try
        {
            if (disk.FreeBytes < FreeBytesMin)
            {
                return;
            }

            using IDiskFile file = disk.Open(Name, create: true);
            long length = file.LengthBytes;
            if (length > HistoryRings.SizeBytes)
            {
                file.Truncate(HistoryRings.SizeBytes);
            }

            foreach ((int offset, byte[] bytes) in rings.TakeChanges(!_isWritten || length != HistoryRings.SizeBytes))
            {
                await file.WriteAsync(offset, [bytes], CancellationToken.None);
            }

            (_isWritten, _hasFailed) = (true, false);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            WorkerStatus.Fail(fault.Message);
            if (!_hasFailed)
            {
                Log.HistoryUnavailable(logger, "written", fault.Message);
            }

            (_isWritten, _hasFailed) = (false, true);
        }
    }

    public async ValueTask DisposeAsync() =>
        await (_rings is { IsFaulted: false } ? WriteAsync() : Task.CompletedTask);

    private async Task<HistoryRings> ReadAsync()
    {
        try
        {
            return new HistoryRings(await disk.TryReadAllAsync(Name, HistoryRings.SizeBytes, CancellationToken.None));
        }
        catch (Exception fault) when (fault is IOException or InvalidDataException or UnauthorizedAccessException
            && !DiskException.IsProcessLimit(fault))
        {
            Log.HistoryUnavailable(logger, "read", fault.Message);
            return new HistoryRings(null);
        }
    }
}
