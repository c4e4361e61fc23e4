using System.Net;
using System.Text;
using Ambry.S3.Requests;
using Ambry.Tests.S3.Auth;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>AWS's answers to unusual bodies and digests, for objects and parts, over both versions of HTTP.</summary>
public abstract class BodyAnswerTests(HttpProtocols protocol) : IAsyncLifetime
{
    private const string Body = "123456789";
    private const string Crc = "x-amz-checksum-crc32:y/Q5Jg==";
    private const string WrongCrc = "x-amz-checksum-crc32:AAAAAA==";
    private const string Chunks = $"9\r\n{Body}\r\n0\r\n";
    private const string Length = "x-amz-decoded-content-length:9";
    private const string Trailer = "x-amz-trailer:x-amz-checksum-crc32";
    private const string Unsigned = "UNSIGNED-PAYLOAD";
    private const string Streamed = "STREAMING-UNSIGNED-PAYLOAD-TRAILER";
    private const string Path = "/bucket/key";

    private readonly HttpClient _client = new();
    private GatewayWorld _world = null!;

    private RequestSigner Signer =>
        new(GatewayWorld.AccessKey, GatewayWorld.Secret, _world.Options.Region, _world.Time.GetUtcNow())
        {
            Host = _world.Address.ToString(),
        };

    public async Task InitializeAsync()
    {
        _world = await GatewayWorld.StartAsync(protocols: protocol);
        await SendAsync(Signer.SignHeader("PUT", "/bucket"));
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _world.DisposeAsync();
    }

    [Theory]
    [InlineData("InvalidRequest", "x-amz-sdk-checksum-algorithm:SHA1", Crc)]
    [InlineData("InvalidRequest", "x-amz-sdk-checksum-algorithm:CRC16", Crc)]
    [InlineData("InvalidRequest", "x-amz-sdk-checksum-algorithm:CRC32")]
    [InlineData("InvalidDigest", "Content-MD5:")]
    [InlineData("InvalidRequest", "x-amz-checksum-bad:y/Q5Jg==")]
    [InlineData("InvalidRequest", "x-amz-checksum-crc32:y/Q5Jh==")]
    [InlineData("MalformedTrailerError", Trailer)]
    public async Task Unusable_digest_headers_are_refused(string code, params string[] headers)
    {
        var document = await SendAsync(
            Signer.SignHeader("PUT", "/bucket", [("versioning", "")], Parse(headers), Unsigned), Body);
        foreach (var answer in (await UploadAsync(Unsigned, Body, headers)).Append(document))
        {
            (answer.Status, answer.Code).ShouldBe((400, code));
        }
    }

    [Theory]
    [InlineData(null, $"{Crc}\r\n\r\n\r\n")]
    [InlineData(null, $"{Crc}\r\n\r\nmore: lines\r\n")]
    [InlineData(null, $"{Crc}\n\r\n\r\n")]
    [InlineData(null, $"{WrongCrc}\r\n{Crc}\r\n")]
    [InlineData("BadDigest", $"{Crc}\r\n{WrongCrc}\r\n")]
    [InlineData("BadDigest", $"{WrongCrc}\r\n\r\n{Crc}\r\n")]
    [InlineData("InvalidRequest", "x-amz-checksum-crc32:y/Q5Jh==\r\n\r\n")]
    [InlineData("MalformedTrailerError", "\r\n")]
    [InlineData("MalformedTrailerError", "")]
    public async Task The_last_checksum_before_the_empty_line_counts(string? code, string end)
    {
        foreach (var answer in await UploadAsync(Streamed, Chunks + end, Length, Trailer))
        {
            (answer.Status, answer.Code).ShouldBe((code is null ? 200 : 400, code));
        }
    }

    [Theory]
    [InlineData("\r\n")]
    [InlineData($"{Crc}\r\n")]
    public async Task The_lines_behind_the_last_chunk_are_bounded(string line)
    {
        var wire = $"{Chunks}{Crc}\r\n{string.Concat(Enumerable.Repeat(line, 20_000 / line.Length))}";
        (await UploadAsync(Streamed, wire, Length, Trailer)).ShouldAllBe(answer => answer.Code == "IncompleteBody");
    }

    [Theory]
    [InlineData(400, "IncompleteBody", "x-amz-decoded-content-length:8", Trailer)]
    [InlineData(411, "MissingContentLength", "x-amz-decoded-content-length:abc", Trailer)]
    [InlineData(400, "InvalidRequest", Length, Trailer, "x-amz-sdk-checksum-algorithm:SHA1")]
    public async Task The_headers_must_describe_the_chunks(int status, string code, params string[] headers)
    {
        foreach (var answer in await UploadAsync(Streamed, $"{Chunks}{Crc}\r\n\r\n", headers))
        {
            (answer.Status, answer.Code).ShouldBe((status, code));
        }
    }

    [Fact]
    public async Task A_part_may_name_its_trailer_with_a_comma()
    {
        var part = await BeginPartAsync("x-amz-checksum-algorithm:CRC32");
        var request = Signer.SignHeader("PUT", Path, part, Parse([Length, Trailer + ","]), Streamed);
        (await SendAsync(request, $"{Chunks}{Crc}\r\n\r\n")).Status.ShouldBe(200);
    }

    [Fact]
    public async Task A_wrong_md5_is_reported_in_hex()
    {
        foreach (var answer in await UploadAsync(Unsigned, Body, "Content-MD5:1B2M2Y8AsgTpgAmY7PhCfg=="))
        {
            answer.Value("ExpectedDigest").ShouldBe("d41d8cd98f00b204e9800998ecf8427e");
            answer.Value("CalculatedDigest").ShouldBe("JfnnlDI7RTiF9RgfG2JNCw==");
        }
    }

    [Fact]
    public async Task A_body_without_a_length_is_refused()
    {
        var answer = await SendAsync(Signer.SignHeader("PUT", Path, payloadHash: Unsigned), Body, hasLength: false);
        (answer.Status, answer.Value("Header"))
            .ShouldBe(protocol == HttpProtocols.Http1 ? (501, "Transfer-Encoding") : (411, null));
    }

    [Fact]
    public async Task Aws_chunked_is_stored_as_the_encoding_of_a_body_without_chunks()
    {
        await UploadAsync(Unsigned, Body, "Content-Encoding:aws-chunked");
        (await SendAsync(Signer.SignHeader("HEAD", Path)))["Content-Encoding"].ShouldBe("aws-chunked");
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public async Task A_presigned_request_compares_a_malformed_hash_only_with_a_body(int version)
    {
        await UploadAsync(Unsigned, Body);
        var headers = Parse(["x-amz-content-sha256:invalid"]);
        var old = new OldUrlSigner(
            GatewayWorld.AccessKey, GatewayWorld.Secret, GatewayWorld.Start.ToUnixTimeSeconds() + 60);
        S3Request Presign(string method) => version == 2
            ? old.Presign(method, Path, [], headers)
            : Signer.Presign(method, Path, 60, [], headers, "invalid");

        (await SendAsync(Presign("PUT"), "other")).Code.ShouldBe("XAmzContentSHA256Mismatch");
        (await SendAsync(Presign("GET"))).Text.ShouldBe(Body);
    }

    [Theory]
    [InlineData(null, 400)]
    [InlineData("invalid", 400)]
    [InlineData(Unsigned, 405)]
    public async Task The_payload_hash_is_checked_before_the_method(string? hash, int status)
    {
        var request = Signer.SignHeader("HEAD", "/", payloadHash: hash ?? Unsigned);
        (await SendAsync(AuthWorld.With(request, "x-amz-content-sha256", hash))).Status.ShouldBe(status);
    }

    private static (string, string)[] Parse(string[] headers) =>
        [.. headers.Select(line => line.Split(':')).Select(pair => (pair[0], pair[1]))];

    private async Task<(string, string)[]> BeginPartAsync(params string[] headers)
    {
        var created = await SendAsync(Signer.SignHeader("POST", Path, [("uploads", "")], Parse(headers)));
        return [("partNumber", "1"), ("uploadId", created.Value("UploadId")!)];
    }

    /// <summary>Sends the body as an object and as a part.</summary>
    private async Task<Answer[]> UploadAsync(string hash, string body, params string[] headers) =>
    [
        await SendAsync(Signer.SignHeader("PUT", Path, [], Parse(headers), hash), body),
        await SendAsync(Signer.SignHeader("PUT", Path, await BeginPartAsync(), Parse(headers), hash), body),
    ];

    private async Task<Answer> SendAsync(S3Request request, string? body = null, bool hasLength = true)
    {
        var url = $"http://{_world.Address}{request.Target}";
        using var message = new HttpRequestMessage(new HttpMethod(request.Method), url)
        {
            Version = protocol == HttpProtocols.Http1 ? HttpVersion.Version11 : HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        if (body is not null)
        {
            message.Content = new ByteArrayContent(Encoding.ASCII.GetBytes(body));
            message.Content.Headers.ContentLength = hasLength ? body.Length : null;
        }

        foreach (var (name, value) in request.Headers.Fields)
        {
            if (!message.Headers.TryAddWithoutValidation(name, value))
            {
                message.Content!.Headers.TryAddWithoutValidation(name, value).ShouldBeTrue();
            }
        }

        using var answer = await _client.SendAsync(message);
        return new Answer(
            (int)answer.StatusCode,
            [.. answer.Content.Headers.NonValidated.Select(header => (header.Key, header.Value.ToString()))],
            await answer.Content.ReadAsByteArrayAsync(),
            WasContinued: false,
            IsWhole: true);
    }

    public sealed class OverHttp1() : BodyAnswerTests(HttpProtocols.Http1);

    public sealed class OverHttp2() : BodyAnswerTests(HttpProtocols.Http2);
}
