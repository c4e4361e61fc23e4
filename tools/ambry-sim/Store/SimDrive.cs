using Ambry.Disks;
using Ambry.Testing;

namespace Ambry.Simulator.Store;

/// <summary>A mount point of a host, and the disk in it. It outlives the host's processes.</summary>
internal sealed class SimDrive(string path, bool isFast)
{
    public const long CapacityBytes = 4L << 30;

    private TaskCompletionSource? _hang;

    public string Path => path;

    public bool IsFast => isFast;

    /// <summary>What other programs' files take.</summary>
    public long ForeignBytes { get; init; }

    public SimDisk Disk { get; set; } = new();

    /// <summary>On top of what each call takes that reaches the device.</summary>
    public TimeSpan Slowness { get; set; }

    /// <summary>Completes when the device answers.</summary>
    public Task Answering => _hang?.Task ?? Task.CompletedTask;

    public bool IsBlank => Disk.Broken is null && Disk.ListDirectories("").Count == 0;

    public void Hang() => _hang ??= new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Ends every fault that loses nothing.</summary>
    public void Heal()
    {
        (Slowness, Disk.Broken, Disk.IsReadOnly) = (TimeSpan.Zero, null, false);
        Interlocked.Exchange(ref _hang, null)?.SetResult();
    }

    /// <summary>Mounts an empty disk. The files that are open on the former one fail.</summary>
    public void Replace()
    {
        Disk.Broken = DiskFault.Gone;
        Disk = new SimDisk();
        Heal();
    }

    /// <summary>The process has ended. A power cut also loses or tears what was not synced.</summary>
    public void Remount(int? powerCut)
    {
        (DiskFault? broken, bool isReadOnly) = (Disk.Broken, Disk.IsReadOnly);
        Disk = powerCut is { } seed ? Disk.Crash(seed) : Disk.Kill();
        (Disk.Broken, Disk.IsReadOnly) = (broken, isReadOnly);
    }
}
