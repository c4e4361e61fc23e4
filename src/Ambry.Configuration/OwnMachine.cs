using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;

namespace Ambry.Configuration;

/// <summary>
/// Finds this process in a <see cref="ClusterLine"/> as MinIO does: its URL has the port of the S3 listener, and a host
/// that resolves to an address of this machine. The other hosts need not resolve yet. Immutable.
/// </summary>
/// <param name="resolve">Returns no addresses for an unknown host.</param>
/// <param name="isLocal">Whether an address belongs to this machine.</param>
internal sealed class OwnMachine(
    Func<string, CancellationToken, Task<IPAddress[]>> resolve, Func<IPAddress, bool> isLocal)
{
    /// <summary>A name server that is down must not delay a machine whose own name is in the hosts file.</summary>
    private static readonly TimeSpan ResolveLimit = TimeSpan.FromSeconds(5);

    /// <summary>A container's name may take a moment to resolve, and Kubernetes caches an old one for 30 s.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(45);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public static OwnMachine OfSystem { get; } = new(ResolveAsync, IsLocal);

    /// <summary>Asks again while the names do not single out a machine. A slow look-up serves a later try.</summary>
    /// <exception cref="StartupException">No URL is this process, or several are.</exception>
    public async Task<LineMachine> AwaitAsync(
        ClusterLine line, ListenAddress listen, TimeProvider time, CancellationToken token)
    {
        long started = time.GetTimestamp();
        var running = new ConcurrentDictionary<string, Task<IPAddress[]>>();
        var patient = new OwnMachine(AskAsync, isLocal);
        while (true)
        {
            bool isLast = time.GetElapsedTime(started) >= Patience;
            (LineMachine? self, string[] unresolved) = await patient.FindAsync(line, listen, isLast, token);
            if (self is not null || isLast)
            {
                return self ?? throw new StartupException(
                    $"no URL is this machine, and these hosts do not resolve: {string.Join(", ", unresolved)}.");
            }

            await Task.Delay(Pause, time, token);
        }

        async Task<IPAddress[]> AskAsync(string host, CancellationToken cancel)
        {
            try
            {
                IPAddress[] found = await running.GetOrAdd(host, resolve, cancel).WaitAsync(ResolveLimit, time, cancel);
                running.TryRemove(host, out _);
                return found;
            }
            catch (TimeoutException)
            {
                return [];
            }
        }
    }

    /// <param name="isLast">If false, names that lead to no machine or to several may be outdated in a cache.</param>
    /// <returns>The machine, or else the hosts that do not resolve.</returns>
    /// <exception cref="StartupException">No URL can be this process, or several can.</exception>
    public async Task<(LineMachine? Self, string[] Unresolved)> FindAsync(
        ClusterLine line, ListenAddress listen, bool isLast, CancellationToken token)
    {
        (LineMachine Machine, IPAddress[] Addresses)[] hosts = await Task.WhenAll(line.Machines
            .Where(machine => machine.Port == listen.Port)
            .Select(async machine => (machine, await resolve(machine.Host, token))));
        var local = Array.FindAll(hosts, host => host.Addresses.Any(isLocal));
        if (listen.Host is not ("*" or "0.0.0.0" or "[::]"))
        {
            // Debian resolves a machine's own name to 127.0.1.1, whatever address the others know it by.
            var bound = Array.FindAll(local, host => host.Addresses.Contains(listen.ToEndPoint().Address));
            if (bound.Length > 0 || listen.IsLoopback)
            {
                local = bound;
            }
        }

        string[] unresolved = [.. hosts.Where(host => host.Addresses is []).Select(host => host.Machine.Host)];
        bool mayChange = !isLast && (local is [] ? hosts : local).Any(
            host => !IPAddress.TryParse(host.Machine.Host, out _) && !host.Addresses.Any(IPAddress.IsLoopback));
        return local switch
        {
            [var only] => (only.Machine, []),
            _ when mayChange => (null, unresolved),
            [] when unresolved.Length > 0 => (null, unresolved),
            [] => throw new StartupException(
                $"none of the URLs is this process, which listens at {listen.Host}:{listen.Port}. One needs that port "
                + "and a host with an address of this machine; --address sets the port."),
            _ => throw new StartupException(
                $"{string.Join(" and ", local.Select(host => host.Machine.Name))} are all this machine. Give each "
                + "process a port of its own, or an address with --address HOST:PORT."),
        };
    }

    public static async Task<IPAddress[]> ResolveAsync(string host, CancellationToken token)
    {
        try
        {
            return IPAddress.TryParse(host, out IPAddress? literal)
                ? [literal]
                : await Dns.GetHostAddressesAsync(host, token);
        }
        catch (System.ComponentModel.Win32Exception)
        {
            // Containers get their names when they start. The caller reports the host and asks again.
            return [];
        }
    }

    public static bool IsLocal(IPAddress address) => IPAddress.IsLoopback(address)
        || NetworkInterface.GetAllNetworkInterfaces()
            .Any(card => card.GetIPProperties().UnicastAddresses.Any(own => own.Address.Equals(address)));
}
