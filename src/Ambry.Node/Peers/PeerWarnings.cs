using System.Net;
using Ambry.Configuration;

namespace Ambry.Node.Peers;

/// <summary>Warnings about a port that serves unauthenticated peers. Pure.</summary>
internal static class PeerWarnings
{
    private const int MaxNamed = 8;

    /// <param name="unproven">The addresses with open unauthenticated connections.</param>
    public static IReadOnlyList<string> Of(ServerOptions options, IReadOnlyCollection<IPAddress> unproven)
    {
        if (!options.AllowsUnauthenticated)
        {
            return [];
        }

        var warnings = new List<string>();
        if (options.PeerListen is { IsLoopback: false } listen)
        {
            warnings.Add(
                $"anybody who reaches {listen.Host}:{listen.Port} can read and change everything: "
                + (options.ClusterSecret is null
                    ? "no cluster secret is set"
                    : $"{PeerSettings.SecretRequired.Name} is false"));
        }

        if (options.ClusterSecret is not null && unproven.Count > 0)
        {
            string[] addresses = [.. unproven.Select(address => address.ToString()).Order(StringComparer.Ordinal)];
            warnings.Add(
                $"processes at {string.Join(", ", addresses.Take(MaxNamed))}"
                + (addresses.Length > MaxNamed ? $" and {addresses.Length - MaxNamed} more addresses" : "")
                + " do not prove to have the cluster secret");
        }

        return warnings;
    }
}
