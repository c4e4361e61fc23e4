using Ambry.Host;

namespace Ambry.Integration.Tests.Host;

public sealed class RuntimeProfileTests
{
    [Theory]
    [InlineData("--data /d", nameof(RuntimeProfile.SingleProcess))]
    [InlineData("dev --config node.json", nameof(RuntimeProfile.SingleProcess))]
    [InlineData("server /d", nameof(RuntimeProfile.SingleProcess))]
    [InlineData("server /d --config node.json", nameof(RuntimeProfile.SingleProcess))]
    [InlineData("server --config node.json", nameof(RuntimeProfile.ClusterNode))]
    [InlineData("restore --data /d", nameof(RuntimeProfile.Default))]
    public void The_command_line_alone_chooses_the_profile(string line, string profile) =>
        ProcessRuntime.ProfileOf(CommandLine.Parse(line.Split(' ')).Parsed).ToString().ShouldBe(profile);
}
