using System.Text;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Encryption;

public sealed class ObjectEncryptionTests : EncryptionTest
{
    [Fact]
    public async Task Many_frames_are_sent_whole_and_by_range_after_a_versioned_append()
    {
        string text = string.Join(' ', Enumerable.Range(0, 80_000));
        await World.SetVersioningAsync("Enabled");
        await OkAsync(World.PutAsync("/bucket/key", text[..200_000], Writing("s3")));
        await OkAsync(World.PutAsync("/bucket/key", text[200_000..], [("x-amz-write-offset-bytes", "200000")]));

        (await World.GetAsync("/bucket/key")).Text.ShouldBe(text);
        (await World.GetAsync("/bucket/key", [("Range", "bytes=7-399999")])).Text.ShouldBe(text[7..400_000]);
    }

    [Fact]
    public async Task A_customers_key_with_unused_bits_set_is_the_same_key()
    {
        await WriteAsync("key", "c1");
        (string Name, string Value)[] headers = Reading("c1");
        string key = headers[1].Value;
        headers[1].Value = $"{key[..^2]}{(char)(key[^2] + 1)}=";

        (await World.GetAsync("/bucket/key", headers)).Text.ShouldBe(Secret);
    }

    [Theory]
    [InlineData("s3", Sse, "AES256")]
    [InlineData("alias/first", Sse + "-aws-kms-key-id", "arn:aws:kms:us-east-1:000000000000:key/first")]
    [InlineData("c1", Sse + "-customer-algorithm", "AES256")]
    public async Task Clients_see_plaintext_and_blobs_do_not(string kind, string header, string value)
    {
        var put = await WriteAsync("key", kind);
        var head = await World.HeadAsync("/bucket/key", Reading(kind));
        var range = await World.GetAsync("/bucket/key", [.. Reading(kind), ("Range", "bytes=4-12")]);

        range.Text.ShouldBe("plaintext");
        new[] { put, head, range }.ShouldAllBe(answer => answer[header] == value && answer["ETag"] == put["ETag"]);
        (put["ETag"] == $"\"{Convert.ToHexStringLower(Md5Of(Encoding.ASCII.GetBytes(Secret)))}\"")
            .ShouldBe(kind == "s3");
        (await World.GetAsync("/bucket")).Value("Size").ShouldBe($"{Secret.Length}");

        await OkAsync(World.SendAsync("PUT", "/bucket/new", [("renameObject", "")], [("x-amz-rename-source", "key")]));
        (string, string) offset = ("x-amz-write-offset-bytes", $"{Secret.Length}");
        (await World.PutAsync("/bucket/new", Secret, [.. Writing("c2"), offset])).Code.ShouldBe("InvalidRequest");
        (await World.PutAsync("/bucket/new", Secret, [.. Writing("other"), offset])).Code.ShouldBe("InvalidRequest");
        await OkAsync(World.PutAsync("/bucket/new", Secret, [.. Reading(kind), offset]));
        (await World.GetAsync("/bucket/new", Reading(kind))).Text.ShouldBe(Secret + Secret);
        (await CountPlainBlobsAsync()).ShouldBe(0);
    }

    [Theory]
    [InlineData(Secret)]
    [InlineData("")]
    public async Task A_copy_shares_its_bytes_only_under_the_same_key(string content)
    {
        string[] kinds = ["plain", "s3", "first", "alias/aws/s3", "c1", "c2"];
        foreach (string source in kinds)
        {
            await OkAsync(World.PutAsync("/bucket/source", content, Writing(source)));
            foreach (string target in kinds)
            {
                int blobs = World.Store.Router.Live.Count;
                await OkAsync(World.PutAsync("/bucket/copy", "", [.. From("source", source), .. Writing(target)]));

                (World.Store.Router.Live.Count - blobs).ShouldBe(source == target ? 0 : 1, $"{source} to {target}");
                (await World.GetAsync("/bucket/copy", Reading(target))).Text.ShouldBe(content);
            }
        }

        World.Store.OpenReaders.ShouldBe(0);
    }

    [Theory]
    [InlineData("plain", "s3")]
    [InlineData("s3", "plain")]
    [InlineData("c1", "c2")]
    public async Task Uploaded_and_copied_parts_take_the_uploads_encryption(string kind, string source)
    {
        await WriteAsync("source", source);
        string id = await BeginAsync(kind);
        byte[] large = new byte[(5 << 20) + 7];
        new Random(1).NextBytes(large);
        Task<Answer> PartAsync(string number, (string, string)[] headers, byte[] body) =>
            World.SendAsync("PUT", "/bucket/parts", [("partNumber", number), ("uploadId", id)], headers, body);

        (await PartAsync("3", Reading("c2"), [1])).Code.ShouldBe("InvalidRequest");
        var first = await OkAsync(PartAsync("3", Reading(kind), large));
        var second = await OkAsync(PartAsync("7", [.. Reading(kind), .. From("source", source)], []));
        (await World.QueryAsync("/bucket/parts", ("uploadId", id))).Values("Size")
            .ShouldBe([$"{large.Length}", $"{Secret.Length}"]);
        await OkAsync(World.SendAsync("POST", "/bucket/parts", [("uploadId", id)], body: Encoding.ASCII.GetBytes(
            $"<CompleteMultipartUpload><Part><PartNumber>3</PartNumber><ETag>{first["ETag"]}</ETag></Part><Part>"
            + $"<PartNumber>7</PartNumber><ETag>{second.Value("ETag")}</ETag></Part></CompleteMultipartUpload>")));

        byte[] whole = [.. large, .. Encoding.ASCII.GetBytes(Secret)];
        (await World.GetAsync("/bucket/parts", Reading(kind))).Body.SequenceEqual(whole).ShouldBeTrue();
        (await World.SendAsync("GET", "/bucket/parts", [("partNumber", "2")], Reading(kind))).Text.ShouldBe(Secret);
        (await CountPlainBlobsAsync()).ShouldBe(kind == "c1" ? 0 : 1);
    }

    [Fact]
    public async Task A_customers_object_opens_only_with_its_key()
    {
        await WriteAsync("key", "c1");
        foreach (var (kind, status) in new[] { ("plain", 400), ("c2", 403), ("c1", 200) })
        {
            (await World.GetAsync("/bucket/key", Reading(kind))).Status.ShouldBe(status);
            (await World.HeadAsync("/bucket/key", Reading(kind))).Status.ShouldBe(status);
            (await World.SendAsync(
                "GET", "/bucket/key", [("attributes", "")], [.. Reading(kind), ("x-amz-object-attributes", "ETag")]))
                .Status.ShouldBe(status);
            (await World.PutAsync("/bucket/key", "", [.. From("key", kind), .. Writing("s3")])).Status.ShouldBe(status);
        }

        (await World.GetAsync("/bucket/key", Reading("c1"))).Code.ShouldBe("InvalidRequest");
        (await World.GetAsync("/bucket/key", Writing("s3"))).Code.ShouldBe("InvalidRequest");
        await ShouldReadAsync("key");
    }

    [Fact]
    public async Task Bad_headers_store_nothing_and_return_no_key()
    {
        var key = Reading("c1");
        (string Code, (string, string)[] Headers)[] requests =
        [
            ("InvalidArgument", [(Sse, "aes256")]),
            ("NotImplemented", [(Sse, "aws:kms:dsse")]),
            ("KMS.NotFoundException", Writing("unknown")),
            ("KMS.NotFoundException", Writing("../sealing")),
            ("InvalidArgument", Writing("first")[1..]),
            ("InvalidArgument", [.. Writing("first"), (Sse + "-context", "W10=")]),
            ("InvalidArgument", [.. Writing("first"), (Sse + "-bucket-key-enabled", "yes")]),
            ("InvalidArgument", [(Sse + "-misspelt", "AES256")]),
            ("InvalidArgument", [.. key, .. Writing("s3")]),
            ("InvalidArgument", key[1..]),
            ("InvalidArgument", key[..2]),
            ("InvalidArgument", [key[0], key[1], Reading("c2")[2]]),
            ("InvalidArgument", [key[0], (key[1].Item1, "c2hvcnQ="), key[2]]),
            ("InvalidEncryptionAlgorithmError", [(key[0].Item1, "DES"), key[1], key[2]]),
        ];
        foreach (var (code, headers) in requests)
        {
            var answer = await World.PutAsync("/bucket/key", Secret, headers);
            answer.Code.ShouldBe(code, string.Join(' ', headers));
            answer.Text.ShouldNotContain(key[1].Item2);
        }

        (await World.SendAsync("PUT", "/bucket/key", [(Sse, "AES256")], body: [1])).Code.ShouldBe("InvalidArgument");
        (await World.PutAsync("/bucket/key", Secret, (Sse, "AES256"), ("Content-MD5", key[2].Item2)))
            .Code.ShouldBe("BadDigest");
        World.Store.Router.Live.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_customers_key_needs_TLS_by_default()
    {
        await using var strict = await GatewayWorld.StartAsync();
        await strict.CreateBucketAsync();

        (await strict.PutAsync("/bucket/key", Secret, [.. Writing("c1"), ("X-Forwarded-Proto", "https")]))
            .Text.ShouldContain("secure connection");
    }
}
