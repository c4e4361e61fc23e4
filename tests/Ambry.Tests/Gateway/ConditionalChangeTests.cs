using System.Security.Cryptography;
using System.Text;
using Ambry.S3.Conditions;
using Ambry.S3.Operations;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>No operation changes anything under a condition that does not hold.</summary>
public sealed class ConditionalChangeTests : GatewayTest
{
    private const string Key = "/bucket/key";
    private const string Past = "Sun, 06 Nov 1994 08:49:37 GMT";
    private const string Now = "Mon, 23 Nov 2026 12:00:00 GMT";

    /// <summary>All conditions of AWS's service model. None holds for the objects of these tests.</summary>
    private static readonly (string Name, string Value)[] Failing =
    [
        .. ((string[])["", "x-amz-copy-source-", "x-amz-rename-source-"]).SelectMany(prefix => ((string, string)[])
        [
            (prefix + "If-Match", "\"x\""), (prefix + "If-None-Match", "*"),
            (prefix + "If-Modified-Since", Now), (prefix + "If-Unmodified-Since", Past),
        ]),
        ("x-amz-if-match-size", "99"), ("x-amz-if-match-last-modified-time", Past),
        ("x-amz-if-match-initiated-time", Past), ("x-amz-object-if-match", "\"x\""),
        ("x-amz-expected-bucket-owner", "111122223333"), ("x-amz-source-expected-bucket-owner", "111122223333"),
    ];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Every_change_evaluates_a_condition_or_refuses_it(bool isInQuery)
    {
        var upload = (await World.SendAsync("POST", Key, [("uploads", "")])).Value("UploadId")!;
        var wrong = new List<string>();
        foreach (var row in ErrorTable.Rows)
        {
            var operation = S3OperationTable.Find(row.Kind);
            if (operation.Method is "GET" or "HEAD" or "OPTIONS" || row.Kind == S3OperationKind.PostObject)
            {
                continue;
            }

            // A bucket that is yet to be created has no owner to compare with, nor has an account.
            var hasOwner = operation.Level != S3Level.Service && row.Kind != S3OperationKind.CreateBucket;
            var repeated = isInQuery ? [] : ChangeConditions.Repeated.GetValueOrDefault(row.Kind, []);
            foreach (var condition in Failing.Where(one => (hasOwner || one.Name != "x-amz-expected-bucket-owner")
                && !repeated.Contains(one.Name, StringComparer.OrdinalIgnoreCase)))
            {
                var answer = await SendAsync(operation, row, upload, condition, isInQuery);
                var isRefused = answer.Status == 501 || (isInQuery && answer.Code == "InvalidArgument")
                    || (answer.Status == 400
                        && condition.Name.Equals(answer.Value("ArgumentName"), StringComparison.OrdinalIgnoreCase));
                if (answer.Status is not (403 or 412) && !isRefused)
                {
                    wrong.Add($"{operation.Name} {condition.Name}: {answer.Status}");
                }
            }
        }

        wrong.ShouldBeEmpty();
        (await World.GetAsync(Key)).Text.ShouldBe("old");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_upload_may_repeat_its_condition_on_every_step(bool isOverwritten)
    {
        (string, string)[] condition = [("If-Match", (await World.HeadAsync(Key))["ETag"]!)];
        var upload = (await World.SendAsync("POST", Key, [("uploads", "")], condition)).Value("UploadId");
        (string, string) id = ("uploadId", upload.ShouldNotBeNull());
        var part = await World.SendAsync("PUT", Key, [("partNumber", "1"), id], condition, "new"u8.ToArray());
        await (isOverwritten ? World.PutAsync(Key, "other") : Task.CompletedTask);
        var list = Encoding.UTF8.GetBytes(
            $"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{part["ETag"]}</ETag></Part>"
            + "</CompleteMultipartUpload>");

        var completed = await World.SendAsync("POST", Key, [id], condition, list);

        (completed.Status, (await World.GetAsync(Key)).Text).ShouldBe(isOverwritten ? (412, "other") : (200, "new"));
        (await World.SendAsync("DELETE", Key, [id], condition)).Status.ShouldBe(isOverwritten ? 204 : 404);
    }

    [Theory]
    [InlineData("If-None-Match", "*", 412)]
    [InlineData("If-Match", "\"x\"", 412)]
    [InlineData("If-Unmodified-Since", Past, 501)]
    public async Task A_form_does_not_drop_a_condition_in_a_field_or_a_header(string name, string value, int status)
    {
        var policy = """
            {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::bucket/*"}}
            """u8.ToArray();
        await World.SendAsync("PUT", "/bucket", [("policy", "")], body: policy);

        (await PostAsync(Field(name, value), "")).Status.ShouldBe(status);
        (await PostAsync("", $"{name}: {value}\r\n")).Status.ShouldBe(status);
        (await World.GetAsync(Key)).Text.ShouldBe("old");

        static string Field(string name, string value, string more = "") =>
            $"--b\r\nContent-Disposition: form-data; name=\"{name}\"{more}\r\n\r\n{value}\r\n";

        Task<Answer> PostAsync(string field, string header)
        {
            var body = $"{Field("key", "key")}{field}{Field("file", "new", "; filename=\"f\"")}--b--\r\n";
            var head = $"POST /bucket HTTP/1.1\r\nHost: {World.Address}\r\n{header}"
                + $"Content-Type: multipart/form-data; boundary=b\r\nContent-Length: {body.Length}\r\n\r\n";
            return RawClient.SendAsync(World.Address, Encoding.ASCII.GetBytes(head + body), null);
        }
    }

    [Theory]
    [InlineData("If-None-Match", "")]
    [InlineData("If-Unmodified-Since", "")]
    [InlineData("x-amz-meta-what-if-match", "x")]
    [InlineData("x-amz-object-lock-event-hold", "OFF")]
    public async Task A_header_that_sets_no_condition_passes(string name, string value) =>
        (await World.PutAsync(Key, "new", (name, value))).Status.ShouldBe(200);

    [Fact]
    public async Task An_event_hold_is_refused_because_nothing_would_keep_it()
    {
        var document = "<Retention><Mode>COMPLIANCE</Mode><RetainUntilDate>2030-01-01T00:00:00Z</RetainUntilDate>"
            + "<EventHold>ON</EventHold></Retention>";

        (await World.PutAsync(Key, "new", ("x-amz-object-lock-event-hold", "ON"))).Status.ShouldBe(501);
        (await World.PutDocumentAsync(Key, "retention", document)).Status.ShouldBe(501);
    }

    [Theory]
    [InlineData("key", "<ETag>\"x\"</ETag>", "PreconditionFailed")]
    [InlineData("key", "<ETag>W/\"x\"</ETag>", "PreconditionFailed")]
    [InlineData("key", "<ETag>\"\"</ETag>", "PreconditionFailed")]
    [InlineData("key", "<VersionId>null</VersionId><ETag>x</ETag>", "PreconditionFailed")]
    [InlineData("key", "<Size>99</Size>", "PreconditionFailed")]
    [InlineData("key", "<LastModifiedTime>1994-11-06T08:49:37Z</LastModifiedTime>", "PreconditionFailed")]
    [InlineData("key", "<LastModifiedTime>Mon, 06 Nov 1994 08:49:37 GMT</LastModifiedTime>", "PreconditionFailed")]
    [InlineData("key", "<VersionId>made-up</VersionId>", "NoSuchVersion")]
    [InlineData("none", "<ETag>*</ETag>", "NoSuchKey")]
    [InlineData("none", "<Size>3</Size>", null)]
    [InlineData("none", "<VersionId>null</VersionId>", null)]
    public async Task A_bulk_delete_reports_each_key_by_itself(string key, string more, string? code)
    {
        var body = Encoding.UTF8.GetBytes(
            $"<Delete><Quiet>true</Quiet><Object><Key>{key}</Key>{more}</Object><Object><Key>source</Key></Object>"
            + "</Delete>");

        var answer = await World.SendAsync("POST", "/bucket", [("delete", "")], [Md5Of(body)], body);

        (answer.Status, answer.Code, answer.Value("Key")).ShouldBe((200, code, code is null ? null : key));
        (await World.GetAsync(Key)).Text.ShouldBe("old");
        (await World.HeadAsync("/bucket/source")).Status.ShouldBe(404);
    }

    private protected override async Task PrepareAsync()
    {
        await World.CreateBucketAsync();
        await World.PutAsync(Key, "old");
        await World.PutAsync("/bucket/source", "source");
    }

    private static (string, string) Md5Of(byte[] body) =>
        ("Content-MD5", Convert.ToBase64String(MD5.HashData(body)));

    private Task<Answer> SendAsync(
        S3Operation operation, ErrorRow row, string upload, (string, string) condition, bool isInQuery)
    {
        var path = operation.ControlPathOf("bucket") ?? (operation.Level == S3Level.Bucket ? "/bucket" : Key);
        List<(string, string)> query = [.. operation.Refinements.Select(name => (name, "1"))];
        if (operation.Selector is { } selector)
        {
            query.Add((selector, selector == "uploadId" ? upload : ""));
        }

        List<(string, string)> headers = row.Kind switch
        {
            S3OperationKind.RenameObject => [("x-amz-rename-source", "source")],
            S3OperationKind.CopyObject or S3OperationKind.UploadPartCopy => [("x-amz-copy-source", "bucket/source")],
            _ => [.. row.Headers],
        };
        var body = row.Body is null ? null : Encoding.UTF8.GetBytes(row.Body);
        headers.AddRange(body is null ? [] : [Md5Of(body)]);
        (isInQuery ? query : headers).Add(condition);
        return World.SendAsync(operation.Method, path, query, headers, body);
    }
}
