using Ambry.Faults.Plans;
using Ambry.Faults.Targets;

namespace Ambry.SystemTests.Faults;

public sealed class ClusterFileTests
{
    private const string Sample = """
        {
          // One node is enough.
          "endpoint": "http://127.0.0.1:9000",
          "nodes": [
            {
              "name": "n1", "role": "data", "admin": "127.0.0.1:9001",
              "faults": { "Kill": { "begin": "kill-n1", "end": "start-n1" } },
            },
          ],
        }
        """;

    [Theory]
    [InlineData("")]
    [InlineData("\uFEFF")]
    public void A_cluster_is_read_as_people_save_it(string start)
    {
        ClusterFile file = ClusterFile.Parse(start + Sample.ReplaceLineEndings("\r\n"));

        file.Endpoint.ShouldBe(new Uri("http://127.0.0.1:9000"));
        file.Region.ShouldBe("us-east-1");
        CommandNode node = file.Nodes.ShouldHaveSingleItem();
        node.Target.Faults.ShouldBe([FaultKind.Kill]);
        node.Commands[FaultKind.Kill].ShouldBe(new FaultCommands("kill-n1", "start-n1"));
    }

    [Theory]
    [InlineData("\"http://127.0.0.1:9000\"", "\"127.0.0.1:9000\"", "endpoint")]
    [InlineData("\"Kill\"", "\"murder\"", "'murder' is no fault; there are stop, kill, pause")]
    [InlineData("\"end\"", "\"and\"", "n1: 'end' is missing")]
    [InlineData("\"role\": \"data\"", "\"role\": 7", "describes no cluster")]
    [InlineData("\"nodes\"", "\"notes\"", "nodes")]
    public void What_is_wrong_is_named(string right, string wrong, string expected) =>
        Should.Throw<FaultException>(() => ClusterFile.Parse(Sample.Replace(right, wrong, StringComparison.Ordinal)))
            .Message.ShouldContain(expected);
}
