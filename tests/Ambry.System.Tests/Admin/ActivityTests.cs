using System.Security.Cryptography;
using System.Text;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Admin;

/// <summary>`ambryctl log`, `trace` and `top` against real processes.</summary>
public sealed class ActivityTests : IAsyncLifetime
{
    private readonly AmbryProcess _ambry = new();

    private SignedClient S3 => new(_ambry);

    public async Task InitializeAsync()
    {
        await _ambry.StartAsync("--lifecycle-day", "1s");
        await S3.SendAsync("PUT", "/media");
    }

    public async Task DisposeAsync() => await _ambry.DisposeAsync();

    [Fact]
    public async Task Deletions_admin_changes_and_bucket_logs_survive_a_stop()
    {
        await SetAsync("policy", """
            {"Statement": {"Effect": "Allow", "Principal": {"Service": "logging.s3.amazonaws.com"},
             "Action": "s3:PutObject", "Resource": "arn:aws:s3:::media/*"}}
            """);
        await SetAsync("logging", "<BucketLoggingStatus><LoggingEnabled><TargetBucket>media</TargetBucket>"
            + "<TargetPrefix>log/</TargetPrefix></LoggingEnabled></BucketLoggingStatus>");
        await S3.SendAsync("GET", "/media/a\u001b\nb");
        await S3.SendAsync("DELETE", "/media/a\u001b\nb");
        await RunAsync("user", "add", "--id", "ann");

        (await _ambry.TerminateAsync()).ShouldBe(0);
        await _ambry.StartAsync();

        string line = (await RunAsync("log", "--bucket", "media", "--key", "a\u001b\nb", "--since", "1h")).Trim();
        line.ShouldContain($"204  root ({AmbryProcess.AccessKey})  127.0.0.1  DeleteObject  media/a\\u001b\\u000ab");
        line.ShouldNotContain("\n");
        (await RunAsync("log", "--json", "--limit", "1")).ShouldMatch("\"api\":\"admin\".*ann");
        (await S3.SendAsync("GET", "/media")).Text.ShouldContain("<Key>log/");
    }

    [Fact]
    public async Task A_removal_by_a_lifecycle_rule_names_the_rule()
    {
        await S3.SendAsync("PUT", "/media/old", body: [1]);
        await SetAsync("lifecycle", "<LifecycleConfiguration><Rule><ID>tidy</ID><Filter/><Status>Enabled</Status>"
            + "<Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>");

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!(await RunAsync("log", "--key", "old")).Contains("lifecycle  DeleteObject  media/old rule tidy"))
        {
            limit.Token.ThrowIfCancellationRequested();
        }
    }

    [Fact]
    public async Task Trace_and_top_cover_several_gateways_and_metrics_name_only_existing_buckets()
    {
        await using var second = new AmbryProcess();
        await second.StartAsync("--access-log-mode", "off");
        Task<string> trace = RunAsync("trace", "--errors", "--count", "1", "--admin", second.AdminEndpoint);
        Task<string> top = RunAsync("top", "--by", "bucket", "--count", "2", "--admin", second.AdminEndpoint);

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!trace.IsCompleted || !top.IsCompleted)
        {
            limit.Token.ThrowIfCancellationRequested();
            await S3.SendAsync("GET", "/media");
            await new SignedClient(second).SendAsync("GET", "/absent/k");
        }

        (await trace).ShouldMatch($":{second.AdminPort}  404 NoSuchBucket .* GetObject  absent/k");
        (await top).ShouldContain(" media\n");
        (await top).ShouldContain(" absent\n");
        using var http = new HttpClient();
        (await http.GetStringAsync($"{_ambry.AdminEndpoint}/metrics"))
            .ShouldMatch("ambry_gateway_traffic_sent_bytes_total.*name=\"media\"");
        (await http.GetStringAsync($"{second.AdminEndpoint}/metrics")).ShouldNotContain("name=\"absent\"");
    }

    private async Task SetAsync(string selector, string document)
    {
        byte[] body = Encoding.UTF8.GetBytes(document);
        RawResponse answer = await S3.SendAsync(
            "PUT", "/media", [(selector, "")], [("Content-MD5", Convert.ToBase64String(MD5.HashData(body)))], body);
        answer.Text.ShouldBeEmpty();
    }

    private Task<string> RunAsync(params string[] words) =>
        Programs.ControlAsync([.. words, "--admin", _ambry.AdminEndpoint]).ShouldExitAsync(0);
}
