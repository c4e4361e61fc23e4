using System.Text;
using Ambry.Disks;
using Ambry.Protocol;

namespace Ambry.Server;

/// <summary>
/// Remembers, outside of the disks, which disk belongs at a mount path: an empty mount point is else like a disk that
/// was just added. A disk has its id in its own root, where another file system, or none, shows. Thread safe. Layout:
/// docs/formats.md, "Disks of a node".
/// </summary>
public sealed class MountRegister
{
    /// <summary>In the data folder: an id and a mount path a line.</summary>
    public const string FileName = "disks";

    /// <summary>In a disk's root: its id.</summary>
    public const string MarkName = "ambry.disk";

    private const int RegisterBytesMax = 1 << 20;
    private const int MarkBytesMax = 64;

    private readonly IDisk _data;
    private readonly IIdSource _ids;
    private readonly SemaphoreSlim _writing = new(1);

    // Replaced as a whole, by whoever holds _writing.
    private volatile IReadOnlyDictionary<string, Guid> _known;

    private MountRegister(IDisk data, IIdSource ids, IReadOnlyDictionary<string, Guid> known)
    {
        (_data, _ids, _known) = (data, ids, known);
    }

    /// <exception cref="IOException">The data folder cannot be read.</exception>
    public static async ValueTask<MountRegister> OpenAsync(IDisk data, IIdSource ids, CancellationToken token)
    {
        byte[] bytes = await data.TryReadAllAsync(FileName, RegisterBytesMax, token) ?? [];
        var known = new Dictionary<string, Guid>();
        foreach (string line in Encoding.UTF8.GetString(bytes).Split('\n'))
        {
            int space = line.IndexOf(' ', StringComparison.Ordinal);
            if (space > 0 && Guid.TryParse(line[..space], out Guid id))
            {
                known[line[(space + 1)..]] = id;
            }
        }

        return new MountRegister(data, ids, known);
    }

    /// <summary>
    /// Marks disks that the node has and uses for nothing yet. What cannot be opened is for its first use to tell.
    /// </summary>
    public async ValueTask NoteAsync(
        IEnumerable<string> mountPaths, Func<string, IDisk> openDisk, CancellationToken token)
    {
        foreach (string path in mountPaths.Where(path => !_known.ContainsKey(path)))
        {
            IDisk? disk = null;
            try
            {
                disk = openDisk(path);
                if (disk.IsMounted)
                {
                    await AdmitAsync(disk, path, token);
                }
            }
            catch (IOException)
            {
                continue;
            }
            finally
            {
                (disk as IDisposable)?.Dispose();
            }
        }
    }

    /// <summary>
    /// Whether a disk may be used at a mount path; answers its id, which a new one is given. Where a file system was
    /// mounted before, and now none is, only the same disk's content will do.
    /// </summary>
    /// <returns>Null when the disk took no mark, as a full one may.</returns>
    /// <exception cref="DiskException">Nothing is mounted there. Nothing was written.</exception>
    internal async ValueTask<Guid?> AdmitAsync(IDisk disk, string mountPath, CancellationToken token)
    {
        Guid? mark = await ReadMarkAsync(disk, token);
        bool isMounted = disk.IsMounted;
        if (!isMounted && _known.TryGetValue(mountPath, out Guid known) && known != mark)
        {
            throw new DiskException(
                DiskFault.Gone,
                $"nothing is mounted at {mountPath}, where disk {known} was; nothing is written there",
                null);
        }

        try
        {
            Guid id = mark ?? await MarkAsync(disk, token);
            if (isMounted)
            {
                await RememberAsync(mountPath, id, token);
            }

            return id;
        }
        catch (DiskException refused) when (refused.Fault is DiskFault.Full or DiskFault.ReadOnly)
        {
            // Its state is the probe's to tell, and what is stored can be read. The next opening tries again.
            return null;
        }
    }

    /// <summary>Null when there is none, or not a whole one.</summary>
    internal static async ValueTask<Guid?> ReadMarkAsync(IDisk disk, CancellationToken token)
    {
        byte[]? bytes = await disk.TryReadAllAsync(MarkName, MarkBytesMax, token);
        return bytes is not null && Guid.TryParse(Encoding.UTF8.GetString(bytes).Trim(), out Guid id) ? id : null;
    }

    // Waits without the token: a cancelled wait would complete off the simulator's thread.
    private Task EnterAsync() => _writing.WaitAsync();

    private async ValueTask<Guid> MarkAsync(IDisk disk, CancellationToken token)
    {
        Guid id = _ids.NextId();
        await disk.WriteAtomicAsync(MarkName, Encoding.UTF8.GetBytes($"{id}\n"), token);
        return id;
    }

    private async ValueTask RememberAsync(string mountPath, Guid id, CancellationToken token)
    {
        await EnterAsync();
        try
        {
            if (_known.TryGetValue(mountPath, out Guid known) && known == id)
            {
                return;
            }

            Dictionary<string, Guid> next = new(_known) { [mountPath] = id };
            string text = string.Concat(
                next.OrderBy(disk => disk.Key, StringComparer.Ordinal).Select(disk => $"{disk.Value} {disk.Key}\n"));
            await _data.WriteAtomicAsync(FileName, Encoding.UTF8.GetBytes(text), token);
            _known = next;
        }
        finally
        {
            _writing.Release();
        }
    }
}
