using Ambry.Control;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Host;

/// <summary>An operator sets quotas with `ambryctl`, and a client runs into them.</summary>
public sealed class QuotaCommandTests(AmbryFixture fixture) : SharedStoreTest(fixture)
{
    [Fact]
    public async Task A_quota_counts_existing_objects_and_binds_until_it_is_removed()
    {
        await PutAsync("old", new byte[1000]);
        (await ControlAsync(0, $"quota set --bucket {Bucket} --bytes 1KiB")).ShouldContain("bytes 1KiB");

        ShouldBeError(await PutAsync("new", new byte[25]), 403, "QuotaExceeded");
        (await PutAsync("new", new byte[24])).Status.ShouldBe(200);
        (await ControlAsync(0, $"usage --bucket {Bucket} --json")).ShouldContain(
            """root","bytes":1024,"objects":2,"quota":{"bytes":1024,"objects":null}""");
        (await ControlAsync(0, "quota show")).ShouldContain("1.0 KiB");

        await ControlAsync(0, $"quota remove --bucket {Bucket}");
        (await PutAsync("more", new byte[25])).Status.ShouldBe(200);
    }

    [Theory]
    [InlineData(2, "--bytes 1", "either --bucket or --user")]
    [InlineData(2, "--user root", "--bytes, --objects or both")]
    [InlineData(1, "--user root --bytes 1.5GiB", "a whole number")]
    [InlineData(1, "--user root --objects=-1", "a whole number")]
    [InlineData(1, "--user nobody --bytes 1", "no user nobody")]
    [InlineData(1, "--bucket nothing --bytes 1", "no bucket nothing")]
    public async Task A_wrong_quota_is_refused_with_its_cause(int exit, string arguments, string cause) =>
        (await ControlAsync(exit, $"quota set {arguments}")).ShouldContain(cause);

    private async Task<string> ControlAsync(int exit, string line)
    {
        using var output = new StringWriter();
        string[] arguments = [.. line.Split(' '), "--admin", new Uri(Fixture.Ambry.AdminEndpoint).Authority];
        var streams = new ControlStreams(output, output, false, TimeProvider.System);
        (await ControlLine.RunAsync(arguments, streams, default)).ShouldBe(exit, output.ToString());
        return output.ToString();
    }
}
