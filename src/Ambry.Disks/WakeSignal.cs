using System.Runtime.InteropServices;

namespace Ambry.Disks;

/// <summary>
/// Wakes one sleeping thread, as <see cref="AutoResetEvent"/> does. That class holds a mutex while it wakes. The woken
/// thread often displaces its waker and then waits for the mutex, which costs two more thread switches. On Linux this
/// class uses a futex instead. Any thread may wake; only one thread sleeps and disposes.
/// </summary>
internal sealed class WakeSignal : IDisposable
{
    private const int Clear = 0;
    private const int Set = 1;

    // FUTEX_WAIT_PRIVATE and FUTEX_WAKE_PRIVATE.
    private const int FutexWait = 128;
    private const int FutexWake = 129;

    /// <summary>SYS_futex, which differs between architectures. The C library has no function for it.</summary>
    private static readonly nint? FutexCall = !OperatingSystem.IsLinux()
        ? null
        : RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => 202,
            Architecture.Arm64 => 98,
            _ => null,
        };

    // Pinned, because the kernel knows a futex by its address.
    private readonly int[] _state = GC.AllocateArray<int>(1, pinned: true);
    private readonly AutoResetEvent? _event;

    /// <param name="usesFutex">False uses the runtime's event on Linux too.</param>
    public WakeSignal(bool usesFutex = true) =>
        _event = usesFutex && FutexCall is not null ? null : new AutoResetEvent(initialState: false);

    /// <summary>Ends the current sleep, or else the next.</summary>
    public void Wake()
    {
        if (_event is not null)
        {
            _event.Set();
            return;
        }

        Volatile.Write(ref _state[0], Set);
        _ = Futex(FutexCall!.Value, ref _state[0], FutexWake, value: 1, timeout: 0);
    }

    public void Sleep()
    {
        if (_event is not null)
        {
            _event.WaitOne();
            return;
        }

        // The call returns at once if the state has changed meanwhile, and early after a signal.
        while (Interlocked.Exchange(ref _state[0], Clear) == Clear)
        {
            _ = Futex(FutexCall!.Value, ref _state[0], FutexWait, value: Clear, timeout: 0);
        }
    }

    public void Dispose() => _event?.Dispose();

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern nint Futex(nint call, ref int word, nint operation, nint value, nint timeout);
}
