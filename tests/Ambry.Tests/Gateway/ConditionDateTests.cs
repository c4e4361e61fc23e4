using System.Text;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>Every header with a date, in every format. The objects date from Monday, 23 November 2026, 12:00.</summary>
public sealed class ConditionDateTests : GatewayTest
{
    private const string Key = "/bucket/key";

    private static readonly (string, string) Copy = ("x-amz-copy-source", "bucket/key");
    private static readonly (string, string) Rename = ("x-amz-rename-source", "key");

    [Theory]
    [InlineData("Mon, 23 Nov 2026 {0} GMT")]
    [InlineData("Monday, 23-Nov-26 {0} GMT")]
    [InlineData("Mon Nov 23 {0} 2026")]
    [InlineData("Thu, 23 Nov 2026 {0} GMT")]
    [InlineData("Thursday, 23-Nov-26 {0} GMT")]
    [InlineData("Thu Nov 23 {0} 2026")]
    [InlineData("Mon, 23 Nov 2026 {0} +0000")]
    [InlineData("Mon, 23 Nov 2026 {0} UTC")]
    public async Task A_date_counts_in_every_format_and_with_any_day_name(string format)
    {
        var (same, before) = (format.Replace("{0}", "12:00:00"), format.Replace("{0}", "11:59:59"));

        Answer[] answers =
        [
            await World.GetAsync(Key, ("If-Modified-Since", same)),
            await World.HeadAsync(Key, ("If-Unmodified-Since", before)),
            await World.GetAsync(Key, ("Range", "bytes=0-0"), ("If-Range", same)),
            await AttributesAsync(("If-Modified-Since", same)),
            await AttributesAsync(("If-Unmodified-Since", before)),
            await ChangeAsync(Copy, ("x-amz-copy-source-if-modified-since", same)),
            await ChangeAsync(Copy, ("x-amz-copy-source-if-unmodified-since", before)),
            await ChangeAsync(Rename, ("x-amz-rename-source-if-modified-since", same)),
            await ChangeAsync(Rename, ("x-amz-rename-source-if-unmodified-since", before)),
            await ChangeAsync(Rename, ("If-Unmodified-Since", before)),
            await World.SendAsync("DELETE", Key, headers: [("x-amz-if-match-last-modified-time", before)]),
            await World.SendAsync("DELETE", Key, headers: [("x-amz-if-match-last-modified-time", same)]),
        ];

        answers.Select(answer => answer.Status).ShouldBe([304, 412, 206, 304, 412, 412, 412, 412, 412, 412, 412, 204]);
    }

    [Theory]
    [InlineData("yesterday")]
    [InlineData("Mon, 32 Nov 2020 12:00:00 GMT")]
    [InlineData("1600000000")]
    public async Task A_read_ignores_a_malformed_date_and_a_change_refuses_it(string date)
    {
        (await World.GetAsync(Key, ("If-Modified-Since", date), ("If-Unmodified-Since", date))).Status.ShouldBe(200);
        foreach (var (source, name) in (((string, string), string)[])
            [
                (Copy, "x-amz-copy-source-if-modified-since"), (Copy, "x-amz-copy-source-if-unmodified-since"),
                (Rename, "x-amz-rename-source-if-modified-since"), (Rename, "x-amz-rename-source-if-unmodified-since"),
                (Rename, "if-modified-since"), (Rename, "if-unmodified-since"),
            ])
        {
            var answer = await ChangeAsync(source, (name, date));
            answer.Status.ShouldBe(400, name);
            (answer.Code, answer.Value("ArgumentName")).ShouldBe(("InvalidArgument", name));
        }
    }

    [Theory]
    [InlineData("2026-11-23T11:59:59Z", 412)]
    [InlineData("2026-11-23T12:00:00.000Z", 200)]
    public async Task A_change_evaluates_an_iso_date(string date, int status) =>
        (await ChangeAsync(Copy, ("x-amz-copy-source-if-unmodified-since", date))).Status.ShouldBe(status);

    [Fact]
    public async Task Only_a_read_ignores_if_modified_since_in_the_future()
    {
        const string Later = "Mon, 23 Nov 2026 12:01:00 GMT";

        (await World.GetAsync(Key, ("If-Modified-Since", Later))).Status.ShouldBe(200);
        (await World.GetAsync(Key, ("If-Unmodified-Since", Later))).Status.ShouldBe(200);
        (await ChangeAsync(Copy, ("x-amz-copy-source-if-modified-since", Later))).Status.ShouldBe(412);
        World.Time.Advance(TimeSpan.FromMinutes(1));
        (await World.HeadAsync(Key, ("If-Modified-Since", Later))).Status.ShouldBe(304);
    }

    [Theory]
    [InlineData("If-Match", "\"x\"")]
    [InlineData("If-None-Match", "*")]
    [InlineData("If-Modified-Since", "Mon, 23 Nov 2026 12:00:00 GMT")]
    [InlineData("If-Unmodified-Since", "Mon, 23 Nov 2026 11:00:00 GMT")]
    public async Task The_error_names_the_condition_that_failed(string name, string value)
    {
        foreach (var (source, prefix) in (((string, string), string)[])
            [(Copy, "x-amz-copy-source-"), (Rename, "x-amz-rename-source-"), (Rename, "")])
        {
            (await ChangeAsync(source, (prefix + name, value))).Value("Condition").ShouldBe(prefix + name);
        }
    }

    [Theory]
    [InlineData("x-amz-date", "Mon, 01 Jan 2015 00:00:00 GMT")]
    [InlineData("Date", "Mon, 01 Jan 2015 00:00:00 +0000")]
    [InlineData("Date", "Thursday, 01-Jan-15 00:00:00 GMT")]
    [InlineData("Date", "Thu Jan  1 00:00:00 2015")]
    public async Task The_date_of_a_signature_is_read_in_the_same_way(string name, string date)
    {
        var head = $"GET {Key} HTTP/1.1\r\nHost: {World.Address}\r\n{name}: {date}\r\n"
            + $"Authorization: AWS {GatewayWorld.AccessKey}:c2lnbmF0dXJl\r\n\r\n";

        var answer = await RawClient.SendAsync(World.Address, Encoding.ASCII.GetBytes(head), null);

        answer.Code.ShouldBe("RequestTimeTooSkewed");
    }

    private protected override async Task PrepareAsync()
    {
        await World.CreateBucketAsync();
        await World.PutAsync(Key, "content");
        await World.PutAsync("/bucket/target", "target");
    }

    private Task<Answer> AttributesAsync((string, string) condition) =>
        World.SendAsync("GET", Key, [("attributes", "")], [("x-amz-object-attributes", "ETag"), condition]);

    private Task<Answer> ChangeAsync((string, string) source, (string, string) condition) =>
        World.SendAsync("PUT", "/bucket/target", source == Rename ? [("renameObject", "")] : [], [source, condition]);
}
