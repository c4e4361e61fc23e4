namespace Ambry.Disks;

/// <summary>
/// Limits the number of open files: closes those not recently used, which reopen on demand. Files in use or with
/// unsynced writes stay open regardless. Thread safe: one lock, <c>_gate</c>, taken before the lock of any open file.
/// </summary>
internal sealed class FileHandles(int max)
{
    /// <summary>
    /// More open files gain no speed: reopening takes about 10 microseconds, and each open file costs the kernel about
    /// a kilobyte.
    /// </summary>
    private const int Most = 16 * 1024;

    private const int OfRuntime = 256;

    private readonly Lock _gate = new();

    // Approximate LRU order, oldest first.
    private readonly LinkedList<FileHandle> _open = [];

    /// <summary>
    /// The process-wide instance. It gets a third of the descriptors left after about 200 for the runtime. Connections
    /// need one each, and files being written stay open regardless of the limit.
    /// </summary>
    public static FileHandles OfProcess { get; } = new(
        (int)Math.Clamp((FileDisk.OpenFilesLimit - OfRuntime) / 3, 16, Most));

    public FileAccess Access { get; init; } = FileAccess.ReadWrite;

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _open.Count;
            }
        }
    }

    public void OnOpened(FileHandle file)
    {
        lock (_gate)
        {
            _open.AddLast(file.Node);
            CloseLocked(_open.Count - max);
        }
    }

    public void OnClosed(FileHandle file)
    {
        lock (_gate)
        {
            if (file.Node.List is not null)
            {
                _open.Remove(file.Node);
            }
        }
    }

    /// <summary>Tries to close some files after the process or machine has run out of descriptors.</summary>
    public bool TryMakeRoom()
    {
        lock (_gate)
        {
            return CloseLocked(Math.Max(1, _open.Count / 8)) > 0;
        }
    }

    /// <summary>Closes up to the given number of files. Visits each file at most twice.</summary>
    private int CloseLocked(int wanted)
    {
        int closed = 0;
        for (int looks = 2 * _open.Count; closed < wanted && looks > 0 && _open.First is { } node; looks--)
        {
            _open.Remove(node);
            if (node.Value.TryClose())
            {
                closed++;
            }
            else
            {
                _open.AddLast(node);
            }
        }

        return closed;
    }
}
