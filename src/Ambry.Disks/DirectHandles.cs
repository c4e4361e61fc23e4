using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// Keeps the O_DIRECT descriptors of the files that a disk wrote last. A writer takes one out and owns it until it
/// gives it back. Thread safe: one lock, <c>_gate</c>.
/// </summary>
internal sealed class DirectHandles : IDisposable
{
    /// <summary>Small blobs go to one partition of a disk at a time. These descriptors are outside the limit of
    /// <see cref="FileHandles"/>.</summary>
    public const int KeptMax = 4;

    private readonly Lock _gate = new();

    // Oldest first.
    private readonly List<(FileHandle File, SafeFileHandle Direct)> _kept = new(KeptMax + 1);
    private bool _isDisposed;

    /// <summary>Returns null if the file has no descriptor here.</summary>
    public SafeFileHandle? Take(FileHandle file)
    {
        lock (_gate)
        {
            for (int i = _kept.Count - 1; i >= 0; i--)
            {
                if (_kept[i].File == file)
                {
                    return RemoveLocked(i);
                }
            }

            return null;
        }
    }

    /// <summary>Takes ownership of a descriptor, and closes the oldest if there are too many.</summary>
    public void Keep(FileHandle file, SafeFileHandle direct)
    {
        SafeFileHandle? surplus = direct;
        lock (_gate)
        {
            if (!_isDisposed && !file.IsDisposed)
            {
                _kept.Add((file, direct));
                surplus = _kept.Count > KeptMax ? RemoveLocked(0) : null;
            }
        }

        surplus?.Dispose();
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _kept.ForEach(kept => kept.Direct.Dispose());
            _kept.Clear();
        }
    }

    private SafeFileHandle RemoveLocked(int at)
    {
        SafeFileHandle direct = _kept[at].Direct;
        _kept.RemoveAt(at);
        return direct;
    }
}
