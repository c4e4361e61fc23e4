using Ambry.Host.Connections;
using Ambry.Integration.Tests.Support;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Ambry.Integration.Tests.Host;

public sealed class DirectSendTests
{
    [Theory]
    [InlineData("11.0.0+abc", "11.0.0", true)]
    [InlineData("11.0.0-servicing.26422.108+abc", "11.0.0+abc", true)]
    [InlineData("11.0.0-rtm.26529.118+abc", "11.0.0+abc", true)]
    [InlineData("11.0.0", "11.0.01", false)]
    [InlineData("11.0.99", "11.0.0", false)]
    [InlineData("11.0.0-rc.1+abc", "11.0.0", false)]
    [InlineData("11.0.0", null, false)]
    public void Both_the_runtime_and_the_web_server_must_be_tested(string runtime, string? server, bool isTested) =>
        DirectSend.IsTested(runtime, server).ShouldBe(isTested);

    [Theory]
    [InlineData(null, true, true)]
    [InlineData("", false, false)]
    [InlineData("auto", false, false)]
    [InlineData("Off ", true, false)]
    [InlineData("on", false, true)]
    public void The_variable_overrides_the_list_of_tested_runtimes(string? setting, bool isTested, bool isOn) =>
        DirectSend.Decide(setting, isTested).ShouldBe(isOn);

    [Fact]
    public void The_running_framework_is_recognized_by_the_names_of_its_folders()
    {
        static string? FolderOf(Type type) => Path.GetFileName(Path.GetDirectoryName(type.Assembly.Location));

        DirectSend.IsRuntimeTested.ShouldBe(
            DirectSend.IsTested(FolderOf(typeof(object)), FolderOf(typeof(KestrelServerOptions))));
    }

    [Fact]
    public async Task An_unknown_value_stops_the_start_and_names_the_known_ones()
    {
        await using var ambry = new AmbryProcess { Variables = { [DirectSend.Variable] = "of" } };

        (await ambry.RunAsync()).ShouldBe(1);

        ambry.Output.ToString().ShouldContain("AMBRY_DIRECT_SEND must be on, off or auto.");
    }
}
