using System.Text.Json.Nodes;
using Ambry.Configuration;
using Ambry.Host;
using Ambry.Identity.Kms;
using Ambry.Integration.Tests.Support;
using Ambry.Network;
using Ambry.S3.Errors;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Integration.Tests.Host;

/// <summary>Against an imitation of Vault's answers; the suite `vault` of compat-tests uses a real one.</summary>
public sealed class VaultTransitTests : IAsyncLifetime
{
    private static readonly byte[] DataKey = TestContent.Bytes(1, 32);

    private WebApplication _server = null!;
    private VaultTransit _vault = null!;

    public async Task InitializeAsync()
    {
        _server = HttpServers.Create(new ListenAddress("127.0.0.1", 0), _ => { }, LogLevel.None);
        _server.Run(AnswerAsync);
        await _server.StartAsync();
        _vault = new VaultTransit(new Uri($"{_server.Urls.First()}/v1/transit/"), OutboundNetwork.Direct);
    }

    public async Task DisposeAsync()
    {
        _vault.Dispose();
        await _server.DisposeAsync();
    }

    [Theory]
    [InlineData("behind-proxy")]
    [InlineData("derived")]
    public async Task A_data_key_comes_back(string key)
    {
        byte[] wrapped = await _vault.WrapAsync(key, DataKey, [1, 2], default);

        (await _vault.UnwrapAsync(key, wrapped, [1, 2], default)).ShouldBe(DataKey);
    }

    [Fact]
    public async Task A_refusal_gives_the_reason_of_Vault()
    {
        (await Should.ThrowAsync<S3Exception>(async () => await _vault.WrapAsync("signing", DataKey, [], default)))
            .Message.ShouldEndWith("message encryption not supported for key type ed25519");
        (await Should.ThrowAsync<IOException>(async () => await _vault.WrapAsync("sealed", DataKey, [], default)))
            .Message.ShouldEndWith("Vault is sealed");
        (await Should.ThrowAsync<IOException>(async () => await _vault.WrapAsync("html", DataKey, [], default)))
            .Message.ShouldEndWith("status 502.");
    }

    [Theory]
    [InlineData("team.objects", 0)]
    [InlineData("..", 1)]
    [InlineData("a/../b", 1)]
    public async Task A_transit_key_may_have_dots_but_is_no_path(string key, int exit)
    {
        await using var ambry = new InProcessServer();
        string token = Path.Combine(ambry.DataFolder, "token");
        await File.WriteAllTextAsync(token, "a-token");
        await ambry.StartAsync(
            "--segment-size", "8MiB", "--vault-address", _server.Urls.First(), "--vault-token-file", token);

        string admin = $"127.0.0.1:{ambry.AdminPort}";
        await Programs.ControlAsync("kms", "create", "outer", "--vault-key", key, "--admin", admin)
            .ShouldExitAsync(exit);
    }

    /// <summary>The ciphertext is the plaintext behind the context, which only a derived key uses.</summary>
    private static async Task AnswerAsync(HttpContext context)
    {
        string key = context.Request.Path.Value!.Split('/')[^1];
        JsonNode body = (await JsonNode.ParseAsync(context.Request.Body))!;
        string prefix = $"vault:v1:{(key == "derived" ? (string?)body["context"] : "")}:";
        (context.Response.StatusCode, string answer) = key switch
        {
            "behind-proxy" when context.Request.Headers["X-Vault-Request"] != "true" =>
                Error(412, "missing 'X-Vault-Request' header"),
            "derived" when body["context"] is null => Error(400, "missing 'context' for key derivation"),
            "signing" => Error(400, "message encryption not supported for key type ed25519"),
            "sealed" => Error(503, "Vault is sealed"),
            "html" => (502, "<html>Bad Gateway</html>"),
            _ when (string?)body["plaintext"] is { } plain => Data("ciphertext", prefix + plain),
            _ => Data("plaintext", ((string)body["ciphertext"]!).Replace(prefix, "", StringComparison.Ordinal)),
        };
        await context.Response.WriteAsync(answer);

        static (int, string) Error(int status, string text) => (status, $"{{\"errors\":[\"{text}\"]}}");
        static (int, string) Data(string name, string value) => (200, $"{{\"data\":{{\"{name}\":\"{value}\"}}}}");
    }
}
