using Ambry.Disks.Processes;

namespace Ambry.Disks;

/// <summary>
/// Decides whether a disk's large writes go through the page cache, which serves their first read from memory and
/// costs the upload processor time. They do while they are few, a core is idle, and memory is free; see
/// ADR 0187. Thread safe under <c>_gate</c>.
/// </summary>
/// <param name="measure">Reads the state of the process.</param>
internal sealed class CacheRoom(TimeProvider time, Func<ProcessLoad> measure)
{
    /// <summary>Four uploads, or parts of one, with four chunks in flight each.</summary>
    public const int PartsMax = 16;

    /// <summary>Less than this would only hold the last few seconds of an upload.</summary>
    public const long FreeBytesMin = 1L << 30;

    /// <summary>With less, caching slows the upload.</summary>
    public const double IdleCoresMin = 1;

    /// <summary>An upload after a pause is cached for this long, whatever it takes.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private long? _measuredAt;
    private ProcessLoad _last;
    private bool _hasRoom;
    private int _parts;
    private int _partsMost;

    public CacheRoom(TimeProvider time)
        : this(time, ProcessLoad.Measure)
    {
    }

    /// <summary>Counts a write's large parts until <see cref="Exit"/>, and returns whether to cache them.</summary>
    public bool Enter(int parts)
    {
        lock (_gate)
        {
            _parts += parts;
            _partsMost = Math.Max(_partsMost, _parts);
            long now = time.GetTimestamp();
            TimeSpan? elapsed = _measuredAt is { } at ? time.GetElapsedTime(at, now) : null;
            if (!(elapsed < Period))
            {
                ProcessLoad load = measure();
                double idleCores = Math.Min(
                    load.Cores - ((load.Used - _last.Used) / elapsed ?? 0),
                    (load.MachineIdle - _last.MachineIdle) / elapsed ?? load.Cores);
                bool wasCrowded = _partsMost > PartsMax && elapsed < 2 * Period;
                _hasRoom = !wasCrowded && idleCores >= IdleCoresMin && load.FreeBytes >= FreeBytesMin;
                (_measuredAt, _last, _partsMost) = (now, load, _parts);
            }

            return _hasRoom && _partsMost <= PartsMax;
        }
    }

    public void Exit(int parts)
    {
        lock (_gate)
        {
            _parts -= parts;
        }
    }
}

/// <param name="Used">The processor time of the process since its start.</param>
/// <param name="FreeBytes">Memory that is free or holds only the page cache.</param>
internal readonly record struct ProcessLoad(TimeSpan Used, int Cores, long FreeBytes)
{
    /// <summary>The idle time of all cores, which a client on this machine takes too; null if unknown.</summary>
    public TimeSpan? MachineIdle { get; init; }

    /// <summary>The runtime follows a container's limits. Its memory load is that of the last collection.</summary>
    public static ProcessLoad Measure()
    {
        GCMemoryInfo memory = GC.GetGCMemoryInfo();
        return new(
            Environment.CpuUsage.TotalTime,
            Environment.ProcessorCount,
            memory.TotalAvailableMemoryBytes - memory.MemoryLoadBytes)
        {
            MachineIdle = TryFindMachineIdle(),
        };
    }

    /// <summary>A process without a free descriptor must not fail a write for this.</summary>
    private static TimeSpan? TryFindMachineIdle()
    {
        try
        {
            return LinuxProcess.FindMachineIdle();
        }
        catch (IOException)
        {
            return null;
        }
    }
}
