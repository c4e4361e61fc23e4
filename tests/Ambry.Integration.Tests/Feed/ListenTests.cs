using System.Text.Json.Nodes;
using Ambry.Access.Records;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata.Feed;

namespace Ambry.Integration.Tests.Feed;

[Collection(nameof(FeedStores))]
public sealed class ListenTests(FeedStores stores)
{
    private AmbryFixture Store => stores.Here;

    [Fact]
    public async Task The_stream_of_a_bucket_has_its_records_and_resumes_from_a_cursor()
    {
        var (bucket, other) = (await Store.NewBucketAsync(), await Store.NewBucketAsync());
        string start = (await ReadAsync(bucket, cursor: null))[^1].Cursor!;
        await PutAsync(bucket, "a");
        await PutAsync(other, "secret");
        await Store.S3.DeleteObjectAsync(bucket, "a");

        List<ChangeRecord> lines = await ReadAsync(bucket, start);

        lines.Where(line => line.Cursor is null).Select(line => $"{line.Kind} {line.Cause} {line.Bucket}/{line.Key}")
            .ShouldBe([$"added put {bucket}/a", $"removed delete {bucket}/a"]);
        (await ReadAsync(bucket, lines[^1].Cursor)).ShouldAllBe(line => line.Kind == "cursor");
    }

    [Fact]
    public async Task A_cursor_of_another_history_is_refused_with_a_fresh_one()
    {
        string bucket = await Store.NewBucketAsync();
        var head = FeedCursor.TryParse((await ReadAsync(bucket, cursor: null))[^1].Cursor!)!;
        var foreign = head.With(0, head.Positions[0] with { Chain = ~head.Positions[0].Chain });

        RawResponse refused = await AskAsync(bucket, $"{foreign}");

        (refused.Status, refused.Code).ShouldBe((409, "CursorDiverged"));
        (await AskAsync(bucket, refused.Element("Cursor"))).Status.ShouldBe(200);
        (await AskAsync(bucket, "!")).Code.ShouldBe("InvalidArgument");
    }

    [Fact]
    public async Task A_listener_gets_events_as_minio_sends_them_until_its_right_is_withdrawn()
    {
        string bucket = await Store.NewBucketAsync();
        await AskAsync(bucket, cursor: null);
        await Store.S3.PutBucketPolicyAsync(bucket, $$$"""
            {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:ListenBucketNotification",
                           "Resource": "arn:aws:s3:::{{{bucket}}}"}}
            """);
        using var http = new HttpClient();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        string url = $"{Store.Ambry.Endpoint}/{bucket}?events=s3:ObjectCreated:*&suffix=.jpg";
        using var stream = new StreamReader(await http.GetStreamAsync(url, limit.Token));

        await PutAsync(bucket, "skipped.txt");
        await PutAsync(bucket, "dir/a b.jpg");

        JsonNode record = JsonNode.Parse((await stream.ReadLineAsync(limit.Token))!)!["Records"]![0]!;
        $"{record["eventName"]} {record["s3"]!["object"]!["key"]}".ShouldBe("s3:ObjectCreated:Put dir/a b.jpg");
        record["s3"]!["object"]!["userMetadata"].ShouldBeNull("the listener may not read the object");
        await Store.S3.DeleteBucketPolicyAsync(bucket);
        (await stream.ReadToEndAsync(limit.Token)).Trim().ShouldBeEmpty();
    }

    [Theory]
    [InlineData("s3:List*", "a/", 403)]
    [InlineData("s3:Listen*", "a/", 200)]
    [InlineData("s3:*", "a/", 200)]
    [InlineData("s3:*", "b/", 403)]
    public async Task Listening_needs_a_right_of_its_own_and_obeys_a_denial_of_listings(
        string action, string prefix, int status)
    {
        string bucket = await Store.NewBucketAsync();
        await AskAsync(bucket, cursor: null);
        await Store.S3.PutBucketPolicyAsync(bucket, $$$$"""
            {"Statement": [
              {"Effect": "Allow", "Principal": "*", "Action": "{{{{action}}}}",
               "Resource": "arn:aws:s3:::{{{{bucket}}}}"},
              {"Effect": "Deny", "Principal": "*", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::{{{{bucket}}}}",
               "Condition": {"StringNotEquals": {"s3:prefix": "a/"}}}]}
            """);
        using var http = new HttpClient();

        using var answer =
            await http.GetAsync($"{Store.Ambry.Endpoint}/{bucket}?events=feed&follow=false&prefix={prefix}");

        ((int)answer.StatusCode).ShouldBe(status);
    }

    [Fact]
    public async Task A_wildcard_does_not_reach_a_prefix_that_is_denied()
    {
        string bucket = await Store.NewBucketAsync();
        string start = (await ReadAsync(bucket, cursor: null))[^1].Cursor!;
        await Store.S3.PutBucketPolicyAsync(bucket, $$$$"""
            {"Statement": [
              {"Effect": "Allow", "Principal": "*", "Action": "s3:Listen*", "Resource": "arn:aws:s3:::{{{{bucket}}}}"},
              {"Effect": "Deny", "Principal": "*", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::{{{{bucket}}}}",
               "Condition": {"StringLike": {"s3:prefix": "secret/*"}}}]}
            """);

        // Each shard gets some before the key that is allowed.
        await Task.WhenAll(Enumerable.Range(0, 32).Select(number => PutAsync(bucket, $"secret/in/{number}")));
        await PutAsync(bucket, "open/in/a");
        using var http = new HttpClient();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        string url = $"{Store.Ambry.Endpoint}/{bucket}?events=s3:ObjectCreated:*&prefix=*/in/&cursor={start}";

        using var stream = new StreamReader(await http.GetStreamAsync(url, limit.Token));

        (await stream.ReadLineAsync(limit.Token))!.ShouldContain("open/in/a");
    }

    [Fact]
    public async Task A_caller_that_may_not_read_cannot_have_the_bucket_replicated()
    {
        string bucket = await Store.NewBucketAsync();
        await Store.S3.PutBucketPolicyAsync(bucket, $$$"""
            {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:PutReplicationConfiguration",
                           "Resource": "arn:aws:s3:::{{{bucket}}}"}}
            """);
        using var http = new HttpClient();
        using var rules = new StringContent(
            "<ReplicationConfiguration><Role>far</Role><Rule><Status>Enabled</Status><Destination>"
            + "<Bucket>arn:aws:s3:::copy</Bucket></Destination></Rule></ReplicationConfiguration>");
        rules.Headers.ContentMD5 = System.Security.Cryptography.MD5.HashData(await rules.ReadAsByteArrayAsync());

        using var answer = await http.PutAsync($"{Store.Ambry.Endpoint}/{bucket}?replication", rules);

        ((int)answer.StatusCode).ShouldBe(403);
    }

    private Task<Amazon.S3.Model.PutObjectResponse> PutAsync(string bucket, string key) =>
        Store.S3.PutObjectAsync(new() { BucketName = bucket, Key = key, ContentBody = key });

    private static (string, string)[] QueryOf(string? cursor) => cursor is null
        ? [("events", "feed"), ("follow", "false")]
        : [("events", "feed"), ("follow", "false"), ("cursor", cursor)];

    private Task<RawResponse> AskAsync(string bucket, string? cursor) =>
        new SignedClient(Store.Ambry).SendAsync("GET", $"/{bucket}", QueryOf(cursor));

    private async Task<List<ChangeRecord>> ReadAsync(string bucket, string? cursor)
    {
        var url = new SignedClient(Store.Ambry).SignerAt(TimeProvider.System.GetUtcNow())
            .Presign("GET", $"/{bucket}", 600, QueryOf(cursor));
        using var http = new HttpClient();
        string lines = await http.GetStringAsync(Store.Ambry.Endpoint + url.Target);
        return [.. lines.TrimEnd().Split('\n').Select(line => ChangeRecord.TryParse(line)!)];
    }
}
