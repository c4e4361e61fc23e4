using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Ambry.Gateway.Scanning;
using Ambry.Metadata;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Scanning;

public sealed class ScannerTestTests : IAsyncLifetime
{
    private const string Refused = "Unavailable it passes the EICAR test file";

    private static readonly ScanOptions Usual = new([new("av", new("clamd://a.test"))], 5000, new(0, 0, 10), 2);

    private readonly InMemoryMetadataStore _store = InMemoryMetadataStore.Create(new MetadataOptions());
    private bool _hasEngine = true;
    private bool _isDown;
    private bool _failsArchives;
    private bool _answersEarly;
    private bool _isStoreDown;
    private int _readBytesMax = int.MaxValue;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _store.DisposeAsync();

    [Fact]
    public void The_test_file_has_its_published_hash() => Convert.ToHexStringLower(SHA256.HashData(TestFiles.Eicar))
        .ShouldBe("275a021bbfb6489e54d471899f7db9d1663fc695ec2fe2a2c4538aabf651fd0f");

    [Fact]
    public async Task A_scanner_that_never_found_the_file_is_reported_and_used_unless_it_must_find_it()
    {
        _hasEngine = false;
        using Scanners usual = Start(Usual), strict = Start(Usual with { EicarRequired = ["av"] });

        (await usual.ProbeAsync("av", default))!.ShouldContain("is still used");
        (await UploadAsync(usual)).ShouldBe("Clean");
        (await UploadAsync(strict)).ShouldStartWith(Refused);
    }

    [Fact]
    public async Task A_scanner_that_stops_finding_the_file_is_unavailable_until_it_finds_it_again()
    {
        using Scanners scanners = await StartAndLoseEngineAsync();

        await scanners.RunOnceAsync(default);
        (await UploadAsync(scanners)).ShouldStartWith(Refused);
        scanners.Defects.ShouldHaveSingleItem().IsUsed.ShouldBeFalse();

        _hasEngine = true;
        await scanners.RunOnceAsync(default);
        (await UploadAsync(scanners)).ShouldBe("Clean");
        scanners.Defects.ShouldBeEmpty();
    }

    [Fact]
    public async Task An_approval_before_the_end_of_the_file_fails_the_test_too()
    {
        using Scanners scanners = await StartAndLoseEngineAsync();
        _answersEarly = true;

        await scanners.RunOnceAsync(default);

        (await ContentScanTests.JudgeAsync(scanners, new("av", AcceptTooLarge: true))).ShouldStartWith(Refused);
    }

    [Fact]
    public async Task The_first_upload_after_an_outage_waits_for_a_test()
    {
        using Scanners scanners = await StartAndLoseEngineAsync();
        _isDown = true;
        (await UploadAsync(scanners)).ShouldBe("Unavailable down");
        _isDown = false;

        (await UploadAsync(scanners)).ShouldStartWith(Refused);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_first_upload_after_a_restart_waits_for_a_test(bool isStoreDown)
    {
        using Scanners before = await StartAndLoseEngineAsync(), after = Start(Usual);
        _isStoreDown = isStoreDown;

        (await UploadAsync(after)).ShouldStartWith(Refused);
    }

    [Fact]
    public async Task An_exemption_or_another_address_ends_the_requirement()
    {
        using Scanners before = await StartAndLoseEngineAsync();
        using Scanners exempt = Start(Usual with { EicarExempt = ["av"] });
        using Scanners other = Start(Usual with { Scanners = [new("av", new("clamd://b.test"))] });

        (await exempt.ProbeAsync("av", default)).ShouldBeNull();
        (await UploadAsync(exempt), await UploadAsync(other)).ShouldBe(("Clean", "Clean"));
    }

    [Fact]
    public async Task A_scanner_that_skips_content_within_the_limit_is_reported()
    {
        using Scanners scanners = Start(Usual);
        _readBytesMax = 5000;
        (await scanners.ProbeAsync("av", default)).ShouldBeNull();

        _readBytesMax = 4000;
        (await scanners.ProbeAsync("av", default))!.ShouldContain("scan.bytesMax");
        (await UploadAsync(scanners)).ShouldBe("Clean");

        _failsArchives = true;
        (await scanners.ProbeAsync("av", default))!.ShouldContain("scan.bytesMax", Case.Sensitive, "no new verdict");
    }

    private static Task<string> UploadAsync(Scanners scanners) => ContentScanTests.JudgeAsync(scanners, new("av"));

    private async Task<Scanners> StartAndLoseEngineAsync()
    {
        Scanners scanners = Start(Usual);
        await scanners.RunOnceAsync(default);
        _hasEngine = false;
        return scanners;
    }

    private Scanners Start(ScanOptions options) => new(
        options,
        (_, _) => _isDown ? throw new IOException("down") : new(new ScriptedScanner(AnswerAsync)),
        new FakeTimeProvider(),
        NullLogger.Instance,
        () => _isStoreDown ? throw new IOException() : new Records(_store.Settings));

    private Task<string?> AnswerAsync(string sent)
    {
        if (_failsArchives && sent.Length > _readBytesMax)
        {
            return Task.FromResult<string?>("stream: Can't allocate memory ERROR\0");
        }

        // Content may end in zeros too, so only the lengths show the last frame.
        var (bytes, length) = (Encoding.Latin1.GetBytes(sent), -1);
        for (int at = "zINSTREAM\0".Length; at < bytes.Length; at += sizeof(int) + length)
        {
            length = BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(at));
        }

        bool finds =
            _hasEngine && sent.Length <= _readBytesMax && sent.Contains("eicar", StringComparison.OrdinalIgnoreCase);
        return Task.FromResult(
            length != 0 && !_answersEarly ? null : finds ? "stream: Eicar FOUND\0" : "stream: OK\0");
    }

    private sealed class Records(ISystemSettings settings) : IScannerRecords
    {
        public async ValueTask<bool> HasAsync(string name, CancellationToken token) =>
            await settings.FindAsync(name, token) is not null;

        public async ValueTask<bool> TryAddAsync(string name, CancellationToken token) =>
            (await settings.PutAsync(name, new byte[1], null, token)).Error == MetadataError.None;
    }
}
