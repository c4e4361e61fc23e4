using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using Ambry.Disks.Processes;

namespace Ambry.Control.Access;

/// <summary>
/// Adds the generated token to requests for a server on this machine, unless they have one. A token goes only to a
/// listener of the user who owns it, so another user who takes the port while the server is down cannot get it. It
/// works only on Linux. Thread safe.
/// </summary>
internal sealed class LocalToken(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const string FileName = "admin-token";
    private const string DefaultFolder = "ambry-data";
    private const string ServiceFolder = "/var/lib/ambry";
    private const int FileBytesMax = 64 * 1024;

    /// <summary>A look takes milliseconds, and some verbs send thousands of requests.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, (string? Token, long At)> _byAuthority = [];

    /// <summary>Returns the user who owns every listening socket; null if there is no such user.</summary>
    internal static uint? OwnerOf(IEnumerable<TcpSocket> sockets) =>
        sockets.Where(one => one.IsListening).Select(one => one.User).Distinct().ToList() is [var user] ? user : null;

    /// <summary>Several servers may listen at one port, each on its own loopback address.</summary>
    internal static TcpSocket ListenerOf(Uri url, List<TcpSocket> listeners)
    {
        IPAddress address = IPAddress.TryParse(url.DnsSafeHost, out IPAddress? given) ? given : IPAddress.Loopback;
        return listeners.Find(listener => listener.Local.Address.Equals(address)) ?? listeners[0];
    }

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request is { Headers.Authorization: null, RequestUri.IsLoopback: true }
            && Find(request.RequestUri) is { } token)
        {
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        }

        return base.SendAsync(request, cancellationToken);
    }

    /// <summary>A server keeps the file "lock" of each of its folders open.</summary>
    private static IEnumerable<string> FoldersOf(TcpSocket listener) => LinuxProcess.List()
        .Where(process => process.User == listener.User)
        .Select(process => process.ListOpenFiles())
        .FirstOrDefault(files => files?.Contains(LinuxProcess.NameOf(listener)) == true)
        ?.Where(file => Path.GetFileName(file) == "lock")
        .Select(file => Path.GetDirectoryName(file)!)

        // The Debian service has a capability, which hides its files from other processes of its user.
        ?? [ServiceFolder];

    private static string? Read(string folder, uint user)
    {
        try
        {
            var entry = new FileInfo(Path.Combine(folder, FileName));
            if (entry is not { Exists: true, Length: > 0 and <= FileBytesMax })
            {
                return null;
            }

            using FileStream file = entry.OpenRead();
            using var text = new StreamReader(file);
            bool isOwn = LinuxProcess.FindOwn()?.User == user || LinuxProcess.FindOwner(file.SafeFileHandle) == user;
            return isOwn && text.ReadLine()?.Trim() is { Length: > 0 } line && line.All(c => c is >= ' ' and <= '~')
                ? line
                : null;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // Another user's store, or a failed disk of a set.
            return null;
        }
    }

    private string? Find(Uri url) =>
        _byAuthority.TryGetValue(url.Authority, out var known) && TimeProvider.System.GetElapsedTime(known.At) < KeptFor
            ? known.Token
            : (_byAuthority[url.Authority] = (Look(url), TimeProvider.System.GetTimestamp())).Token;

    private static string? Look(Uri url)
    {
        try
        {
            List<TcpSocket> listeners = TcpSocket.AtPort(url.Port).FindAll(socket => socket.IsListening);
            if (OwnerOf(listeners) is not { } user)
            {
                return null;
            }

            return FoldersOf(ListenerOf(url, listeners))
                .Append(DefaultFolder)
                .Select(folder => Read(folder, user))
                .FirstOrDefault(found => found is not null);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // The system hides its tables, so the token must be given.
            return null;
        }
    }
}
