namespace Ambry.Disks;

/// <summary>Threads, queue sizes and timeouts of a <see cref="FileDisk"/>.</summary>
public sealed record FileDiskOptions
{
    public const int ReadThreadBytes = DiskRead.PieceBytes;

    /// <summary>
    /// The least number of read threads, and so the device's queue depth: enough for a hard disk to reorder seeks and
    /// for most of an SSD's speed. Each owns <see cref="DiskRead.PieceBytes"/> of memory.
    /// </summary>
    public int ReadThreads { get; init; } = 8;

    /// <summary>The read threads of a device that serves more calls at once; see <see cref="QueueDepth"/>.</summary>
    public int DeepReadThreads { get; init; }

    /// <summary>
    /// The number of threads for writes and syncs. Syncs of different files overlap in the device; more threads would
    /// only queue there.
    /// </summary>
    public int WriteThreads { get; init; } = 4;

    /// <summary>
    /// Whether synced writes of large parts, and appends that no one reads, pass the page cache on ext4 and XFS. Each
    /// write thread then owns <see cref="DirectBufferBytes"/> of memory.
    /// </summary>
    public bool WritesDirectly { get; init; }

    /// <summary>Whether large parts are cached nevertheless while there is <see cref="CacheRoom"/>.</summary>
    public bool CachesWhileRoom { get; init; }

    /// <summary>At least two pages. A smaller buffer takes more system calls for a chunk.</summary>
    public int DirectBufferBytes { get; init; } = DirectWrites.BufferBytes;

    /// <summary>
    /// The queue size per kind of call, at about 150 bytes a call; further callers wait. A hard disk serves about this
    /// many reads in the time that a reader is willing to wait.
    /// </summary>
    public int QueuedCallsMax { get; init; } = 1024;

    /// <summary>
    /// How long a running read may make no progress: far above a healthy disk's latency, and shorter than clients wait.
    /// </summary>
    public TimeSpan ReadLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The write and sync timeout. It exceeds the read timeout because a sync may have to flush gigabytes of page
    /// cache.
    /// </summary>
    public TimeSpan WriteLimit { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>The limit on this disk's idle open files; null uses the process-wide limit.</summary>
    public int? OpenFilesMax { get; init; }

    /// <summary>Called before each call of the write threads. It must not block.</summary>
    public Action? OnWrite { get; init; }

    /// <summary>Whether a write to a full btrfs mirror may use its ballast, which is there for deletes.</summary>
    public bool UsesBallast { get; init; } = true;

    /// <summary>Whether files are opened only for reading, so that they need not be writable.</summary>
    public bool OnlyReads { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Set by <see cref="TemporaryDisk"/>.</summary>
    internal bool IsTemporary { get; init; }

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(ReadThreads, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(WriteThreads, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(DirectBufferBytes, 2 * DirectWrites.PageBytes);
        ArgumentOutOfRangeException.ThrowIfLessThan(QueuedCallsMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(OpenFilesMax ?? 1, 1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ReadLimit, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(WriteLimit, TimeSpan.Zero);
    }
}
