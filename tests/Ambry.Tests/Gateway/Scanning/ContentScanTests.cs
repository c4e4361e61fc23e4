using Ambry.Gateway.Scanning;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Scanning;

public sealed class ContentScanTests
{
    private const string NoChange = "ICAP/1.0 204 Unmodified\r\nISTag: \"1\"\r\n\r\n";
    private const string Returned = "ICAP/1.0 200 OK\r\nEncapsulated: res-hdr=0, res-body=19\r\n\r\n";
    private const string Echo = Returned + "HTTP/1.1 200 OK\r\n\r\n1;x\r\na\r\n2\r\nbc\r\n0\r\n";

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("clamd", "stream: Bad\u0001OK FOUND\0", "Rejected Bad?OK")]
    [InlineData("clamd", "stream: Heuristics.Limits.Exceeded.MaxFiles FOUND\0", "TooLarge")]
    [InlineData("clamd", "INSTREAM size limit exceeded. ERROR\0", "TooLarge")]
    [InlineData("clamd", "stream: Can't allocate memory ERROR\0", "Unavailable")]
    [InlineData("icap", "ICAP/1.0 200 OK\r\nx-infection-found: Type=0; Threat=Bad;\r\n\r\n", "Rejected Bad")]
    [InlineData("icap", "ICAP/1.0 204 OK\r\nX-Virus-ID: Bad\r\n\r\n", "Rejected Bad")]
    [InlineData("icap", Returned + "HTTP/1.1 403 No\r\n\r\n3\r\nabc\r\n0\r\n", "Rejected")]
    [InlineData("icap", Returned + "HTTP/1.1 200 OK\r\n\r\n3\r\nabd\r\n0\r\n", "Rejected")]
    [InlineData("icap", Returned + "HTTP/1.1 200 OK\r\n\r\n2\r\nab\r\n", "Interrupted")]
    [InlineData("icap", "ICAP/1.0 200 OK\r\nEncapsulated: null-body=0\r\n\r\n", "Rejected")]
    [InlineData("icap", "ICAP/1.0 500 Error\r\n\r\n", "Unavailable")]
    [InlineData("icap", "HTTP/1.1 204 No Content\r\n\r\n", "Unavailable")]
    [InlineData("unknown", "stream: OK\0", "Unavailable")]
    public async Task An_answer_has_its_verdict(string scanner, string answer, string verdict) =>
        (await JudgeAsync(scanner, answer)).ShouldStartWith(verdict);

    [Theory]
    [InlineData("clamd", "stream: OK\0")]
    [InlineData("icap", NoChange)]
    [InlineData("icap", Echo)]
    public async Task Only_a_whole_answer_accepts_and_a_damaged_one_has_a_verdict(string scanner, string answer)
    {
        (await JudgeAsync(scanner, answer)).ShouldBe("Clean");
        for (int place = 0; place < answer.Length; place++)
        {
            (await JudgeAsync(scanner, answer[..place])).ShouldNotBe("Clean", $"{place}");
            await Should.NotThrowAsync(() => JudgeAsync(scanner, answer.Remove(place, 1).Insert(place, "\u00ff")));
        }
    }

    [Fact]
    public async Task An_approval_before_the_end_of_the_content_is_none()
    {
        using var scanners = ScriptedScanner.Create(_time, _ => Task.FromResult<string?>(NoChange));

        (await JudgeAsync(scanners, new("icap"))).ShouldStartWith("TooLarge");
    }

    [Fact]
    public async Task The_timeout_counts_the_scanners_time_and_not_the_clients()
    {
        using var scanners = ScriptedScanner.Create(_time, _ => Task.FromResult<string?>(null));
        await using var scan = await BeginAsync(scanners, new("clamd"));
        await scan.WriteAsync(new byte[1], default);
        _time.Advance(TimeSpan.FromHours(1));
        await scan.WriteAsync(new byte[1], default);

        Task finishing = scan.FinishAsync(default).AsTask();
        _time.Advance(TimeSpan.FromSeconds(10));

        (await Should.ThrowAsync<InvalidDataException>(finishing)).Message.ShouldEndWith("no answer within 10 s");
    }

    [Fact]
    public async Task Content_of_unknown_length_is_refused_at_the_limit_and_stays_so()
    {
        using var scanners = Answering("stream: OK\0");
        await using var scan = await BeginAsync(scanners, new("clamd"));
        await scan.WriteAsync(Enumerable.Repeat((byte)1, 1000).ToArray(), default);

        await Should.ThrowAsync<InvalidDataException>(scan.WriteAsync(new byte[1], default).AsTask());
        await Should.ThrowAsync<InvalidDataException>(scan.FinishAsync(default).AsTask());
    }

    [Fact]
    public async Task No_rule_accepts_content_for_lack_of_a_connection_and_an_abandoned_scan_frees_its_own()
    {
        using var scanners = Answering("stream: OK\0");
        await using (await BeginAsync(scanners, new("clamd")))
        {
            (await JudgeAsync(scanners, new("clamd", true, true))).ShouldStartWith("Busy");
            await using var ofAnotherBucket = await BeginAsync(scanners, new("clamd"), "b");
            await Should.ThrowAsync<InvalidDataException>(BeginAsync(scanners, new("clamd"), "c").AsTask());
        }

        (await JudgeAsync(scanners, new("clamd"))).ShouldBe("Clean");
    }

    [Theory]
    [InlineData("av = CLAMD://Scan.test ", "scan.test 3310 ")]
    [InlineData("av=clamd://[::1]:7/", "::1 7 ")]
    [InlineData("av=clamd:///run/a b", " 3310 /run/a b")]
    [InlineData("av=icap://scan.test/av?mode=simple", "scan.test 1344 ")]
    [InlineData("clamd://scan.test", null)]
    [InlineData("av=clamd://run/clamd.ctl", null)]
    [InlineData("av=icap://user:secret@scan.test/av", null)]
    [InlineData("av=/run/clamd.ctl", null)]
    [InlineData("av=http://scan.test", null)]
    public void An_address_is_read_or_refused(string text, string? expected) =>
        (ScannerAddress.TryParse(text, out var read) ? $"{read.Url.IdnHost} {read.Port} {read.SocketPath}" : null)
            .ShouldBe(expected);

    private static ValueTask<ContentScan> BeginAsync(Scanners scanners, ScanRule rule, string bucket = "a") =>
        scanners.BeginAsync(
            new(rule, bucket, null, "id", verdict => new InvalidDataException($"{verdict.Outcome} {verdict.Detail}")),
            default);

    internal static async Task<string> JudgeAsync(Scanners scanners, ScanRule rule)
    {
        try
        {
            await using var scan = await BeginAsync(scanners, rule);
            await scan.Through(new MemoryStream([.. "abc"u8])).CopyToAsync(Stream.Null);
            return "Clean";
        }
        catch (InvalidDataException refusal)
        {
            return refusal.Message;
        }
    }

    private async Task<string> JudgeAsync(string scanner, string answer)
    {
        using var scanners = Answering(answer);
        return await JudgeAsync(scanners, new(scanner));
    }

    private Scanners Answering(string answer) => ScriptedScanner.Create(
        _time,
        sent => Task.FromResult(sent[^4..] == ScriptedScanner.ClamdEnd || sent[^5..] == "0\r\n\r\n" ? answer : null));
}
