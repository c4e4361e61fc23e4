using System.Net;
using System.Net.Sockets;

namespace Ambry.Network;

/// <summary>
/// The addresses of one host. Each dial starts a look-up unless one is running, and takes the last addresses if the
/// name server is slow or fails. A look-up outlasts its dial and serves the next. Thread safe, under <c>_gate</c>.
/// </summary>
internal sealed class HostAddresses(string host, NetworkServices services)
{
    /// <summary>Each dead name server costs glibc 5 s, and it asks at most three.</summary>
    private static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(12);

    /// <summary>A healthy name server answers sooner, so a dial rarely takes an outdated address.</summary>
    private static readonly TimeSpan RefreshWait = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private Task _lookUp = Task.CompletedTask;
    private long _startedAt;

    // Null until the first look-up has ended.
    private volatile IPAddress[]? _last;
    private volatile SocketError _error = SocketError.TryAgain;

    /// <summary>Returns at least one address.</summary>
    /// <exception cref="SocketException">No address is known.</exception>
    public async Task<IPAddress[]> FindAsync()
    {
        if (IPAddress.TryParse(host, out IPAddress? literal))
        {
            return [literal];
        }

        Task lookUp;
        TimeSpan wait;
        lock (_gate)
        {
            if (_lookUp.IsCompleted)
            {
                _startedAt = services.Time.GetTimestamp();
                _lookUp = LookUpAsync();
            }

            lookUp = _lookUp;
            wait = (_last is null ? FirstWait : RefreshWait) - services.Time.GetElapsedTime(_startedAt);
        }

        if (wait > TimeSpan.Zero)
        {
            await lookUp.WaitAsync(wait, services.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return _last is [_, ..] known ? known : throw new SocketException((int)_error);
    }

    private async Task LookUpAsync()
    {
        try
        {
            _last = await services.Resolve(host).ConfigureAwait(false);
        }
        catch (SocketException fault)
        {
            // The address of a name that no longer exists may belong to another machine by now.
            _error = fault.SocketErrorCode;
            _last = _error == SocketError.HostNotFound ? [] : _last ?? [];
        }
    }
}
