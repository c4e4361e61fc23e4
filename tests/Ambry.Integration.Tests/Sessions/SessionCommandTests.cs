using Ambry.Control;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Sessions;

/// <summary>The names that `ambryctl session revoke` takes. <see cref="SessionTokenTests"/> has its effects.</summary>
public sealed class SessionCommandTests(AmbryFixture fixture) : SharedStoreTest(fixture)
{
    [Theory]
    [InlineData(0, "root", "the sessions of root are revoked")]
    [InlineData(0, AmbryProcess.AccessKey, "are revoked")]
    [InlineData(0, "ASIAAAAAAAAAAAAAAAAA", "are revoked")]
    [InlineData(0, "root --json", "\"name\":\"root\"")]
    [InlineData(0, "--all", "all sessions are revoked")]
    [InlineData(1, "root/nobody", "no account, user, role or access key 'root/nobody'")]
    [InlineData(1, "arn:aws:sts::000000000000:assumed-role/r/work", "no account, user, role or access key")]
    [InlineData(2, "root --all", "either a name or --all")]
    public async Task A_revocation_names_its_target(int exit, string words, string expected)
    {
        using var output = new StringWriter();
        string admin = new Uri(Fixture.Ambry.AdminEndpoint).Authority;
        var streams = new ControlStreams(output, output, false, TimeProvider.System);

        int actual = await ControlLine.RunAsync(
            ["session", "revoke", .. words.Split(' '), "--admin", admin], streams, default);

        output.ToString().ShouldContain(expected);
        actual.ShouldBe(exit);
    }
}
