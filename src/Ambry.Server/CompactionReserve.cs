using Ambry.Disks;
using Ambry.Store;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// A file that holds the room of one compaction cycle while the disk is full, so that no other writer can take the last
/// bytes. Faults only cost the reserve. One caller at a time: the disk's opening, then its compaction rounds.
/// </summary>
internal sealed class CompactionReserve(HostedDisk host)
{
    public const string FileName = "compaction.reserve";

    /// <summary>For the manifest and the index files of the new segment.</summary>
    private const long OtherFilesBytes = 1 << 20;

    public ValueTask ReleaseAsync(ILogger logger) => TryAsync(Release, logger);

    /// <summary>Holds the room only while the stores refuse new segments anyway, so it costs no capacity.</summary>
    public ValueTask UpdateAsync(ILogger logger) => TryAsync(Update, logger);

    private static void Release(IDisk disk)
    {
        if (disk.FileExists(FileName))
        {
            disk.Delete(FileName);
        }
    }

    private void Update(IDisk disk)
    {
        BlobStore[] stores = [.. host.Replicas.Where(r => r.IsRunning).Select(r => r.Store).OfType<BlobStore>()];
        if (stores.Min(store => store.FreeBytesMin) is not { } fullBelow)
        {
            return;
        }

        long bytes = stores.Max(store => store.SegmentBytes) + OtherFilesBytes;
        bool isHeld = disk.FileExists(FileName);
        if (disk.FreeBytes >= fullBelow - (isHeld ? bytes : 0))
        {
            Release(disk);
        }
        else if (!isHeld && disk.FreeBytes >= 2 * bytes)
        {
            using IDiskFile file = disk.Open(FileName, create: true);
            file.Preallocate(bytes);
        }
    }

    private async ValueTask TryAsync(Action<IDisk> calls, ILogger logger)
    {
        try
        {
            if (host.Unobserved is { HungCalls: 0 } disk)
            {
                await disk.CallAsync(calls);
            }
        }
        catch (IOException fault)
        {
            Log.FileNotUpdated(logger, FileName, host.MountPath, fault);
        }
    }
}
