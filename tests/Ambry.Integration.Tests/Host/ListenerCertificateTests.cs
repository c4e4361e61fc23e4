using System.Net;
using System.Security.Cryptography.X509Certificates;
using Ambry.Configuration;
using Ambry.Control.Certificates;
using Ambry.Host;
using Ambry.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Host;

/// <summary>TLS on a listener: which protocols it speaks, and what it does when its files change.</summary>
public sealed class ListenerCertificateTests : IDisposable
{
    private const int CertificateTaken = 8030;

    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-tls-").FullName;
    private readonly PemPair _authority = CertificateMaker.MakeAuthority("Ours", Now, 9 * Day);
    private readonly FakeTimeProvider _clock = new(Now);

    private TlsFiles Files => new(Path.Combine(_folder, "tls.crt"), Path.Combine(_folder, "tls.key"));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("2.0", "HTTP/2")]
    [InlineData("1.1", "HTTP/1.1")]
    public async Task A_client_gets_the_protocol_that_it_speaks(string version, string protocol)
    {
        Write(MakePair());
        await using var app = await StartAsync();

        var (answer, _) = await AskAsync(app, Version.Parse(version));

        answer.ShouldBe($"{protocol} https");
    }

    [Fact]
    public async Task A_new_certificate_is_taken_over_once_both_files_fit()
    {
        PemPair first = MakePair();
        PemPair second = MakePair();
        Write(first);
        await using var app = await StartAsync();
        (await AskAsync(app)).Certificate.ShouldBe(Thumbprint(first));

        Write(second with { Key = first.Key });
        _clock.Advance(TimeSpan.FromSeconds(11));
        (await AskAsync(app)).Certificate.ShouldBe(Thumbprint(first));

        Write(second);
        (await AskAsync(app)).Certificate.ShouldBe(Thumbprint(first), "nobody looks again so soon");
        _clock.Advance(TimeSpan.FromSeconds(11));
        (await AskAsync(app)).Certificate.ShouldBe(Thumbprint(second));
    }

    [Theory]
    [InlineData(6, LogLevel.Warning)]
    [InlineData(8, LogLevel.Information)]
    public async Task An_end_that_is_near_is_a_warning(int days, LogLevel level)
    {
        Write(MakePair(days));
        var logs = new RecordingLogger();
        ListenerCertificate certificate = await LoadAsync();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Services.AddSingleton<ILoggerFactory>(logs);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, certificate.Secure));
        await using WebApplication app = builder.Build();
        await app.StartAsync();
        logs.Lines.Where(line => line.EventId == CertificateTaken).Select(line => line.Level).ShouldBe([level]);
    }

    [Fact]
    public async Task Files_that_are_no_certificate_with_its_key_are_a_fault_of_the_start()
    {
        await Should.ThrowAsync<StartupException>(() => LoadAsync());
        Write(new PemPair("none", "none"));
        (await Should.ThrowAsync<StartupException>(() => LoadAsync())).Message.ShouldContain("tls.crt");
        Write(MakePair() with { Key = MakePair().Key });
        await Should.ThrowAsync<StartupException>(() => LoadAsync());
    }

    private static string Thumbprint(PemPair pair)
    {
        using var certificate = X509Certificate2.CreateFromPem(pair.Certificate);
        return certificate.Thumbprint;
    }

    private static async Task<(string Answer, string Certificate)> AskAsync(WebApplication app, Version? version = null)
    {
        string seen = "";
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) =>
        {
            seen = ((X509Certificate2)certificate!).Thumbprint;
            return true;
        };
        using var client = new HttpClient(handler);
        string url = app.Services.GetRequiredService<IServer>().Features
            .Get<IServerAddressesFeature>()!.Addresses.Single();
        using var request = new HttpRequestMessage(HttpMethod.Get, url)
        {
            Version = version ?? HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using HttpResponseMessage answer = await client.SendAsync(request);
        return (await answer.Content.ReadAsStringAsync(), seen);
    }

    private Task<ListenerCertificate> LoadAsync() => ListenerCertificate.LoadAsync(Files, _clock, default);

    private async Task<WebApplication> StartAsync()
    {
        var address = new ListenAddress("127.0.0.1", 0) { IsSecure = true };
        WebApplication app = HttpServers.Create(address, _ => { }, LogLevel.None, await LoadAsync());
        app.Run(context => context.Response.WriteAsync($"{context.Request.Protocol} {context.Request.Scheme}"));
        await app.StartAsync();
        return app;
    }

    private PemPair MakePair(int days = 1)
    {
        using var signer = X509Certificate2.CreateFromPem(_authority.Certificate, _authority.Key);
        return CertificateMaker.MakeNode(signer, ["127.0.0.1"], Now, days * Day);
    }

    private void Write(PemPair pair)
    {
        File.WriteAllText(Files.Certificate, pair.Certificate + "\n" + _authority.Certificate);
        File.WriteAllText(Files.Key, pair.Key);
    }
}
