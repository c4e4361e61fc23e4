using System.Runtime.CompilerServices;
using Ambry.Disks;

namespace Ambry.Testing;

/// <content>A device that fails as a whole, and heals when the property is taken back.</content>
public sealed partial class SimDisk
{
    private volatile StrongBox<DiskFault>? _broken;
    private volatile bool _isReadOnly;
    private int _hungCalls;

    /// <summary>Every call fails so: the device reports errors, is gone, or does not answer.</summary>
    public DiskFault? Broken
    {
        get => _broken?.Value;
        set => _broken = value is { } fault ? new(fault) : null;
    }

    /// <summary>Every call that changes something fails; reads go on.</summary>
    public bool IsReadOnly
    {
        get => _isReadOnly;
        set => _isReadOnly = value;
    }

    /// <summary>Whether a file is in the page cache: its reads then go on whatever the device does.</summary>
    public Func<string, bool>? IsCached { get; set; }

    /// <summary>Whether the root folder is where a file system is mounted.</summary>
    public bool IsMounted { get; set; }

    public string ReadDeviceState() => "";

    /// <summary>A read waits for it: a device that does not answer.</summary>
    public Task? ReadBarrier { get; set; }

    /// <summary>Called with the path of every file that is about to be opened.</summary>
    public Action<string>? Opening { get; set; }

    /// <summary>This file or folder has a bad inode, so it cannot be examined, listed, replaced or deleted.</summary>
    public string? Unexaminable { get; set; }

    /// <summary>Gets the target of each rename, and may refuse it with an exception.</summary>
    public Action<string>? Renaming { get; set; }

    public int HungCalls
    {
        get => Volatile.Read(ref _hungCalls);
        set => Volatile.Write(ref _hungCalls, value);
    }

    public TimeSpan? Stall { get; set; }

    public TimeSpan ReadBacklog { get; set; }

    public long TotalBytes => CapacityBytes;

    /// <summary>What all files take.</summary>
    public long UsedBytes
    {
        get
        {
            lock (_gate)
            {
                return _tree.Files.Values.Sum(file => file.TakenBytes);
            }
        }
    }

    public long FreeBytes
    {
        get
        {
            lock (_gate)
            {
                ThrowIfDead();
                long used = _tree.Files.Values.Sum(file => file.TakenBytes);
                return CapacityBytes == long.MaxValue ? long.MaxValue : Math.Max(0, CapacityBytes - used);
            }
        }
    }

    private void ThrowIfBroken()
    {
        if (_broken is { } broken)
        {
            throw new DiskException(broken.Value, $"The simulated disk is broken: {broken.Value}.", null);
        }
    }

    private void ThrowIfUnexaminable(string path)
    {
        if (Unexaminable is { } bad && $"{path}/".StartsWith($"{bad}/", StringComparison.Ordinal))
        {
            throw new IOException($"{path} has a bad inode.");
        }
    }

    private void ThrowIfReadOnly()
    {
        if (_isReadOnly)
        {
            throw new DiskException(DiskFault.ReadOnly, "The simulated disk is mounted read-only.", null);
        }
    }
}
