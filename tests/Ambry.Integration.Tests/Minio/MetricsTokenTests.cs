using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Ambry.Admin;
using Ambry.Admin.Metrics;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Host.Minio;
using Ambry.Host.Serving;
using Ambry.Node;
using Ambry.Node.Cluster;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Minio;

public sealed class MetricsTokenTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-token-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_token_lasts_as_long_as_its_root_key()
    {
        var options = DevDefaults.For(_folder) with
        {
            Minio = new MinioOptions(HasPublicMetrics: false, PublicUrl: null),
            SegmentBytes = DevLayout.SegmentBytesMin,
            Variables = name => name is "AMBRY_ACCESS_KEY" or "AMBRY_SECRET_KEY" ? "first-key" : null,
        };
        await using var node =
            await ServerNode.OpenAsync(options, Machine.Real, new NullLoggerFactory(), null, default);
        using var metrics = new MetricsText();
        var view = new ProcessView(new ReadinessState(), metrics, TimeProvider.System);
        var logs = NullLoggerFactory.Instance;
        var routes = new MinioRoutes(options, node, view, new(view, new AdminDispatcher([], view, logs), logs));
        var second = new RootCredentials("second-key", "second-key", FromEnvironment: true);
        var former = new Dictionary<string, string> { ["first-key"] = "first-key" };

        node.Secrets.Accounts!.UseRoot(second with { Former = former });
        (await ScrapeAsync(routes, "first-key"), await ScrapeAsync(routes, "second-key")).ShouldBe((200, 200));

        node.Secrets.Accounts.UseRoot(second);
        (await ScrapeAsync(routes, "first-key"), await ScrapeAsync(routes, "second-key")).ShouldBe((403, 200));
    }

    /// <summary>The Authorization header with a token such as `mc admin prometheus generate` makes.</summary>
    internal static string Bearer(string user, string secret, string issuer, long expiry)
    {
        string text = Encode("""{"alg":"HS512","typ":"JWT"}""") + "."
            + Encode($$"""{"iss":"{{issuer}}","sub":"{{user}}","exp":{{expiry}}}""");
        byte[] signature = HMACSHA512.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(text));
        return $"Bearer {text}.{Base64Url.EncodeToString(signature)}";
    }

    private static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));

    private static async Task<int> ScrapeAsync(MinioRoutes routes, string key)
    {
        var context = new DefaultHttpContext { Request = { Method = "GET", Path = "/minio/v2/metrics/node" } };
        context.Request.Headers.Authorization = Bearer(key, key, "prometheus", uint.MaxValue);
        await routes.InvokeAsync(context, _ => throw new InvalidOperationException("The gateway was called."));
        return context.Response.StatusCode;
    }
}
