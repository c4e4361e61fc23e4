using System.Text.RegularExpressions;
using Ambry.Gateway;
using Ambry.Tests.Gateway.Authorization;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.AccessLogs;

public sealed class BucketLoggingTests : AccessTest
{
    private const string InvalidTarget = "400 InvalidTargetBucketForLogging";
    private const int BufferBytes = 32 * 1024;

    private const string Grants = "<TargetGrants><Grant><Grantee><ID>stranger</ID></Grantee>"
        + "<Permission>READ</Permission></Grant><Grant><Grantee><ID>stranger</ID></Grantee>"
        + "<Permission>READ_ACP</Permission></Grant></TargetGrants>";

    private readonly RecordQueue _records = new();

    private protected override GatewayOptions Options =>
        new() { AccessLog = _records, BucketLogBytesMax = BufferBytes };

    [Fact]
    public async Task Lines_have_the_fields_of_S3_and_no_signature()
    {
        await EnableAsync();
        await RequestAsync(Owner, "GET /bucket/x|User-Agent: a \"b\"|Referer: https://a.example/?Signature=hidden");
        await RequestAsync(Anonymous, "GET /bucket/x?amp;X-Amz-Signature=hidden");
        await RequestAsync(Owner, "PUT /bucket/y|x-amz-copy-source: bucket/x");
        await RequestAsync(Owner, "POST /bucket?delete", "<Delete><Object><Key>a b\n</Key></Object></Delete>");
        (await World.Gateway.BucketLogs.RunOnceAsync(default)).ShouldBe(0);

        var key = (await DeliverAsync()).Single();

        key.ShouldMatch("^log/2026-11-23-12-01-00-[0-9A-F]{16}$");
        var text = (await ExpectAsync("200", Owner, $"GET /logs/{key}")).Text;
        text.ShouldNotContain("hidden");
        text.ShouldStartWith("owner bucket [23/Nov/2026:12:00:00 +0000] 127.0.0.1 owner ");
        text.ShouldContain("\"GET /bucket/x HTTP/1.1\" 200 - 7 7 0 - \"https://a.example/\" \"a %22b%22\" ");
        var lines = text.TrimEnd().Split('\n').Select(line => Regex.Matches(line, "\\[.*?]|\".*?\"|\\S+")).ToList();
        lines.ShouldAllBe(fields => fields.Count == 26);
        lines.Select(fields => $"{fields[6]} {fields[7]} {fields[9]}").ShouldBe(
        [
            "REST.GET.OBJECT x 200", "REST.GET.OBJECT x 403", "REST.COPY.OBJECT_GET x 200", "REST.COPY.OBJECT y 200",
            "BATCH.DELETE.OBJECT a%20b%0A 204", "REST.POST.MULTI_OBJECT_DELETE - 200",
        ]);
    }

    [Theory]
    [InlineData("EventTime", "00-00-00")]
    [InlineData("DeliveryTime", "12-01-00")]
    public async Task Partitioned_keys_name_the_account_the_region_the_bucket_and_the_day(string source, string time)
    {
        var format = $"<TargetObjectKeyFormat><PartitionedPrefix><PartitionDateSource>{source}</PartitionDateSource>"
            + "</PartitionedPrefix></TargetObjectKeyFormat>";
        await EnableAsync(more: format);
        await RequestAsync(Owner, "GET /bucket/x");

        (await DeliverAsync()).Single()
            .ShouldStartWith($"log/{OwnerNumber}/us-east-1/bucket/2026/11/23/2026-11-23-{time}-");
        (await SendAsync(Owner, "GET /bucket?logging")).Text.ShouldContain(format);
    }

    [Fact]
    public async Task A_target_must_exist_have_the_same_owner_and_no_lock()
    {
        await ExpectAsync("200", Other, "PUT /foreign");
        await ExpectAsync("200", Owner, "PUT /locked|x-amz-bucket-object-lock-enabled: true");

        foreach (var target in (string[])["missing", "foreign", "locked", "no/näme"])
        {
            await ExpectAsync(InvalidTarget, Owner, "PUT /bucket?logging", Status(target));
        }

        await ExpectAsync("400 InvalidArgument", Owner, "PUT /bucket?logging", Status("logs", Grants));
        await ExpectAsync("400 MalformedXML", Owner, "PUT /bucket?logging", Status("logs", "<Other/>"));
    }

    [Fact]
    public async Task A_target_that_allows_only_another_source_receives_nothing()
    {
        await EnableAsync();
        await AllowAsync(Owner, "logs", source: "another");
        await RequestAsync(Owner, "GET /bucket/x");

        (await DeliverAsync()).ShouldBeEmpty();
        World.Log.ShouldContain(line => line.Contains("was not delivered to logs: AccessDenied"));
    }

    [Fact]
    public async Task Another_account_that_takes_the_name_of_the_target_receives_nothing()
    {
        await EnableAsync();
        await ExpectAsync("204", Owner, "DELETE /logs");
        await ExpectAsync("200", Other, "PUT /logs");
        await AllowAsync(Other, "logs", "bucket");
        await RequestAsync(Owner, "GET /bucket/x");

        (await DeliverAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task The_log_delivery_group_may_write_and_target_grants_apply()
    {
        await ExpectAsync("200", Owner, "PUT /logs?ownershipControls", Ownership("ObjectWriter"));
        await ExpectAsync("200", Owner, "PUT /logs?acl|x-amz-acl: log-delivery-write");
        await ExpectAsync("200", Owner, "PUT /bucket?logging", Status("logs", Grants));
        await RequestAsync(Owner, "GET /bucket/x");

        var read = $"GET /logs/{(await DeliverAsync()).Single()}";

        await ExpectAsync("200", Owner, read);
        await ExpectAsync("200", Other, read);
        await ExpectAsync("200", Other, $"{read}?acl");
        await ExpectAsync(Denied, Anonymous, read);
    }

    [Fact]
    public async Task A_bucket_that_logs_into_itself_does_not_log_the_deliveries()
    {
        await EnableAsync("bucket");
        await RequestAsync(Owner, "GET /bucket/x");
        await World.Gateway.BucketLogs.FlushAsync(TimeSpan.FromMinutes(1));

        (await DeliverAsync("bucket")).Count.ShouldBe(1);
    }

    [Fact]
    public async Task An_empty_document_turns_logging_off()
    {
        await EnableAsync();
        await RequestAsync(Owner, "PUT /bucket?logging", "<BucketLoggingStatus/>");
        var before = await DeliverAsync();
        await RequestAsync(Owner, "GET /bucket/x");

        (await DeliverAsync()).ShouldBe(before);
    }

    [Fact]
    public async Task A_full_buffer_drops_lines_and_recovers()
    {
        await EnableAsync();
        for (var i = 0; i < 200; i++)
        {
            await _records.OfAsync(ExpectAsync("200", Owner, "GET /bucket/x"));
        }

        var delivered = await DeliverAsync();

        (await SendAsync(Owner, "GET /logs")).Values("Size").Sum(int.Parse).ShouldBeInRange(20_000, BufferBytes);
        await RequestAsync(Owner, "GET /bucket/x");
        (await DeliverAsync()).Count.ShouldBe(delivered.Count + 1);
    }

    private protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await ExpectAsync("200", Owner, "PUT /logs");
    }

    private static string Status(string target, string more = "") =>
        $"<BucketLoggingStatus><LoggingEnabled><TargetBucket>{target}</TargetBucket><TargetPrefix>log/</TargetPrefix>"
        + $"{more}</LoggingEnabled></BucketLoggingStatus>";

    private Task RequestAsync(string caller, string request, string body = "") =>
        _records.OfAsync(SendAsync(caller, request, body));

    private Task AllowAsync(string caller, string target, string source)
    {
        var when = $"'ArnLike':{{'aws:SourceArn':'arn:aws:s3:::{source}'}},"
            + $"'StringEquals':{{'aws:SourceAccount':'{OwnerNumber}'}}";
        var statement = Allow("PutObject", $"{target}/log/*", "logging.s3.amazonaws.com", when);
        return ExpectAsync("204", caller, $"PUT /{target}?policy", Document(statement.Replace("'AWS'", "'Service'")));
    }

    private async Task EnableAsync(string target = "logs", string more = "")
    {
        await AllowAsync(Owner, target, "bucket");
        await ExpectAsync("200", Owner, "PUT /bucket?logging", Status(target, more));
    }

    /// <summary>Returns the keys of all log objects after the next delivery.</summary>
    private async Task<List<string>> DeliverAsync(string target = "logs")
    {
        World.Time.Advance(World.Options.BucketLogInterval);
        await World.Gateway.BucketLogs.RunOnceAsync(default);
        return [.. (await ExpectAsync("200", Root, $"GET /{target}?prefix=log")).Values("Key")];
    }
}
