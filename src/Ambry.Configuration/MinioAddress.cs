using System.Net;

namespace Ambry.Configuration;

/// <summary>Reads an address as MinIO takes it: the host may be absent, or a name of this machine.</summary>
internal static class MinioAddress
{
    /// <param name="origin">The flag or variable, for the error.</param>
    /// <exception cref="StartupException">The text is no address, or its host is unknown.</exception>
    public static async Task<ListenAddress> ParseAsync(string text, string origin, CancellationToken token)
    {
        if (text.Split(':') is [var name and not "localhost", var port]
            && Uri.CheckHostName(name) == UriHostNameType.Dns)
        {
            text = $"{await ResolveAsync(name, origin, token)}:{port}";
        }

        return ListenAddress.TryParse(text.StartsWith(':') ? $"*{text}" : text, out var address, out string fault)
            ? address!
            : throw new StartupException($"{origin}: {fault}");
    }

    /// <summary>Prefers IPv4, which every container network has.</summary>
    private static async Task<string> ResolveAsync(string name, string origin, CancellationToken token)
    {
        try
        {
            string[] found = Array.ConvertAll(await Dns.GetHostAddressesAsync(name, token), one => one.ToString());
            return Array.Find(found, one => !one.Contains(':'))
                ?? (found is [var first, ..] ? $"[{first}]" : throw Unknown(null));
        }
        catch (System.ComponentModel.Win32Exception fault)
        {
            throw Unknown(fault.Message);
        }

        StartupException Unknown(string? cause) =>
            new($"{origin}: the host '{name}' has no address{(cause is null ? "" : $": {cause}")}.");
    }
}
