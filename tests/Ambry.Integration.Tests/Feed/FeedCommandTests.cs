using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Control;
using Ambry.Integration.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Ambry.Integration.Tests.Feed;

/// <summary>The verbs `feed`, `target` and `replication` against a running store.</summary>
public sealed class FeedCommandTests(InProcessFixture store) : IClassFixture<InProcessFixture>, IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    private string Admin => new Uri(store.Ambry.AdminEndpoint).Authority;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Tail_turns_the_feed_on_and_continues_from_its_cursor_file()
    {
        string bucket = await store.NewBucketAsync();
        string[] tail =
            ["feed", "tail", "--bucket", bucket, "--no-follow", "--cursor-file", Path.Combine(_folder, "cursor")];
        await RunAsync(0, tail);
        (await RunAsync(0, "feed", "status")).ShouldContain("the change feed is on");

        await PutAsync(bucket, "first\u202e");
        (await RunAsync(0, tail)).ShouldContain($"{bucket}/first\\u202e");

        await PutAsync(bucket, "second");
        string line = await RunAsync(0, [.. tail, "--cursor", "oldest", "--json"]);
        JsonElement.Parse(line).GetProperty("key").GetString().ShouldBe("second");
        (await RunAsync(0, tail)).ShouldBeEmpty();
        (await RunAsync(0, "feed", "tail", "--bucket", bucket, "--prefix", "sec", "--since", "10m", "--no-follow"))
            .ShouldSatisfyAllConditions(all => all.ShouldContain("/second"), all => all.ShouldNotContain("/first"));
    }

    [Fact]
    public async Task Tail_follows_a_bucket_that_is_deleted_and_created_again()
    {
        string bucket = await store.NewBucketAsync();
        string[] tail =
            ["feed", "tail", "--bucket", bucket, "--no-follow", "--cursor-file", Path.Combine(_folder, "cursor")];
        await RunAsync(0, tail);
        await PutAsync(bucket, "before");
        await store.S3.DeleteObjectAsync(bucket, "before");
        await store.S3.DeleteBucketAsync(bucket);
        await store.S3.PutBucketAsync(bucket);
        await PutAsync(bucket, "after");

        (await RunAsync(0, tail))
            .ShouldSatisfyAllConditions(all => all.ShouldContain("/before"), all => all.ShouldContain("/after"));
    }

    [Fact]
    public async Task The_cursor_file_does_not_pass_records_that_the_output_refused()
    {
        (string bucket, string file) = (await store.NewBucketAsync(), Path.Combine(_folder, "cursor"));
        string[] tail = ["feed", "tail", "--bucket", bucket, "--no-follow", "--cursor-file", file];
        await RunAsync(0, tail);
        await PutAsync(bucket, "kept");
        var streams = new ControlStreams(TextWriter.Null, TextWriter.Null, false, TimeProvider.System)
        {
            OpenPipe = () => new BrokenPipe(),
        };

        (await ControlLine.RunAsync([.. tail, "--admin", Admin], streams, default)).ShouldBe(1);

        (await RunAsync(0, tail)).ShouldContain("/kept");
    }

    [Theory]
    [InlineData(2, "--since must be", "feed tail --since soon")]
    [InlineData(2, "either --cursor or --since", "feed tail --since 1h --cursor oldest")]
    [InlineData(1, "malformed", "feed tail --cursor nonsense")]
    [InlineData(2, "needs --since or --cursor", "target replay hook")]
    [InlineData(2, "must be like KEY=VALUE", "target add hook webhook endpoint")]
    [InlineData(2, "there is no such file", "target add hook webhook secret=@a-long-name-of-no-file")]
    [InlineData(1, "endpoint is required", "target add hook webhook")]
    [InlineData(1, "timeout must be", "target add hook webhook endpoint=http://127.0.0.1 timeout=0")]
    [InlineData(2, "--key needs --bucket", "target retry hook --key a")]
    [InlineData(1, "no such target", "replication resync absent")]
    [InlineData(1, "no such bucket", "replication status absent")]
    public async Task A_mistake_is_named(int exit, string message, string words) =>
        (await RunAsync(exit, words.Split(' '))).ShouldContain(message);

    [Fact]
    public async Task A_webhook_is_defined_tested_replayed_and_removed()
    {
        var posts = new ConcurrentQueue<string>();
        await using WebApplication hook = await StartWebhookAsync(posts);
        (string bucket, string file) = (await store.NewBucketAsync(), Path.Combine(_folder, "token"));
        await File.WriteAllTextAsync(file, "hidden-token\n");
        (await RunAsync(0, "target", "types")).ShouldContain("auth_token");

        string added = await RunAsync(
            0, "target", "add", "hook", "webhook", $"endpoint={hook.Urls.First()}", $"auth_token=@{file}");
        await RunAsync(0, "target", "test", "hook", "--bucket", bucket);
        posts.ShouldHaveSingleItem().ShouldStartWith("Bearer hidden-token ");

        string arn = added.Split(' ').First(word => word.StartsWith("arn:aws:", StringComparison.Ordinal));
        await store.S3.PutBucketNotificationAsync(new PutBucketNotificationRequest
        {
            BucketName = bucket,
            QueueConfigurations = [new() { Queue = arn, Events = [EventType.ObjectCreatedAll] }],
        });
        await PutAsync(bucket, "announced");
        await UntilPostedAsync(1);
        await RunAsync(0, "target", "replay", "hook", "--since", "1h");
        await UntilPostedAsync(2);

        string list = await RunAsync(0, "target", "list");
        list.ShouldContain(bucket);
        (list + await RunAsync(0, "target", "list", "--json")).ShouldNotContain("hidden-token");
        await hook.StopAsync();
        (await RunAsync(1, "target", "test", "hook")).ShouldContain("the target fails");
        await RunAsync(0, "target", "remove", "hook");
        (await RunAsync(0, "target", "list")).ShouldNotContain("hook (");

        Task UntilPostedAsync(int times) => Poll.UntilAsync(
            () => Task.FromResult(posts.Count(post => post.Contains("announced")) >= times), Limit, "no event arrives");
    }

    [Fact]
    public async Task Replication_status_counts_the_versions_that_have_arrived()
    {
        (string source, string copy) = (await NewVersionedBucketAsync(), await NewVersionedBucketAsync());
        string[] keys = [$"access_key={AmbryProcess.AccessKey}", $"secret_key={AmbryProcess.SecretKey}"];
        string added = await RunAsync(0, ["target", "add", "self", "s3", $"endpoint={store.Ambry.Endpoint}", .. keys]);
        var rule = new ReplicationRule
        {
            Status = ReplicationRuleStatus.Enabled,
            Priority = 1,
            Filter = new() { Prefix = "a" },
            DeleteMarkerReplication = new() { Status = DeleteMarkerReplicationStatus.Disabled },
            Destination = new() { BucketArn = $"arn:aws:s3:::{copy}" },
        };
        await store.S3.PutBucketReplicationAsync(new()
        {
            BucketName = source,
            Configuration = new() { Role = added.Split(' ')[^1].Trim(), Rules = [rule] },
        });
        await PutAsync(source, "a");

        await Poll.UntilAsync(
            async () => (await RunAsync(0, "replication", "status", source)).Contains("1 completed, 0 pending"),
            Limit,
            "the version does not arrive");

        JsonElement counts = JsonElement.Parse(await RunAsync(0, "replication", "status", copy, "--json"));
        counts.EnumerateObject().Select(field => field.Name)
            .ShouldBe(["completed", "pending", "pendingBytes", "failed", "replicas", "failures"]);
        counts.GetProperty("replicas").GetInt64().ShouldBe(1);
        await RunAsync(0, "replication", "resync", "self");
    }

    private static async Task<WebApplication> StartWebhookAsync(ConcurrentQueue<string> posts)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        WebApplication hook = builder.Build();
        hook.Run(async (HttpContext http) =>
        {
            using var body = new StreamReader(http.Request.Body);
            posts.Enqueue($"{http.Request.Headers.Authorization} {await body.ReadToEndAsync()}");
        });
        await hook.StartAsync();
        return hook;
    }

    private async Task<string> NewVersionedBucketAsync()
    {
        string bucket = await store.NewBucketAsync();
        await store.S3.PutBucketVersioningAsync(
            new() { BucketName = bucket, VersioningConfig = new() { Status = VersionStatus.Enabled } });
        return bucket;
    }

    private Task<PutObjectResponse> PutAsync(string bucket, string key) =>
        store.S3.PutObjectAsync(new() { BucketName = bucket, Key = key, ContentBody = "text" });

    private Task<string> RunAsync(int exit, params string[] words) =>
        Programs.ControlAsync([.. words, "--admin", Admin]).ShouldExitAsync(exit);

    private sealed class BrokenPipe : StringWriter
    {
        public override Task WriteAsync(string? value) => throw new IOException("Broken pipe");
    }
}
