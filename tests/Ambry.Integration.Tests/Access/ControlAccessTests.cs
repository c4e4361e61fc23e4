using System.Security.Cryptography.X509Certificates;
using Ambry.Configuration;
using Ambry.Control;
using Ambry.Control.Certificates;

namespace Ambry.Integration.Tests.Access;

/// <summary>How `ambryctl` gets through to a listener: with TLS, and with a token from where it is kept.</summary>
public sealed class ControlAccessTests : IDisposable
{
    private const string Token = "0123456789abcdef";

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-access-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("", true)]
    [InlineData("https://", true)]
    [InlineData("https://", false)]
    public async Task It_speaks_tls_and_trusts_the_authority_that_it_is_given(string scheme, bool isTrusted)
    {
        await using AdminListener admin = await StartAsync();
        string ca = isTrusted ? PathOf("authority.pem") : PathOf("other.pem");
        if (!isTrusted)
        {
            await File.WriteAllTextAsync(ca, MakeAuthority().Certificate);
        }

        (int exit, string said) = await RunAsync(
            "user", "remove", "x", "--admin", $"{scheme}127.0.0.1:{admin.Port}", "--ca", ca, "--token", Token);

        exit.ShouldBe(isTrusted ? 0 : 1, said);
        said.ShouldContain(isTrusted ? "admin" : "not reachable");
        said.Contains("certificate", StringComparison.Ordinal).ShouldBe(!isTrusted, said);
    }

    [Fact]
    public async Task It_reads_the_token_from_a_file()
    {
        await using AdminListener admin = await AdminListener.StartAsync([AdminTokenSetting.First(Token)]);
        await File.WriteAllTextAsync(PathOf("token"), Token + "\n");
        string[] words = ["user", "remove", "x", "--admin", $"127.0.0.1:{admin.Port}", "--token"];

        (await RunAsync([.. words, "@" + PathOf("token")])).ShouldBe((0, "admin"));
        (await RunAsync([.. words, "@" + PathOf("none")])).Exit.ShouldBe(2);
    }

    private static PemPair MakeAuthority() =>
        CertificateMaker.MakeAuthority("Ours", TimeProvider.System.GetUtcNow(), TimeSpan.FromDays(1));

    private static async Task<(int Exit, string Said)> RunAsync(params string[] words)
    {
        using var said = new StringWriter();
        int exit = await ControlLine.RunAsync(
            words, new ControlStreams(said, said, ErrorIsTerminal: false, TimeProvider.System), default);
        return (exit, said.ToString().Trim());
    }

    private string PathOf(string name) => Path.Combine(_folder, name);

    private async Task<AdminListener> StartAsync()
    {
        PemPair authority = MakeAuthority();
        using var signer = X509Certificate2.CreateFromPem(authority.Certificate, authority.Key);
        PemPair own = CertificateMaker.MakeNode(
            signer, ["127.0.0.1"], TimeProvider.System.GetUtcNow(), TimeSpan.FromDays(1));
        await File.WriteAllTextAsync(PathOf("authority.pem"), authority.Certificate);
        await File.WriteAllTextAsync(PathOf("tls.crt"), own.Certificate);
        await File.WriteAllTextAsync(PathOf("tls.key"), own.Key);
        return await AdminListener.StartAsync(
            [AdminTokenSetting.First(Token)],
            await ListenerCertificate.TryLoadAsync(new TlsFiles(PathOf("tls.crt"), PathOf("tls.key")), default));
    }
}
