using System.Net;
using System.Text;
using Ambry.Configuration;
using Ambry.Integration.Tests.Support;
using Ambry.Node.Peers;

namespace Ambry.Integration.Tests.Host;

public sealed class PeerWarningsTests
{
    private const string Offered = """ "clusterSecret": {"file": "/s", "required": false}""";

    private static readonly IPAddress[] Others = [IPAddress.Parse("10.0.0.9"), IPAddress.Parse("10.0.0.2")];

    [Theory]
    [InlineData("""{"host": "127.0.0.1", "port": 6001}""", null)]
    [InlineData("""{"host": "10.0.0.1", "port": 6001}""", "10.0.0.1:6001")]
    [InlineData("""{"host": "node-1", "port": 6001}""", "*:6001")]
    [InlineData("""{"host": "node-1", "port": 6001, "listen": "127.0.0.1:7001"}""", null)]
    public void A_port_that_takes_anybody_is_told_unless_only_this_machine_reaches_it(string node, string? told)
    {
        IReadOnlyList<string> warnings = PeerWarnings.Of(Read(node, null), Others);

        warnings.ShouldBe(told is null
            ? []
            : [$"anybody who reaches {told} can read and change everything: no cluster secret is set"]);
    }

    [Fact]
    public void Who_lacks_a_secret_that_is_offered_is_named()
    {
        const string node = """{"host": "10.0.0.1", "port": 6001}""";

        PeerWarnings.Of(Read(node, Offered), Others).ShouldBe(
        [
            "anybody who reaches 10.0.0.1:6001 can read and change everything: clusterSecret.required is false",
            "processes at 10.0.0.2, 10.0.0.9 do not prove to have the cluster secret",
        ]);
        PeerWarnings.Of(Read(node, """ "clusterSecret": {"file": "/s"}"""), []).ShouldBeEmpty();
    }

    private static ServerOptions Read(string node, string? more)
    {
        string file = $$"""
            {"roles": ["data"], "node": {{node}}, "dataCenter": 1, "dataDir": "d", "admin": "127.0.0.1:6101"
            {{(more is null ? "" : "," + more)}}}
            """;
        ServerOptionsResult read = NodeFile.Read(Encoding.UTF8.GetBytes(file), "/etc", _ => null);
        return read.Options.ShouldNotBeNull(string.Join("; ", read.Faults));
    }
}
