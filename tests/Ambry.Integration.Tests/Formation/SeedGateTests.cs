using System.Net;
using Ambry.Configuration;
using Ambry.Host.Formation;
using Ambry.Node.Formation;
using Microsoft.AspNetCore.Http;

namespace Ambry.Integration.Tests.Formation;

/// <summary>The machine b runs, c and mapped are down, and new waits for a seed. No test opens a socket.</summary>
public sealed class SeedGateTests
{
    private static readonly ClusterLine Line = ClusterLine.Parse(["http://a/d", "http://b/d", "http://c/d"], 9000);

    [Theory]
    [InlineData("new", null)]
    [InlineData("c", null)]
    [InlineData("mapped", null)]
    [InlineData("b", "the process at b:9000 has not asked to join")]
    [InlineData("alias", "the process at alias:9000 has not asked to join")]
    [InlineData("stranger", "stranger:9000 does not answer under that name")]
    public async Task Only_a_waiting_machine_or_a_silent_member_gets_the_seed(string host, string? refusal) =>
        (await AskAsync(From("10.0.0.9"), host)).ShouldBe(refusal);

    [Theory]
    [InlineData("11.0.0.9", "10.0.0.1", null, false)]
    [InlineData("11.0.0.9", "12.0.0.1", null, true)]
    [InlineData("::ffff:11.0.0.9", "10.0.0.1", "11.0.0.0/24", true)]
    [InlineData("10.0.1.9", "10.0.0.1", "10.0.0.0/24", false)]
    public async Task The_caller_must_be_in_the_machines_network(string from, string own, string? listed, bool gets) =>
        (await AskAsync(From(from), "new", own, listed) is null).ShouldBe(gets);

    [Theory]
    [InlineData("HTTP/1.1", "X-Forwarded-For")]
    [InlineData("HTTP/1.1", "Via")]
    [InlineData("HTTP/1.0", "Host")]
    public async Task No_seed_passes_a_proxy(string protocol, string header)
    {
        DefaultHttpContext http = From("10.0.0.9");
        (http.Request.Protocol, http.Request.Headers[header]) = (protocol, "10.0.0.8");

        (await AskAsync(http, "new"))!.ShouldContain("proxy");
    }

    private static DefaultHttpContext From(string address) =>
        new() { Connection = { RemoteIpAddress = IPAddress.Parse(address) } };

    private static Task<string?> AskAsync(HttpContext http, string host, string own = "10.0.0.1", string? listed = null)
    {
        var gate = new SeedGate(
            Line,
            listed is null ? [] : [IPNetwork.Parse(listed)],
            (_, _) => Task.FromResult<IPAddress[]>([IPAddress.Parse(own)]),
            (machine, _) => Task.FromResult<FormationReply?>(machine.Host switch
            {
                "new" or "alias" => new("new:9000", MachineState.Starting),
                "b" => new("b:9000", MachineState.Formed),
                _ => null,
            }))
        {
            ListMapped = () => ["mapped:9000"],
        };
        return gate.FindRefusalAsync(http, new(host, 9000, []));
    }
}
