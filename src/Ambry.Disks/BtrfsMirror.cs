#pragma warning disable RS0030 // The real disk: this resizes ballast files.
using System.Collections.Concurrent;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// A btrfs with several copies of its data. Only its checksums tell the good copy, and only copy-on-write files have
/// them. Every write then needs space, which a ballast file supplies on a full disk. See ADR 0153. One instance serves
/// all disks on a file system. Thread safe: changes of files share <c>_changing</c>, and a file's replacement takes it
/// alone. <c>_gate</c> guards the tables, and is taken second.
/// </summary>
#pragma warning disable CA1001 // An instance lasts as long as the process.
internal sealed class BtrfsMirror
#pragma warning restore CA1001
{
    /// <summary>btrfs frees only whole extents, so a ballast grows and shrinks by this much.</summary>
    public const int SliceBytes = 1 << 20;

    /// <summary>A replacement gives up after this, because other changes wait behind it.</summary>
    private static readonly TimeSpan ExclusionLimit = TimeSpan.FromSeconds(2);

    private static readonly ConcurrentDictionary<ulong, BtrfsMirror> All = [];

    private readonly ReaderWriterLockSlim _changing = new();
    private readonly Lock _gate = new();
    private readonly Lock _ballastGate = new();
    private readonly Dictionary<FileIdentity, List<FileHandle>> _open = [];
    private readonly ConcurrentDictionary<string, bool> _ballasts = [];
    private readonly ConcurrentDictionary<FileIdentity, FileRewrite> _rewrites = [];

    /// <summary>The most copies that any data has, as of the last disk that was opened.</summary>
    public int Copies { get; private set; }

    /// <summary>
    /// Null if a folder's btrfs has one copy on one disk. An array below it counts as a mirror, because a NAS may use
    /// the checksums to repair it.
    /// </summary>
    public static BtrfsMirror? Of(string root)
    {
        int? copies = VolumeCalls.CountBtrfsCopies(root);

        // A rewrite that is under way must know every descriptor, also after the mirror has lost a disk for good.
        ulong device = LibC.DeviceOf(root) ?? 0;
        if (copies == 1 && FolderDevice.Of(root).Devices.Distinct().Count() == 1
            && All.GetValueOrDefault(device)?._rewrites.IsEmpty != false)
        {
            return null;
        }

        BtrfsMirror mirror = All.GetOrAdd(device, _ => new());
        mirror.Copies = copies ?? 2;
        mirror._ballasts[Path.Combine(root, MirrorUpkeep.BallastName)] = true;
        return mirror;
    }

    /// <summary>Opens a file and tracks its descriptor. An empty file loses an inherited NOCOW attribute.</summary>
    public FileHandle Open(Func<FileHandle> open)
    {
        FileHandle? file = null;
        Share(() =>
        {
            file = open();
            LibC.CopyOnWriteIfEmpty(file.Enter());
            file.Exit();
            lock (_gate)
            {
                _open[file.Identity] = [.. _open.GetValueOrDefault(file.Identity, []), file];
            }
        });
        return file!;
    }

    /// <summary>Call it before the handle is disposed.</summary>
    public void OnClosed(FileHandle file) => Share(() =>
    {
        lock (_gate)
        {
            if (_open.TryGetValue(file.Identity, out List<FileHandle>? same) && same.Remove(file) && same.Count == 0)
            {
                _open.Remove(file.Identity);
            }
        }
    });

    /// <summary>Runs a call while no file is being replaced.</summary>
    public void Share(Action call)
    {
        _changing.EnterReadLock();
        try
        {
            call();
        }
        finally
        {
            _changing.ExitReadLock();
        }
    }

    /// <summary>Runs a call that changes a range of a file, or all from an offset if the length is null.</summary>
    public void Change(FileHandle file, long offset, long? length, Action call) => Share(() =>
    {
        try
        {
            call();
        }
        finally
        {
            _rewrites.GetValueOrDefault(file.Identity)?.OnChanged(offset, length);
        }
    });

    /// <summary>Runs a call while no file changes. Returns false if the running changes take too long.</summary>
    public bool TryExclude(Action call)
    {
        if (!_changing.TryEnterWriteLock(ExclusionLimit))
        {
            return false;
        }

        try
        {
            call();
            return true;
        }
        finally
        {
            _changing.ExitWriteLock();
        }
    }

    /// <summary>Reports a file's changes to its rewrite. Returns false if it has one already.</summary>
    public bool TryFollow(FileIdentity file, FileRewrite rewrite) => _rewrites.TryAdd(file, rewrite);

    public void Unfollow(FileIdentity file) => _rewrites.TryRemove(file, out _);

    /// <summary>Renames a copy and points the file's descriptors to it. Only in <see cref="TryExclude"/>.</summary>
    public void Replace(FileIdentity former, SafeFileHandle copy, Action rename)
    {
        List<FileHandle> held = [];
        try
        {
            // A closed handle must not reopen between the rename and its new identity.
            foreach (FileHandle file in _open.GetValueOrDefault(former, []))
            {
                _ = file.Enter();
                held.Add(file);
            }

            rename();
            held.ForEach(file => file.Redirect(copy));
            if (_open.Remove(former, out List<FileHandle>? same))
            {
                _open[LibC.IdentityOf(copy)] = same;
            }
        }
        finally
        {
            held.ForEach(file => file.Exit());
        }
    }

    /// <summary>Frees a slice of a ballast. Returns false if none is left.</summary>
    public bool TryShrinkBallast() => _ballasts.Keys.Any(path => TryResizeBallast(path, -SliceBytes));

    /// <summary>Returns false if the file is missing or used up, or the disk refuses.</summary>
    public bool TryResizeBallast(string path, int bytes)
    {
        lock (_ballastGate)
        {
            try
            {
                using SafeFileHandle file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
                LibC.CopyOnWriteIfEmpty(file);
                long length = RandomAccess.GetLength(file);
                if (bytes > 0 ? LibC.Reserve(file, length + bytes) != 0 : length == 0)
                {
                    return false;
                }

                RandomAccess.SetLength(file, Math.Max(0, length + bytes));
                return true;
            }
            catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
            {
                return false;
            }
        }
    }
}
