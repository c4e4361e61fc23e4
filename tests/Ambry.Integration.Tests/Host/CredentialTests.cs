using Ambry.Configuration;
using Ambry.Identity.Accounts;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Node.Credentials;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Host;

/// <summary>Access keys in the settings: what operators do with them, and what gateways make of them.</summary>
public sealed class CredentialTests
{
    private readonly MemorySettings _settings = new();
    private readonly CredentialService _service;
    private readonly CredentialCache _cache = new(
        new RootCredentials("ROOTKEY", "rootsecret", FromEnvironment: true),
        "owner",
        "Owner",
        SecretSeal.None,
        NullLogger.Instance);

    public CredentialTests() => _service = new CredentialService(_settings, SecretSeal.None, TimeProvider.System);

    [Fact]
    public async Task A_new_key_is_accepted_and_acts_for_the_owner()
    {
        CredentialRecord made = await CreateAsync("nightly");
        _cache.Find(made.AccessKey).ShouldBeNull();

        await _cache.RefreshAsync(_settings, null, default);

        _cache.Find(made.AccessKey)!.Principal.Account.ShouldBe("owner");
        _cache.Find("ROOTKEY").ShouldNotBeNull();
        (await _service.ListAsync(default)).ShouldHaveSingleItem().ShouldBe(made);
        made.ToString().ShouldNotContain(made.SecretKey);
    }

    [Fact]
    public async Task A_disabled_key_is_refused_until_it_is_enabled_and_a_deleted_one_for_good()
    {
        CredentialRecord made = await CreateAsync("");
        (await _service.EnableAsync(made.AccessKey, isEnabled: false, default)).ShouldBe(MetadataError.None);
        await _cache.RefreshAsync(_settings, null, default);
        _cache.Find(made.AccessKey).ShouldBeNull();

        (await _service.EnableAsync(made.AccessKey, isEnabled: true, default)).ShouldBe(MetadataError.None);
        await _cache.RefreshAsync(_settings, null, default);
        _cache.Find(made.AccessKey).ShouldNotBeNull();

        (await _service.DeleteAsync(made.AccessKey, default)).ShouldBe(MetadataError.None);
        (await _service.DeleteAsync(made.AccessKey, default)).ShouldBe(MetadataError.NoSuchKey);
        (await _service.EnableAsync(made.AccessKey, isEnabled: true, default)).ShouldBe(MetadataError.NoSuchKey);
        await _cache.RefreshAsync(_settings, null, default);
        _cache.Find(made.AccessKey).ShouldBeNull();
    }

    [Fact]
    public async Task A_change_beside_another_one_loses_neither()
    {
        CredentialRecord made = await CreateAsync("before");
        _settings.BeforeWrite = () => _settings
            .PutAsync(made.SettingName, (made with { Note = "after" }).ToJson(), null, default)
            .AsTask().IsCompletedSuccessfully.ShouldBeTrue();

        (await _service.EnableAsync(made.AccessKey, isEnabled: false, default)).ShouldBe(MetadataError.None);

        (await _service.ListAsync(default)).ShouldHaveSingleItem()
            .ShouldBe(made with { Note = "after", IsEnabled = false });
    }

    [Fact]
    public async Task A_key_that_could_not_be_kept_is_none()
    {
        _settings.IsDown = true;
        var seal = new SecretSeal(KeyRing.Parse(KeyRing.NewKey()), isAlone: true);
        (CredentialRecord? record, ServiceResult answer) = await new CredentialService(
            _settings, seal, TimeProvider.System)
            .CreateAsync(new NewCredential(null, null), default);
        record.ShouldBeNull();
        answer.IsTemporary.ShouldBeTrue();
    }

    [Fact]
    public async Task A_key_that_clients_have_already_is_taken_once()
    {
        var wanted = new NewCredential("their.key", "their-own-secret");
        (await _service.CreateAsync(wanted, default)).Record!.AccessKey.ShouldBe("their.key");
        (await _service.CreateAsync(wanted, default)).Answer.Fault.ShouldBe("there is an access key their.key already");
    }

    [Theory]
    [InlineData("key", null, "", "both")]
    [InlineData("k/y", "long enough, or not", "", "access key")]
    [InlineData("ab", "long-enough-for-one", "", "access key")]
    [InlineData("key", "7-short", "", "secret key has 8 to 128")]
    [InlineData("key", "with a space in it", "", "secret key")]
    [InlineData(null, null, "long", "note")]
    public void A_key_that_cannot_be_one_is_told_why(string? access, string? secret, string note, string fault) =>
        new NewCredential(access, secret) { Note = note.PadRight(note.Length * 65, '.') }.Fault
            .ShouldNotBeNull().ShouldContain(fault);

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("{\"secretKey\": 5}")]
    [InlineData("{\"secretKey\": \"\", \"isEnabled\": true, \"createdAt\": \"2026-01-01T00:00:00Z\", \"note\": \"\"}")]
    [InlineData("{\"secretKey\": \"s\", \"isEnabled\": true, \"createdAt\": \"then\", \"note\": \"\"}")]
    public async Task What_is_no_key_is_passed_over(string value)
    {
        CredentialRecord made = await CreateAsync("");
        await _settings.PutAsync("credential/odd", System.Text.Encoding.UTF8.GetBytes(value), null, default);

        await _cache.RefreshAsync(_settings, null, default);

        _cache.Find("odd").ShouldBeNull();
        _cache.Find(made.AccessKey).ShouldNotBeNull();
    }

    private async Task<CredentialRecord> CreateAsync(string note)
    {
        (CredentialRecord? record, ServiceResult answer) = await _service.CreateAsync(
            new NewCredential(null, null) { Note = note }, default);
        answer.Fault.ShouldBeNull();
        return record!;
    }
}
