using System.Buffers.Binary;
using Ambry.Disks;

namespace Ambry.Server;

/// <summary>
/// Checks that a disk writes, syncs and reads back. A probe waits behind other calls for as long as the disk completes
/// any. It fails once the disk has stalled for the limit, and is left running; further probes fail until it ends. One
/// caller at a time.
/// </summary>
/// <remarks>
/// The data is evicted from the page cache before the read, if the file system supports that. Otherwise a disk that
/// accepts writes but cannot read would pass.
/// </remarks>
internal sealed class DiskProbe(TimeProvider time)
{
    public const string FileName = "disk.probe";

    private const int ProbeBytes = 4096;
    private const int LooksPerLimit = 5;

    private Task _running = Task.CompletedTask;
    private long _rounds;

    // As of the start of the last probe.
    private string? _deviceState;

    /// <param name="expectedFolder">A folder that existed before. If it is missing, the mount has changed or is
    /// gone.</param>
    /// <param name="mark">The id expected in the disk's root.</param>
    /// <param name="isPassive">Looks only at the kernel's memory, and writes only if that shows a change.</param>
    public async ValueTask<DiskProbeResult> RunAsync(
        IDisk disk, string? expectedFolder, Guid? mark, TimeSpan limit, bool isPassive)
    {
        if (!_running.IsCompleted)
        {
            return new DiskProbeResult(DiskFault.Hung, "an earlier probe has still not been answered");
        }

        // The loser's continuations must not run inside the timer or the disk's call.
        var answer = new TaskCompletionSource<DiskProbeResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        var late = new DiskProbeResult(
            DiskFault.Hung, $"a probe was not answered, and the disk completed no call for {limit.TotalSeconds} s");
        await using ITimer timer = time.CreateTimer(
            _ => _ = !(disk.Stall < limit) && answer.TrySetResult(late), null, limit, limit / LooksPerLimit);
        _running = ProbeAsync(disk, expectedFolder, mark, isPassive, answer);
        return await answer.Task;
    }

    private async Task ProbeAsync(
        IDisk disk,
        string? expectedFolder,
        Guid? mark,
        bool isPassive,
        TaskCompletionSource<DiskProbeResult> answer)
    {
        try
        {
            // The mark is opened on this thread, so a disk thread first finds out whether the folder answers.
            bool isUnchanged = false;
            await disk.CallAsync(calls =>
            {
                bool isThere = calls.ListDirectories("").Contains(expectedFolder) || expectedFolder is null;
                string state = calls.ReadDeviceState();
                (isUnchanged, _deviceState) = (isThere && state == _deviceState, state);
            });
            bool isAnother = mark is not null
                && await MountRegister.ReadMarkAsync(disk, CancellationToken.None) != mark;
            answer.TrySetResult(isAnother
                ? new DiskProbeResult(DiskFault.Gone, $"disk {mark} is not mounted there")
                : isPassive && isUnchanged ? new DiskProbeResult { WasPassive = true }
                : await ProbeAsync(disk, expectedFolder, ++_rounds));
        }
        catch (FileNotFoundException missing)
        {
            answer.TrySetResult(new DiskProbeResult(DiskFault.Gone, missing.Message));
        }
        catch (IOException fault)
        {
            DiskFault kind = DiskException.FaultOf(fault);
            answer.TrySetResult(
                new DiskProbeResult(kind == DiskFault.None ? DiskFault.Device : kind, fault.Message));
        }
        catch (ObjectDisposedException closed)
        {
            // The node was closed while this probe hung.
            answer.TrySetResult(new DiskProbeResult(DiskFault.Gone, closed.Message));
        }
    }

    private async ValueTask<DiskProbeResult> ProbeAsync(IDisk disk, string? expectedFolder, long round)
    {
        IDiskFile? opened = null;
        try
        {
            bool isThere = true;
            await disk.CallAsync(calls =>
            {
                isThere = expectedFolder is null || calls.ListDirectories("").Contains(expectedFolder);
                if (isThere)
                {
                    opened = calls.Open(FileName, create: true);

                    // Forces the write to allocate space, since an overwrite would succeed on a full disk.
                    opened.Truncate(0);
                }
            });
            return isThere && opened is { } file
                ? await WriteAndReadAsync(disk, file, round)
                : new DiskProbeResult(DiskFault.Gone, $"the folder {expectedFolder} is missing");
        }
        finally
        {
            opened?.Dispose();
        }
    }

    private async ValueTask<DiskProbeResult> WriteAndReadAsync(IDisk disk, IDiskFile file, long round)
    {
        byte[] written = new byte[ProbeBytes];
        BinaryPrimitives.WriteInt64LittleEndian(written, time.GetUtcNow().UtcTicks);
        BinaryPrimitives.WriteInt64LittleEndian(written.AsSpan(ProbeBytes - sizeof(long)), round);
        await file.WriteAsync(0, [written], CancellationToken.None);
        await file.SyncAsync(CancellationToken.None);
        await disk.CallAsync(_ => file.DropCached());
        byte[] read = new byte[ProbeBytes];
        int count = await file.ReadAsync(0, read, CancellationToken.None);
        return count == ProbeBytes && read.AsSpan().SequenceEqual(written)
            ? default
            : new DiskProbeResult(DiskFault.Device, "other bytes were read than were written");
    }
}

/// <param name="Fault">Null if the disk is healthy.</param>
internal readonly record struct DiskProbeResult(DiskFault? Fault, string? Reason)
{
    /// <summary>Whether the device itself was not tested.</summary>
    public bool WasPassive { get; init; }
}
