namespace Ambry.Disks;

/// <summary>
/// Bounds how many files are open at once: beyond that those that were not used lately are closed, and opened again
/// when they are needed. Files in use, and those with unsynced writes, stay open whatever the bound. Thread safe: one
/// lock, <c>_gate</c>, taken before that of a file among the open ones.
/// </summary>
internal sealed class FileHandles(int max)
{
    /// <summary>
    /// More files that are open at once make nothing faster: to open one again costs some 10 microseconds, and each
    /// costs the kernel about a kilobyte.
    /// </summary>
    private const int Most = 16 * 1024;

    private const int OfRuntime = 256;

    private readonly Lock _gate = new();

    // The one that was used longest ago is first, as far as anybody looked.
    private readonly LinkedList<FileHandle> _open = [];

    /// <summary>
    /// Of this process: a third of what it may open beside the runtime, which takes some 200 for itself. Connections
    /// take one each, and files that are being written stay open whatever the bound.
    /// </summary>
    public static FileHandles OfProcess { get; } = new(
        (int)Math.Clamp((FileDisk.OpenFilesLimit - OfRuntime) / 3, 16, Most));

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

    /// <summary>The process or the machine has no descriptor left: closes some, if that is possible.</summary>
    public bool TryMakeRoom()
    {
        lock (_gate)
        {
            return CloseLocked(Math.Max(1, _open.Count / 8)) > 0;
        }
    }

    /// <summary>Closes so many files, or as many as can be; each is looked at twice at most.</summary>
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
