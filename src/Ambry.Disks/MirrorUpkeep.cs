#pragma warning disable RS0030 // The real disk: this lists and rewrites its files.
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// The background work of one folder on a btrfs mirror: it keeps the ballast, and rewrites the files that lack
/// checksums. One caller at a time; any thread may read <see cref="Progress"/>.
/// </summary>
public sealed class MirrorUpkeep
{
    public const string BallastName = "ambry.ballast";

    /// <summary>The copy of the file that is being rewritten.</summary>
    public const string CopyName = "ambry.rewrite";

    /// <summary>A delete takes a few pages, and returns most of them at the next commit of the file system.</summary>
    private const long BallastBytesMax = 64 << 20;
    private const int BallastDivisor = 64;

    /// <summary>A rewrite leaves a twentieth of the disk free, or a quarter if a snapshot keeps the old file.</summary>
    private const int FreeDivisor = 20;
    private const int FreeDivisorIfShared = 4;

    private static readonly TimeSpan RunLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    private static readonly EnumerationOptions WithoutLinks =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    private readonly BtrfsMirror _mirror;
    private readonly string _root;
    private readonly DiskPermissions _permissions;
    private readonly Queue<(string Path, long Bytes)> _due = [];
    private readonly List<(string Path, long Bytes)> _postponed = [];
    private readonly List<string> _differing = [];
    private bool _lacksRoom;
    private long _failedAt;
    private volatile MirrorProgress? _progress;

    internal MirrorUpkeep(BtrfsMirror mirror, string root, DiskPermissions permissions) =>
        (_mirror, _root, _permissions) = (mirror, root, permissions);

    /// <summary>Null before the first run has listed the files.</summary>
    public MirrorProgress? Progress => _progress;

    /// <summary>Works for about two seconds, or for one file. Blocks. Returns how many files it has tried.</summary>
    /// <param name="names">The files and folders in the root that only this process writes.</param>
    /// <exception cref="IOException">A file was not rewritten. A later run tries it again.</exception>
    [SupportedOSPlatform("linux")]
    public int RunOnce(IEnumerable<string> names, CancellationToken token)
    {
        // An empty mount point, or a wiped disk, must stay empty.
        string[] paths = [.. names.Select(name => Path.Combine(_root, name))];
        if (!Array.Exists(paths, Path.Exists))
        {
            return 0;
        }

        GrowBallast();
        long began = TimeProvider.System.GetTimestamp();
        if (_progress is null)
        {
            List(paths);
        }
        else if (_due.Count == 0 && TimeProvider.System.GetElapsedTime(_failedAt) >= RetryPause)
        {
            _postponed.ForEach(_due.Enqueue);
            _postponed.Clear();
            _lacksRoom = false;
        }

        int tried = 0;
        try
        {
            for (; TimeProvider.System.GetElapsedTime(began) < RunLimit && _due.Count > 0; tried++)
            {
                RewriteNext(token);
            }
        }
        finally
        {
            Publish();
        }

        return tried;
    }

    private static IEnumerable<string> FilesAt(string path) => Directory.Exists(path)
        ? Directory.EnumerateFiles(path, "*", WithoutLinks)
        : File.Exists(path) && new FileInfo(path).LinkTarget is null ? [path] : [];

    /// <summary>Null if the file is gone or has checksums. An empty file, such as a lock, gets them in place.</summary>
    private static long? FindUncheckedBytes(string path)
    {
        using SafeFileHandle file = LibC.OpenToRead(path);
        if (file.IsInvalid || !LibC.OverwritesInPlace(file))
        {
            return null;
        }

        LibC.CopyOnWriteIfEmpty(file);
        return RandomAccess.GetLength(file) is > 0 and long bytes ? bytes : null;
    }

    private void List(string[] paths)
    {
        File.Delete(Path.Combine(_root, CopyName));
        _due.Clear();
        foreach (string path in paths.SelectMany(FilesAt))
        {
            if (FindUncheckedBytes(path) is { } bytes)
            {
                _due.Enqueue((path, bytes));
            }
        }

        Publish();
    }

    private void Publish() => _progress = new MirrorProgress(
        _due.Count + _postponed.Count, _due.Concat(_postponed).Sum(file => file.Bytes), _lacksRoom, [.. _differing]);

    private void GrowBallast()
    {
        string path = Path.Combine(_root, BallastName);
        VolumeSpace space = VolumeSpace.Of(_root);
        long wanted = Math.Min(BallastBytesMax, space.TotalBytes / BallastDivisor);
        long slices = (wanted - (File.Exists(path) ? new FileInfo(path).Length : 0)) / BtrfsMirror.SliceBytes;
        if (slices > 0 && space.FreeBytes >= 3 * wanted)
        {
            _permissions.MakeFile(path);
            while (slices > 0 && _mirror.TryResizeBallast(path, BtrfsMirror.SliceBytes))
            {
                slices--;
            }
        }
    }

    [SupportedOSPlatform("linux")]
    private void RewriteNext(CancellationToken token)
    {
        (string Path, long Bytes) file = _due.Dequeue();
        RewriteResult result = RewriteResult.Busy;
        try
        {
            result = FindUncheckedBytes(file.Path) is { } bytes ? Rewrite(file.Path, bytes, token) : RewriteResult.Done;
        }
        finally
        {
            _lacksRoom |= result == RewriteResult.NoRoom;
            if (result == RewriteResult.CopiesDiffer)
            {
                _differing.Add(file.Path);
            }
            else if (result != RewriteResult.Done)
            {
                _postponed.Add(file);
                _failedAt = TimeProvider.System.GetTimestamp();
            }
        }
    }

    [SupportedOSPlatform("linux")]
    private RewriteResult Rewrite(string path, long bytes, CancellationToken token)
    {
        VolumeSpace space = VolumeSpace.Of(_root);
        int divisor = VolumeCalls.IsShared(path) ? FreeDivisorIfShared : FreeDivisor;
        if (space.FreeBytes - bytes < space.TotalBytes / divisor)
        {
            return RewriteResult.NoRoom;
        }

        string copyPath = Path.Combine(_root, CopyName);
        try
        {
            using SafeFileHandle source = LibC.OpenToRead(path);
            if (source.IsInvalid)
            {
                return RewriteResult.Busy;
            }

            DiskPermissions.Secret.MakeFile(copyPath);
            using SafeFileHandle copy = File.OpenHandle(
                copyPath, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            File.SetUnixFileMode(copy, File.GetUnixFileMode(source));
            LibC.CopyOnWriteIfEmpty(copy);
            return LibC.OverwritesInPlace(copy)
                ? throw new IOException($"btrfs keeps the attribute NOCOW of {copyPath}.")
                : new FileRewrite(_mirror, path, source, copy).Run(copyPath, token);
        }
        finally
        {
            File.Delete(copyPath);

            // btrfs returns space only at a commit. Until then the disk would seem to fill, which shortens undo.
            _ = bytes < BtrfsMirror.SliceBytes ? 0 : LibC.SyncDirectory(_root, isWholeSystem: true);
        }
    }
}

/// <summary>The files of a folder that btrfs cannot repair yet.</summary>
/// <param name="Differing">The files that are not rewritten, because the devices have different bytes.</param>
public sealed record MirrorProgress(int Files, long Bytes, bool LacksRoom, IReadOnlyList<string> Differing);
