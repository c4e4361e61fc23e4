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
        await Store.S3.DeleteBucketPolicyAsync(bucket);
        (await stream.ReadToEndAsync(limit.Token)).Trim().ShouldBeEmpty();
    }

    private Task<Amazon.S3.Model.PutObjectResponse> PutAsync(string bucket, string key) =>
        Store.S3.PutObjectAsync(new() { BucketName = bucket, Key = key, ContentBody = key });

    private Task<RawResponse> AskAsync(string bucket, string? cursor) => new SignedClient(Store.Ambry).SendAsync(
        "GET",
        $"/{bucket}",
        cursor is null
            ? [("events", "feed"), ("follow", "false")]
            : [("events", "feed"), ("follow", "false"), ("cursor", cursor)]);

    private async Task<List<ChangeRecord>> ReadAsync(string bucket, string? cursor) =>
        [.. (await AskAsync(bucket, cursor)).Text.TrimEnd().Split('\n').Select(line => ChangeRecord.TryParse(line)!)];
}
