using Ambry.Configuration;
using Ambry.Host.Encryption;
using Ambry.Node.Credentials;

namespace Ambry.Integration.Tests.Host;

public sealed class EncryptionSettingsTests
{
    [Theory]
    [InlineData("https://vault.example:8200", "https://vault.example:8200/v1/transit/")]
    [InlineData("http://127.0.0.1:8200/v1/team/keys", "http://127.0.0.1:8200/v1/team/keys/")]
    [InlineData("http://vault.example", null)]
    [InlineData("vault.example:8200", null)]
    public void Vault_needs_TLS_beyond_the_loopback(string address, string? engine) =>
        (EncryptionSettings.ParseEngine(address)?.AbsoluteUri).ShouldBe(engine);

    [Fact]
    public async Task A_command_supplies_the_ring()
    {
        string key = new('c', 64);

        var environment = await KeyRingCommand.ExtendEnvironmentAsync(["echo", key], _ => null, default);

        environment(KeyRingFile.Variable).ShouldBe(key + "\n");
    }

    [Theory]
    [InlineData("false", "exit code is 1")]
    [InlineData("true", "hexadecimal digits")]
    [InlineData("yes", "too long")]
    [InlineData("no-such-program", "no-such-program")]
    public async Task A_failing_command_stops_the_start(string program, string cause) =>
        (await Should.ThrowAsync<StartupException>(KeyRingCommand.ExtendEnvironmentAsync(
            [program], _ => null, default)))
            .Message.ShouldContain(cause);
}
