using Ambry.Gateway;
using Ambry.Tests.S3.Auth;
using Microsoft.Extensions.Logging;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>What an operator and a client learn about one request.</summary>
public sealed class DiagnosisTests : GatewayTest
{
    private protected override GatewayOptions Options => new() { LogsRequests = true };

    [Fact]
    public async Task A_request_leaves_one_line_that_names_no_bucket_and_no_key()
    {
        World.Logger.LevelMin = LogLevel.Information;
        var line = await LineOfAsync(await World.PutAsync("/bucket/private", "hello"));
        line.ShouldMatch(
            $"^Information 7000 [0-9A-F]{{16}} {GatewayWorld.AccessKey} PutObject answered 200 - in [0-9.]+ ms, "
            + "5 bytes in, 0 out *$");
    }

    [Fact]
    public async Task At_debug_the_line_has_the_path_as_it_came()
    {
        var answer = await World.GetAsync("/bucket/a\nb");
        (await LineOfAsync(answer)).ShouldMatch(
            $"^Debug 7000 [0-9A-F]{{16}} {GatewayWorld.AccessKey} GetObject answered 404 NoSuchKey in [0-9.]+ ms, "
            + $"0 bytes in, {answer.Body.Length} out /bucket/a%0Ab *$");
    }

    [Fact]
    public async Task Only_who_asks_for_the_timing_gets_it()
    {
        (await World.GetAsync("/bucket"))["Server-Timing"].ShouldBeNull();
        var asked = await World.GetAsync("/bucket/none", ("x-ambry-timing", "1"));
        asked.Status.ShouldBe(404);
        asked["Server-Timing"].ShouldNotBeNull().ShouldMatch(
            "^auth;dur=[0-9]+\\.[0-9]+, op;dur=[0-9]+\\.[0-9]+;desc=\"GetObject\"$");
    }

    [Fact]
    public async Task Who_is_refused_learns_no_timing()
    {
        var signer = new RequestSigner(GatewayWorld.AccessKey, "wrong", World.Options.Region, World.Time.GetUtcNow())
        {
            Host = World.Address.ToString(),
        };
        var request = signer.SignHeader("GET", "/bucket", headers: [("x-ambry-timing", "1")]);
        var answer = await RawClient.SendAsync(World.Address, GatewayWorld.Head(request, null), null);
        answer.Code.ShouldBe("SignatureDoesNotMatch");
        answer["Server-Timing"].ShouldBeNull();
    }

    [Fact]
    public async Task A_wrong_signature_is_shown_what_was_signed_and_its_bytes()
    {
        var signer = new RequestSigner(GatewayWorld.AccessKey, "wrong", World.Options.Region, World.Time.GetUtcNow())
        {
            Host = World.Address.ToString(),
        };
        var request = signer.SignHeader("GET", "/bucket/key");
        var answer = await RawClient.SendAsync(World.Address, GatewayWorld.Head(request, null), null);
        answer.Value("AWSAccessKeyId").ShouldBe(GatewayWorld.AccessKey);
        answer.Value("SignatureProvided").ShouldBe(request.Headers["Authorization"]![^64..]);
        foreach (var (text, start) in new[] { ("CanonicalRequest", "GET\n/bucket/key\n"), ("StringToSign", "AWS4-") })
        {
            var shown = answer.Value(text).ShouldNotBeNull();
            shown.ShouldStartWith(start);
            answer.Value(text + "Bytes").ShouldNotBeNull().Split(' ')
                .Select(pair => (char)Convert.ToByte(pair, 16)).ShouldBe(shown);
        }
    }

    /// <summary>The line is written after the answer has gone out; other round trips give it its turn.</summary>
    private async Task<string> LineOfAsync(Answer answer)
    {
        var id = answer["x-amz-request-id"]!;
        for (var turn = 0; turn < 1000; turn++)
        {
            if (World.Log.SingleOrDefault(line => line.Contains(id, StringComparison.Ordinal)) is { } line)
            {
                return line;
            }

            await World.HeadAsync("/bucket");
        }

        throw new InvalidOperationException("The request left no line.");
    }
}
