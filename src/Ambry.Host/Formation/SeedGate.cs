using System.Net;
using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Gateway.Pipeline;
using Ambry.Network;
using Ambry.Node.Formation;
using Microsoft.AspNetCore.Http;

namespace Ambry.Host.Formation;

/// <summary>
/// Decides whether a caller with the root keys gets the seed. Every client reaches the S3 port, so the caller must also
/// be in the machines' network, and be a machine that needs a seed. Thread safe.
/// </summary>
/// <param name="networks">The key joinFrom.</param>
/// <param name="resolve">Returns no addresses for an unknown host.</param>
/// <param name="tryAsk">Returns null if the machine does not answer.</param>
internal sealed class SeedGate(
    ClusterLine line,
    IReadOnlyList<IPNetwork> networks,
    Func<string, CancellationToken, Task<IPAddress[]>> resolve,
    Func<LineMachine, CancellationToken, Task<FormationReply?>> tryAsk)
{
    /// <summary>Returns the names of the machines in the cluster map. Set once, before a seed is served.</summary>
    public Func<IEnumerable<string>> ListMapped { get; set; } = () => [];

    /// <summary>Returns null to admit the caller, and else the reason for both operators.</summary>
    public async Task<string?> FindRefusalAsync(HttpContext http, LineMachine caller)
    {
        if (LocalCaller.FindForwarding(http.Request) is not null
            || ClientOrigin.Of(http, []).Address is not { } address)
        {
            return "the request came through a proxy, and machines must call each other directly";
        }

        if (networks.Count > 0 && !networks.Any(network => network.Contains(address)))
        {
            return $"joinFrom does not list {address}";
        }

        if (networks.Count == 0 && OutboundGuard.IsPublic(address) && !await IsLinePublicAsync(http.RequestAborted))
        {
            return $"{address} is public and the cluster is not; list the machines' networks in joinFrom";
        }

        // A member with outdated folders asks before it listens. An empty machine listens while it asks.
        bool isMember = line.Machines.Select(one => one.Name).Concat(ListMapped()).Contains(caller.Name);
        return await tryAsk(caller, http.RequestAborted) switch
        {
            { State: MachineState.Starting } reply when reply.Machine == caller.Name => null,
            null when isMember => null,
            null => $"{caller.Name} does not answer under that name",
            _ => $"the process at {caller.Name} has not asked to join",
        };
    }

    private async Task<bool> IsLinePublicAsync(CancellationToken token) =>
        (await Task.WhenAll(line.Machines.Select(machine => resolve(machine.Host, token))))
            .Any(addresses => addresses.Any(OutboundGuard.IsPublic));
}
