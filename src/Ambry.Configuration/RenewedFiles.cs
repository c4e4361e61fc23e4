namespace Ambry.Configuration;

/// <summary>
/// A value loaded from files that may be replaced at run time. An access rereads them if the last check was at least
/// ten seconds ago; unusable files leave the old value active. Thread safe: the value is replaced atomically, and
/// <c>_nextLook</c> lets one caller at a time check.
/// </summary>
internal sealed class RenewedFiles<T>
    where T : class
{
    /// <summary>Secrets are renewed long before they expire, and reading small files this often is cheap.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(10);

    private readonly Func<T?, CancellationToken, Task<T>> _read;
    private readonly TimeProvider _time;
    private volatile T _current;
    private long _nextLook;

    private RenewedFiles(Func<T?, CancellationToken, Task<T>> read, TimeProvider time, T current)
    {
        _read = read;
        _time = time;
        _current = current;
        _nextLook = Later();
    }

    public T Current => _current;

    /// <param name="read">Returns the known value while the files are unchanged, and throws
    /// <see cref="StartupException"/> when they are unusable.</param>
    /// <exception cref="StartupException">The files are unusable.</exception>
    public static async Task<RenewedFiles<T>> LoadAsync(
        Func<T?, CancellationToken, Task<T>> read, TimeProvider time, CancellationToken token) =>
        new(read, time, await read(null, token));

    /// <summary>Returns the files' value, which may be a few seconds stale.</summary>
    /// <param name="taken">Called with a newly loaded value.</param>
    /// <param name="kept">Called with the reason when a reload fails.</param>
    public async ValueTask<T> FindAsync(Action<T> taken, Action<string> kept, CancellationToken token)
    {
        long due = Interlocked.Read(ref _nextLook);
        if (_time.GetTimestamp() < due || Interlocked.CompareExchange(ref _nextLook, Later(), due) != due)
        {
            return _current;
        }

        try
        {
            T known = _current;
            _current = await _read(known, token);
            if (_current != known)
            {
                taken(_current);
            }
        }
        catch (StartupException fault)
        {
            // Possibly only some of the files have been replaced so far.
            kept(fault.Message);
        }

        return _current;
    }

    private long Later() => _time.GetTimestamp() + (long)(LookInterval.TotalSeconds * _time.TimestampFrequency);
}
