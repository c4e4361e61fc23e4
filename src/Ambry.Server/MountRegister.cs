using System.Text;
using Ambry.Disks;
using Ambry.Protocol;

namespace Ambry.Server;

/// <summary>
/// Records, outside the disks, which disk belongs at each mount path. Otherwise an empty mount point would look like a
/// new disk. Each disk has its id in its root, which reveals a changed or missing mount. Thread safe. Layout:
/// docs/formats.md, "Disks of a node".
/// </summary>
public sealed class MountRegister
{
    /// <summary>The file in the data folder, with one id and mount path per line.</summary>
    public const string FileName = "disks";

    /// <summary>The file in a disk's root that holds its id.</summary>
    public const string MarkName = "ambry.disk";

    private const int RegisterBytesMax = 1 << 20;
    private const int MarkBytesMax = 64;

    private readonly IDisk _data;
    private readonly IIdSource _ids;
    private readonly SemaphoreSlim _writing = new(1);

    // Replaced atomically, under _writing.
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

    /// <summary>Marks the node's unused disks. A disk that fails to open is reported at its first use.</summary>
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
    /// Admits a disk at a mount path and returns its id, assigning one to a new disk. A path that was a mount point
    /// must hold the same disk's content. Being a mount point proves nothing: systemd and container engines bind an
    /// empty folder onto itself.
    /// </summary>
    /// <returns>Null if the id could not be written, as on a full disk.</returns>
    /// <exception cref="DiskException">The known disk is not there. Nothing was written.</exception>
    internal async ValueTask<Guid?> AdmitAsync(IDisk disk, string mountPath, CancellationToken token)
    {
        Guid? mark = await ReadMarkAsync(disk, token);
        bool isMounted = disk.IsMounted;
        if (_known.TryGetValue(mountPath, out Guid known) && known != mark)
        {
            string found = !isMounted ? "nothing is mounted"
                : mark is null ? $"there is no {MarkName}"
                : $"disk {mark} is mounted";
            throw new DiskException(
                DiskFault.Gone,
                $"{found} at {mountPath}, where disk {known} was; nothing is written there. Mount that disk, or mount "
                + $"a new one and run 'ambryctl disk replace {mountPath}'",
                null);
        }

        try
        {
            Guid id = mark ?? await MarkAsync(disk, token);
            if (isMounted)
            {
                await SetAsync(mountPath, id, token);
            }

            return id;
        }
        catch (DiskException refused) when (refused.Fault is DiskFault.Full or DiskFault.ReadOnly)
        {
            // The probe reports the disk's state, and stored data stays readable. The next opening retries.
            return null;
        }
    }

    internal bool Knows(string mountPath) => _known.ContainsKey(mountPath);

    /// <summary>Durably frees a path for the next disk that is admitted there.</summary>
    internal ValueTask ForgetAsync(string mountPath, CancellationToken token) => SetAsync(mountPath, null, token);

    /// <summary>Returns null if the id is missing or incomplete.</summary>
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

    private async ValueTask SetAsync(string mountPath, Guid? id, CancellationToken token)
    {
        await EnterAsync();
        try
        {
            if (_known.TryGetValue(mountPath, out Guid known) ? known == id : id is null)
            {
                return;
            }

            Dictionary<string, Guid> next = new(_known);
            next.Remove(mountPath);
            if (id is { } admitted)
            {
                next.Add(mountPath, admitted);
            }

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
