#pragma warning disable RS0030 // The real disk: this copies one of its files.
using System.Runtime.ExceptionServices;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// Replaces a NOCOW file with a copy that has checksums, while the process reads and writes it. The copy is durable
/// before it gets the name, and the name before the next write. Used once; <c>_gate</c> guards the noted changes.
/// </summary>
internal sealed class FileRewrite(BtrfsMirror mirror, string path, SafeFileHandle source, SafeFileHandle copy)
{
    private const int BlockBytes = 1 << 20;
    private const int CatchUpsMax = 8;

    /// <summary>Writers wait while at most so many blocks are copied.</summary>
    private const int LastBlocksMax = 32;

    private readonly Lock _gate = new();
    private readonly byte[] _block = new byte[BlockBytes];
    private HashSet<long> _changed = [];

    // From this offset on, the copy is outdated or missing.
    private long _validBytes;

    /// <param name="length">Null for a truncation.</param>
    public void OnChanged(long offset, long? length)
    {
        lock (_gate)
        {
            _validBytes = length is null ? Math.Min(_validBytes, offset) : _validBytes;
            for (long block = offset / BlockBytes; block * BlockBytes < offset + length; block++)
            {
                _changed.Add(block);
            }
        }
    }

    /// <param name="copyPath">The name of the copy, which is empty.</param>
    public RewriteResult Run(string copyPath, CancellationToken token)
    {
        FileIdentity identity = LibC.IdentityOf(source);
        if (identity == default || !mirror.TryFollow(identity, this))
        {
            return RewriteResult.Busy;
        }

        try
        {
            _ = CatchUp(token);
            if (Compare(token) is { } obstacle)
            {
                return obstacle;
            }

            bool isClose = Enumerable.Range(0, CatchUpsMax).Any(_ => CatchUp(token) <= LastBlocksMax);
            return isClose && mirror.TryExclude(() => Finish(identity, copyPath, token))
                ? RewriteResult.Done
                : RewriteResult.Busy;
        }
        finally
        {
            mirror.Unfollow(identity);
        }
    }

    private void Finish(FileIdentity identity, string copyPath, CancellationToken token)
    {
        // The file may have been deleted or replaced meanwhile.
        if (LibC.Describe(path)?.Identity != identity)
        {
            return;
        }

        _ = CatchUp(token);
        token.ThrowIfCancellationRequested();
        string folder = Path.GetDirectoryName(path)!;
        int error = 0;
        mirror.Replace(identity, copy, () =>
        {
            DiskErrors.ThrowIf(LibC.Rename(copyPath, path), $"rename to {path}", copyPath);
            error = LibC.SyncDirectory(folder);
        });
        DiskErrors.ThrowIf(error, "sync the folder", folder);
    }

    /// <summary>Copies and syncs all that has changed since the last call. Returns the number of blocks.</summary>
    private int CatchUp(CancellationToken token)
    {
        HashSet<long> blocks;
        long valid;
        lock (_gate)
        {
            (blocks, _changed, valid, _validBytes) = (_changed, [], _validBytes, long.MaxValue);
        }

        long length = RandomAccess.GetLength(source);
        valid = Math.Min(Math.Min(valid, length), RandomAccess.GetLength(copy));
        RandomAccess.SetLength(copy, valid);
        for (long block = valid / BlockBytes; valid < length && block * BlockBytes < length; block++)
        {
            blocks.Add(block);
        }

        foreach (long block in blocks.Order())
        {
            token.ThrowIfCancellationRequested();
            RandomAccess.Write(copy, _block.AsSpan(0, Read(source, block, _block)), block * BlockBytes);
        }

        DiskErrors.ThrowIf(LibC.SyncData(copy), "sync the copy of", path);
        return blocks.Count;
    }

    /// <summary>
    /// Reads the source from each device, because the rewrite must not seal a stale copy and free the good one. By
    /// default, btrfs chooses the device by the remainder of the reader's thread id.
    /// </summary>
    private RewriteResult? Compare(CancellationToken token)
    {
        HashSet<int> read = [];
        RewriteResult? obstacle = null;
        ExceptionDispatchInfo? failure = null;
        while (obstacle is null && read.Count < mirror.Copies)
        {
            var reader = new Thread(() =>
            {
                try
                {
                    obstacle = read.Add(VolumeCalls.ThreadId % mirror.Copies) ? CompareOnce(token) : null;
                }
                catch (Exception fault)
                {
                    failure = ExceptionDispatchInfo.Capture(fault);
                }
            });
            reader.Start();
            reader.Join();
            failure?.Throw();
        }

        return obstacle;
    }

    private RewriteResult? CompareOnce(CancellationToken token)
    {
        LibC.DropCached(source);
        byte[] copied = new byte[BlockBytes];
        for (long block = 0; Read(copy, block, copied) is > 0 and int count; block++)
        {
            token.ThrowIfCancellationRequested();
            if (Read(source, block, _block) >= count && _block.AsSpan(0, count).SequenceEqual(copied.AsSpan(0, count)))
            {
                continue;
            }

            // A write that is under way notes its range only at its end.
            if (!IsChanged(block) && !mirror.TryExclude(() => { }))
            {
                return RewriteResult.Busy;
            }

            if (!IsChanged(block))
            {
                return RewriteResult.CopiesDiffer;
            }
        }

        return null;
    }

    private bool IsChanged(long block)
    {
        lock (_gate)
        {
            return _changed.Contains(block) || (block + 1) * BlockBytes > _validBytes;
        }
    }

    private static int Read(SafeFileHandle file, long block, byte[] bytes)
    {
        int count = 0;
        while (count < bytes.Length
            && RandomAccess.Read(file, bytes.AsSpan(count), (block * BlockBytes) + count) is > 0 and int read)
        {
            count += read;
        }

        return count;
    }
}

internal enum RewriteResult
{
    Done,

    /// <summary>The file changes too fast, or the disk is too slow. A later attempt may succeed.</summary>
    Busy,

    NoRoom,

    /// <summary>The devices have different bytes, and the file is left as it is.</summary>
    CopiesDiffer,
}
