using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Feed;

/// <summary>Events to a webhook. `compat-tests/run --suite events` has the other types of targets.</summary>
[Collection(nameof(FeedStores))]
public sealed class BucketNotificationTests(FeedStores stores) : IAsyncLifetime
{
    private const string Created = "s3:ObjectCreated:*";
    private const string Removed = "s3:ObjectRemoved:*";

    private EventReceiver _hook = null!;
    private string _bucket = null!;

    private AmazonS3Client S3 => stores.Here.S3;

    private string Arn => $"arn:aws:sqs:us-east-1:000000000000:{_bucket}";

    public async Task InitializeAsync()
    {
        (_hook, _bucket) = (await EventReceiver.StartAsync(), await stores.Here.NewBucketAsync());
        await FeedStores.ControlAsync(
            stores.Here, 0, "target", "add", _bucket, "webhook", $"endpoint={_hook.Url}/in", "secret=word");
    }

    public async Task DisposeAsync() => await _hook.DisposeAsync();

    [Fact]
    public async Task Each_operation_sends_its_event_in_aws_form_and_signed()
    {
        await PutAsync("earlier");
        await ConfigureAsync(Rule(Arn, "", Created, Removed, "s3:ObjectTagging:*"));

        PutObjectResponse put = await PutAsync("dir/a b+ü");
        await S3.CopyObjectAsync(_bucket, "earlier", _bucket, "dir/a b+ü");
        await S3.DeleteObjectTaggingAsync(new() { BucketName = _bucket, Key = "dir/a b+ü" });
        await S3.DeleteObjectAsync(_bucket, "dir/a b+ü");

        await _hook.WaitAsync(hook => hook.Records.Count >= 4);
        string[] names = ["ObjectCreated:Put", "ObjectCreated:Copy", "ObjectTagging:Delete", "ObjectRemoved:Delete"];
        _hook.Events.ShouldBe(names.Select(name => $"{name} dir/a+b%2B%C3%BC"));
        _hook.Messages.First().Body.ShouldContain("\"Event\":\"s3:TestEvent\"");
        JsonNode first = _hook.Records[0];
        $"{first["eventSource"]} {first["requestParameters"]!["sourceIPAddress"]}".ShouldBe("aws:s3 127.0.0.1");
        $"{first["responseElements"]!["x-amz-request-id"]}".ShouldBe(put.ResponseMetadata.RequestId);
        first["s3"]!["object"]!.AsObject().Select(one => one.Key).ShouldBe(["key", "size", "eTag", "sequencer"]);
        var (body, headers) = _hook.Messages.Last();
        byte[] signed = Encoding.UTF8.GetBytes($"{headers["webhook-id"]}.{headers["webhook-timestamp"]}.{body}");
        headers["webhook-signature"].ShouldBe($"v1,{Convert.ToBase64String(HMACSHA256.HashData("word"u8, signed))}");
    }

    [Fact]
    public async Task A_backlog_arrives_by_the_rules_of_its_time_even_after_its_bucket_is_gone()
    {
        await ConfigureAsync(Rule(Arn, "a", Created));
        _hook.Status = _ => 503;

        // Keys of all shards hold each worker at its first page.
        string[] held = [.. Enumerable.Range(0, 64).Select(number => $"a-{number}")];
        await Task.WhenAll(held.Select(PutAsync));
        await _hook.WaitAsync(hook => hook.Refusals > 0);
        await PutAsync("a");
        await PutAsync("b");
        await ConfigureAsync(Rule(Arn, "b", Removed));
        await PutAsync("a");
        await Task.WhenAll(held.Append("a").Append("b").Select(key => S3.DeleteObjectAsync(_bucket, key)));
        await S3.DeleteBucketAsync(_bucket);
        _hook.Status = _ => 200;

        string[] due = [.. held.Append("a").Select(key => $"ObjectCreated:Put {key}"), "ObjectRemoved:Delete b"];
        await _hook.WaitAsync(hook => !due.Except(hook.Events).Any());
        _hook.Events.ShouldBe(due, ignoreOrder: true);
    }

    [Fact]
    public async Task A_rejected_event_is_stored_and_holds_back_no_other()
    {
        await ConfigureAsync(Rule($"arn:minio:sqs::{_bucket}:webhook", "", Created));
        _hook.Status = body => body.Contains("ObjectCreated:Put", StringComparison.Ordinal) ? 400 : 200;

        await PutAsync("x/y");
        await S3.CopyObjectAsync(new()
        {
            SourceBucket = _bucket,
            SourceKey = "x/y",
            DestinationBucket = _bucket,
            DestinationKey = "x/y",
            MetadataDirective = S3MetadataDirective.REPLACE,
            ContentType = "image/png",
        });

        await _hook.WaitAsync(hook => hook.Records.Count > 0);
        _hook.Events.ShouldBe(["s3:ObjectCreated:Copy x%2Fy"]);
        $"{_hook.Records[0]["s3"]!["object"]!["contentType"]}".ShouldBe("image/png");
        var letters = await S3.ListObjectsV2Async(new() { BucketName = "ambry-dead-letters", Prefix = $"{_bucket}/" });
        var letter =
            await S3.GetObjectMetadataAsync("ambry-dead-letters", letters.S3Objects.ShouldHaveSingleItem().Key);
        letter.Metadata["reason"].ShouldBe("the webhook answered 400");
    }

    [Fact]
    public async Task A_failing_event_is_named_while_the_others_arrive_and_can_be_skipped()
    {
        await ControlAsync(0, "target", "add", _bucket, "webhook", $"endpoint={_hook.Url}", "attempts=10000");
        await ConfigureAsync(Rule(Arn, "", Created, Removed));
        _hook.Status = body => body.Contains("notes") && body.Contains("ObjectCreated") ? 500 : 200;
        await PutAsync("notes ü");
        await S3.DeleteObjectAsync(_bucket, "notes ü");
        await _hook.WaitAsync(hook => hook.Refusals > 0);

        await Task.WhenAll(Enumerable.Range(0, 64).Select(number => PutAsync($"picture-{number}")));

        await _hook.WaitAsync(hook => hook.Events.Distinct().Count() == 64);
        await Poll.UntilAsync(
            async () => (await ControlAsync(0, "target", "list")).Contains("1 retrying"),
            TimeSpan.FromMinutes(2),
            "the event is not counted");
        (await ControlAsync(1, "target", "items", _bucket))
            .ShouldBe($"retrying: {_bucket}/notes ü: the webhook answered 500\n1 item\n");
        (await ControlAsync(1, "status")).ShouldContain($"ambryctl target items {_bucket}");
        _hook.Events.ShouldAllBe(one => one.Contains("picture"));
        await ControlAsync(2, "target", "skip", _bucket);
        await ControlAsync(1, "target", "skip", _bucket, "--bucket", _bucket, "--key", "notes");
        await ControlAsync(0, "target", "skip", _bucket, "--bucket", _bucket, "--key", "notes ü");
        await _hook.WaitAsync(hook => hook.Events.Contains("ObjectRemoved:Delete notes+%C3%BC"));
        await ControlAsync(0, "target", "items", _bucket);
    }

    [Fact]
    public async Task A_filter_matches_as_written_and_as_its_maker_reads_it()
    {
        await ConfigureAsync(
            Rule($"arn:aws:lambda:us-east-1:0:function:{_bucket}:live", "my+year%3D1/", Created)
                .Replace(">Prefix<", ">PREFIX<")
            + Rule($"arn:minio:sqs::{_bucket}:webhook", "u/*/in+", Created, "s3:ObjectAccessed:*"));
        string[] matching = ["my year=1/a", "my+year%3D1/a", "u/7/in+"];

        await Task.WhenAll(PutAsync("my year=2/a"), PutAsync("u/7/in "));
        await Task.WhenAll(matching.Select(PutAsync));

        await _hook.WaitAsync(hook => hook.Records.Count >= matching.Length);
        _hook.Events.Select(one => System.Net.WebUtility.UrlDecode(one.Split(' ')[1]))
            .ShouldBe(matching, ignoreOrder: true);
        (await S3.GetBucketNotificationAsync(_bucket)).QueueConfigurations[0].Filter.S3KeyFilter.FilterRules[0].Name
            .ShouldBe("Prefix");
        (await ControlAsync(0, "target", "list")).ShouldContain("never sent: s3:ObjectAccessed:*");
    }

    [Fact]
    public async Task A_refusal_names_its_field_and_the_status_a_rule_without_events()
    {
        (await TryConfigureAsync(Rule("queue", "", Created))).Element("ArgumentName").ShouldBe("Queue");
        (await TryConfigureAsync(Rule(Arn, "", Created).Replace(">Prefix<", ">Infix<"))).Element("ArgumentValue")
            .ShouldBe("Infix");

        await ConfigureAsync(Rule($"arn:minio:sqs::{_bucket}:webhook", "", "s3:ObjectAccessed:*"));

        (await ControlAsync(1, "status")).ShouldContain($"A rule of {_bucket} sends nothing");
        await ConfigureAsync("");
    }

    [Fact]
    public async Task An_event_has_the_metadata_of_a_version_that_is_gone()
    {
        await ConfigureAsync(Rule($"arn:minio:sqs::{_bucket}:webhook", "", Created));
        _hook.Status = _ => 503;
        await PutAsync("a");
        await S3.PutObjectAsync(new() { BucketName = _bucket, Key = "a", Metadata = { ["job"] = "7 \"b\"" } });
        await S3.DeleteObjectAsync(_bucket, "a");

        _hook.Status = _ => 200;

        await _hook.WaitAsync(hook => hook.Records.Count >= 2);
        $"{_hook.Records[1]["s3"]!["object"]!["userMetadata"]?["X-Amz-Meta-Job"]}".ShouldBe("7 \"b\"");
    }

    [Fact]
    public async Task A_redirect_is_followed_only_within_the_origin()
    {
        await using EventReceiver other = await EventReceiver.StartAsync();

        _hook.Redirect = path => path == "/in" ? "/in/" : null;
        await ControlAsync(0, "target", "test", _bucket);
        _hook.Redirect = _ => other.Url;
        (await ControlAsync(1, "target", "test", _bucket)).ShouldContain("another origin");
        _hook.Redirect = path => path;
        (await ControlAsync(1, "target", "test", _bucket)).ShouldContain("answered 307");

        _hook.Messages.ShouldHaveSingleItem().Headers.ShouldContainKey("webhook-signature");
        other.Messages.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_wrong_configuration_is_refused_and_the_stored_one_reads_as_it_was_sent()
    {
        await ConfigureAsync(Rule(Arn, "a", Created));
        await FeedStores.ControlAsync(
            stores.Here, 0, "target", "add", $"{_bucket}-x", "webhook", $"endpoint={_hook.Url}", "accounts=another");
        string[] wrong =
        [
            Rule($"{Arn}-none", "", Created),
            Rule($"{Arn}-x", "", Created),
            Rule($"arn:minio:sqs::{_bucket}:kafka", "", Created),
            Rule(Arn, "", "s3:ObjectAccessed:Get"),
            Rule(Arn, "a", Created) + Rule(Arn, "ab", "s3:ObjectCreated:Put"),
        ];

        foreach (string rules in wrong)
        {
            (await TryConfigureAsync(rules)).Code.ShouldBe("InvalidArgument", rules);
        }

        var stored = (await S3.GetBucketNotificationAsync(_bucket)).QueueConfigurations.ShouldHaveSingleItem();
        (stored.Queue, stored.Filter.S3KeyFilter.FilterRules.Single().Value).ShouldBe((Arn, "a"));
        await ConfigureAsync("");
        (await S3.GetBucketNotificationAsync(_bucket)).QueueConfigurations.ShouldBeNull();
        _hook.Status = _ => 503;
        (await TryConfigureAsync(Rule(Arn, "", Created))).Code.ShouldBe("InvalidArgument");
    }

    private static string Rule(string arn, string prefix, params string[] events) =>
        $"<QueueConfiguration><Queue>{arn}</Queue>{string.Concat(events.Select(name => $"<Event>{name}</Event>"))}"
        + $"<Filter><S3Key><FilterRule><Name>Prefix</Name><Value>{prefix}</Value></FilterRule></S3Key></Filter>"
        + "</QueueConfiguration>";

    private Task<RawResponse> TryConfigureAsync(string rules) => FeedStores.PutDocumentAsync(
        stores.Here, _bucket, "notification", $"<NotificationConfiguration>{rules}</NotificationConfiguration>");

    private async Task ConfigureAsync(string rules) => $"{await TryConfigureAsync(rules)}".ShouldBe("200 ");

    private Task<string> ControlAsync(int exit, params string[] words) =>
        FeedStores.ControlAsync(stores.Here, exit, words);

    private Task<PutObjectResponse> PutAsync(string key) =>
        S3.PutObjectAsync(new() { BucketName = _bucket, Key = key, ContentBody = key });
}
