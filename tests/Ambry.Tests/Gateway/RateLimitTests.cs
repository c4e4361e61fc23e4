using System.Text;
using Ambry.Gateway;
using Ambry.Gateway.Limits;
using Ambry.Tests.S3.Auth;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>The limits' timer stands still unless a test moves it, so no bucket fills up again by itself.</summary>
public sealed class RateLimitTests : GatewayTest
{
    private const int Second = 16 * 1024;
    private const string Stranger = GatewayWorld.StrangerKey;

    private static readonly string Content = string.Concat(Enumerable.Range(0, 6_000));

    private readonly FakeTimeProvider _timer = new();
    private ulong _version;

    private protected override GatewayOptions Options => new() { RateLimits = new RateLimits(_timer) };

    private RateLimits Limits => World.Options.RateLimits!;

    [Theory]
    [InlineData(RateRule.Key, GatewayWorld.AccessKey)]
    [InlineData(RateRule.Account, GatewayOptions.DefaultAccountId)]
    [InlineData(RateRule.Bucket, "bucket")]
    public async Task Only_valid_requests_spend_an_allowance(string scope, string id)
    {
        Set(new RateRule(scope, id, id, Requests: 2));
        for (int i = 0; i < 3; i++)
        {
            (await PresignedAsync("wrong secret")).Status.ShouldBe(403);
            (await World.SendAsync("GET", "/bucket/a", accessKey: Stranger)).Status.ShouldBe(403);
        }

        (await PresignedAsync(GatewayWorld.Secret)).Status.ShouldBe(200);
        (await World.GetAsync("/bucket/a")).Status.ShouldBe(200);
        Answer refused = await World.PutAsync("/bucket/b", "b");

        (refused.Status, refused.Code, refused["Retry-After"]).ShouldBe((503, "SlowDown", "1"));
        Set();
        (await World.GetAsync("/bucket/b")).Status.ShouldBe(404);
    }

    [Fact]
    public async Task A_copy_counts_at_its_source_and_another_rule_refills_nothing()
    {
        await World.CreateBucketAsync("other");
        var rule = new RateRule(RateRule.Bucket, "", "bucket", Requests: 1);
        Set(rule);

        (await World.PutAsync("/other/b", "", ("x-amz-copy-source", "bucket/a"))).Status.ShouldBe(200);
        Set(rule, rule with { Id = "third" });
        (await World.GetAsync("/bucket/a")).Status.ShouldBe(503);
    }

    [Fact]
    public async Task A_websites_visitors_count_for_its_bucket()
    {
        await OpenAsync();
        Set(new RateRule(RateRule.Bucket, "", "bucket", Requests: 1));

        (await VisitAsync()).Status.ShouldBe(200);
        (await VisitAsync()).Status.ShouldBe(503);
    }

    [Theory]
    [InlineData("get", false)]
    [InlineData("website", false)]
    [InlineData("archive", false)]
    [InlineData("copy", false)]
    [InlineData("copy", true)]
    [InlineData("put", true)]
    [InlineData("form", true)]
    public async Task A_transfer_waits_for_its_bytes_and_follows_a_change(string way, bool isUpload)
    {
        await OpenAsync();
        Set(new RateRule(RateRule.Bucket, "", "bucket", null, isUpload ? Second : null, isUpload ? null : Second));
        Rate rate = Limits.Find(RateRule.Bucket, "bucket")!.All.Single();

        Task<string> transfer = TransferAsync(way);
        SpinWait.SpinUntil(() => transfer.IsCompleted || rate.CountAwaited() > 0);
        transfer.IsCompleted.ShouldBeFalse();
        Set();

        (await transfer).ShouldBe(Content);
    }

    [Fact]
    public async Task An_object_larger_than_a_seconds_bytes_passes()
    {
        Set(new RateRule(RateRule.Bucket, "", "bucket", null, Content.Length - 500, Content.Length - 500));

        Task<string> transfer = TransferAsync("put");
        SpinWait.SpinUntil(() =>
        {
            _timer.Advance(TimeSpan.FromMilliseconds(20));
            return transfer.IsCompleted;
        });

        (await transfer).ShouldBe(Content);
    }

    [Fact]
    public async Task A_backlog_of_downloads_refuses_only_further_downloads()
    {
        Set(new RateRule(RateRule.Bucket, "", "bucket", DownloadBytes: Second));
        Rate rate = Limits.Find(RateRule.Bucket, "bucket")!.Download!;
        Task running = Task.WhenAll(Enumerable.Range(0, 6).Select(_ => rate.TakeAsync(Second, default).AsTask()));

        (await World.GetAsync("/bucket/a")).Code.ShouldBe("SlowDown");
        (await World.PutAsync("/bucket/b", "b")).Status.ShouldBe(200);
        Set();
        await running;
    }

    private protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await World.PutAsync("/bucket/a", Content);
    }

    private void Set(params RateRule[] rules) => Limits.Apply(rules, ++_version);

    private Task<string> TransferAsync(string way) => Task.Run(async () =>
    {
        byte[] form = FormBody.Join(FormBody.Field("key", "b"), FormBody.File(Encoding.UTF8.GetBytes(Content)));
        switch (way)
        {
            case "get" or "website":
                return (await (way == "get" ? World.GetAsync("/bucket/a") : VisitAsync())).Text;
            case "archive":
                var who = World.Gateway.ActFor(World.Callers[Stranger], new DefaultHttpContext(), Stranger);
                await using (var read = await World.Gateway.InProcess.ReadAsync(who, new("bucket", "a"), default))
                {
                    return await new StreamReader(read.Content).ReadToEndAsync();
                }
        }

        await (way switch
        {
            "put" => World.PutAsync("/bucket/b", Content),
            "form" => UnsignedAsync("POST /bucket", form),
            _ => World.PutAsync(
                "/bucket/b", "", ("x-amz-copy-source", "bucket/a"), ("x-amz-server-side-encryption", "AES256")),
        });

        // A range of the copy fits into the download's allowance, so that only the copy itself can wait.
        return (await World.GetAsync("/bucket/b", ("Range", "bytes=-9"))).Text == Content[^9..] ? Content : "";
    });

    private async Task OpenAsync()
    {
        await World.SendAsync("PUT", "/bucket", [("policy", "")], body: """
            {"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:*","Resource":"arn:aws:s3:::bucket/*"}]}
            """u8.ToArray());
        await World.PutDocumentAsync(
            "/bucket",
            "website",
            "<WebsiteConfiguration><IndexDocument><Suffix>a</Suffix></IndexDocument></WebsiteConfiguration>");
    }

    private Task<Answer> VisitAsync()
    {
        World.WebsiteDomains = [];
        return UnsignedAsync("GET /", []);
    }

    private Task<Answer> UnsignedAsync(string line, byte[] body)
    {
        string fields = $"Host: bucket\r\nContent-Type: {FormBody.ContentType}\r\nContent-Length: {body.Length}";
        return RawClient.SendAsync(World.Address, Encoding.UTF8.GetBytes($"{line} HTTP/1.1\r\n{fields}\r\n\r\n"), body);
    }

    private Task<Answer> PresignedAsync(string secret)
    {
        var signer = new RequestSigner(GatewayWorld.AccessKey, secret, "us-east-1", World.Time.GetUtcNow());
        return RawClient.SendAsync(World.Address, GatewayWorld.Head(signer.Presign("GET", "/bucket/a", 9), null), null);
    }
}
