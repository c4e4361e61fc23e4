using System.Text;
using System.Text.Json;
using Ambry.Disks;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin.Jobs;

/// <summary>
/// Keeps each job's record in a file of the data folder. A failure is logged and stops nothing: an operator needs jobs
/// most when a disk is full. Thread safe: <c>_gate</c> orders the writes.
/// </summary>
internal sealed class JobFiles(IDisk disk, ILogger logger)
{
    /// <summary>No bucket can have this name. Users of MinIO keep a folder for each bucket beside it.</summary>
    private const string Folder = "admin_jobs";

    /// <summary>A thousand findings with the longest keys take less than half of it.</summary>
    private const int FileBytesMax = 16 << 20;

    private readonly SemaphoreSlim _gate = new(1, 1);

    /// <summary>Returns the intact records, and deletes the damaged ones.</summary>
    /// <exception cref="IOException">The process is at a limit. A skipped job could resume much later.</exception>
    public async Task<List<JobRecord>> ReadAllAsync(CancellationToken token)
    {
        var records = new List<JobRecord>();
        try
        {
            foreach (string name in disk.ListFiles(Folder).Where(IsRecordName))
            {
                if (await TryReadAsync(name, token) is { } record)
                {
                    records.Add(record);
                }
                else
                {
                    Delete(name);
                }
            }
        }
        catch (IOException fault) when (!DiskException.IsProcessLimit(fault))
        {
            Log.JobFileIgnored(logger, Folder, fault.Message);
        }

        return records;
    }

    /// <summary>Stores the job's latest record. Returns whether it is durable.</summary>
    public async Task<bool> TryWriteAsync(AdminJob job)
    {
        await _gate.WaitAsync(CancellationToken.None);
        JobRecord record = job.Record;
        try
        {
            if (!disk.FileExists(PathOf(record.Id)))
            {
                disk.CreateDirectory(Folder);
                await disk.SyncDirectoryAsync("", CancellationToken.None);
            }

            byte[] json = JsonSerializer.SerializeToUtf8Bytes(record, JobRecord.Json);
            await disk.WriteAtomicAsync(PathOf(record.Id), (byte[])[.. HeaderOf(json), .. json], default);
            return true;
        }
        catch (Exception fault) when (fault is IOException or InsufficientMemoryException)
        {
            Log.JobNotStored(logger, record.Id, fault.Message);
            if (record is { End: not null } or { Epoch: null })
            {
                // The older record would resume a job that has ended or was cancelled.
                Delete(record.Id);
            }

            return false;
        }
        finally
        {
            _gate.Release();
        }
    }

    public void Delete(string id)
    {
        try
        {
            disk.Delete(PathOf(id));
        }
        catch (Exception fault) when (fault is IOException or InsufficientMemoryException)
        {
            Log.JobNotStored(logger, id, fault.Message);
        }
    }

    private static bool IsRecordName(string name) =>
        Guid.TryParseExact(name.Replace(DiskExtensions.TemporarySuffix, ""), "N", out _);

    private static string PathOf(string id) => $"{Folder}/{id}";

    private static byte[] HeaderOf(ReadOnlySpan<byte> json) =>
        Encoding.ASCII.GetBytes($"ambry job 1 {Crc32C.Compute(json):x8}\n");

    private async Task<JobRecord?> TryReadAsync(string name, CancellationToken token)
    {
        if (name.EndsWith(DiskExtensions.TemporarySuffix, StringComparison.Ordinal))
        {
            return null;
        }

        try
        {
            byte[] bytes = await disk.TryReadAllAsync(PathOf(name), FileBytesMax, token) ?? [];
            ReadOnlySpan<byte> json = bytes.AsSpan(Array.IndexOf(bytes, (byte)'\n') + 1);
            return bytes.AsSpan().StartsWith(HeaderOf(json))
                && JsonSerializer.Deserialize<JobRecord>(json, JobRecord.Json) is { } record && record.Id == name
                ? record
                : throw new InvalidDataException("it is damaged, or of another version");
        }
        catch (Exception fault) when (fault is IOException or InvalidDataException or JsonException
            && !DiskException.IsProcessLimit(fault))
        {
            Log.JobFileIgnored(logger, PathOf(name), fault.Message);
            return null;
        }
    }
}
