using Ambry.Integration.Tests.Host;
using Ambry.S3.Auth;
using Ambry.WebConsole.Sessions;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.WebConsole;

/// <summary>Two gateways on one metadata store.</summary>
public sealed class SharedRecordsTests
{
    private readonly MemorySettings _settings = new();
    private readonly FakeTimeProvider _time = new();
    private readonly SharedRecords<string> _first;
    private readonly SharedRecords<string> _second;

    public SharedRecordsTests() =>
        (_first, _second) = (new("r/", 4, _time) { KeepsCopies = true }, new("r/", 4, _time) { KeepsCopies = true });

    [Fact]
    public async Task A_removal_holds_at_once_at_a_gateway_with_a_copy()
    {
        string secret = await AddAsync();
        (await FindAsync(_second, secret, takesCopy: true)).ShouldBe("value");
        (await _first.TryRemoveAsync(_settings, secret)).ShouldBeTrue();
        (await FindAsync(_second, secret, takesCopy: true)).ShouldBeNull();
    }

    [Fact]
    public async Task The_stored_bytes_open_only_with_the_secret()
    {
        string secret = await AddAsync();
        var stored = (await _settings.ListAsync("", default)).Single();
        var record = SealedRecord.Parse(stored.Value.Span);

        record.Open<string>(secret, _time.GetUtcNow()).ShouldBe("value");
        record.Open<string>(stored.Name["r/".Length..], _time.GetUtcNow()).ShouldBeNull();
    }

    [Fact]
    public async Task An_outage_yields_a_copy_only_on_request_and_keeps_new_records_local()
    {
        string earlier = await AddAsync();
        _settings.IsDown = true;
        string later = await AddAsync();

        await Should.ThrowAsync<IOException>(FindAsync(_first, earlier));
        (await FindAsync(_first, earlier, takesCopy: true)).ShouldBe("value");
        (await _first.TryRemoveAsync(_settings, earlier)).ShouldBeFalse();
        (await FindAsync(_first, later)).ShouldBe("value");
        _first.IsShared(later).ShouldBeFalse();
    }

    [Fact]
    public async Task The_store_keeps_neither_a_flood_nor_expired_and_damaged_records()
    {
        string quiet = await AddAsync("quiet");
        for (int i = 0; i < 10; i++)
        {
            await AddAsync();
        }

        (await _settings.ListAsync("", default)).Count.ShouldBe(4);
        (await FindAsync(_second, quiet)).ShouldBe("value");
        await _settings.PutAsync("r/damaged", "{}"u8.ToArray(), 0, default);
        _time.Advance(TimeSpan.FromHours(1));
        (await FindAsync(_second, quiet)).ShouldBeNull();
        await AddAsync();
        (await _settings.ListAsync("", default)).Count.ShouldBe(1);
    }

    private async Task<string> AddAsync(string owner = "busy") => (await _first.AddAsync(
        _settings, "value", new S3Credential(owner, "secret"u8, owner, owner), _time.GetUtcNow().AddHours(1)))!;

    private Task<string?> FindAsync(SharedRecords<string> gateway, string secret, bool takesCopy = false) =>
        gateway.FindAsync(_settings, secret, takesCopy, default).AsTask();
}
