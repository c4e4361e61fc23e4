using System.Text;
using Ambry.Configuration;
using Ambry.Identity.Accounts;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Node.Credentials;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Host;

/// <summary>When the secrets of access keys are sealed in the settings, and that every process can use them.</summary>
public sealed class SecretSealTests
{
    private readonly MemorySettings _settings = new();
    private readonly string _old = KeyRing.NewKey();
    private readonly string _new = KeyRing.NewKey();

    [Fact]
    public async Task Who_has_the_mapping_alone_seals_from_the_start()
    {
        SecretSeal seal = Seal(isAlone: true, _old);
        CredentialRecord made = await CreateAsync(seal);

        made.SecretKey.Length.ShouldBe(40, "the operator sees it this once");
        (await TextAsync()).ShouldNotContain(made.SecretKey);
        (await SecretOfAsync(seal, made)).ShouldBe(made.SecretKey);
        (await SecretOfAsync(SecretSeal.None, made)).ShouldBeNull();
    }

    [Fact]
    public async Task A_cluster_seals_once_it_is_told_to_and_what_was_there_too()
    {
        SecretSeal seal = Seal(isAlone: false, _old);
        CredentialRecord before = await CreateAsync(seal);
        (await SecretOfAsync(SecretSeal.None, before)).ShouldBe(before.SecretKey, "another node may have no ring yet");

        SealReport report = await new SecretSealing(_settings, seal).RunAsync(default);

        report.ShouldBe(new SealReport(seal.Ring!.FirstId, 1, report.Unreadable, null));
        report.Unreadable.ShouldBeEmpty();
        CredentialRecord after = await CreateAsync(seal);
        string text = await TextAsync();
        text.ShouldNotContain(before.SecretKey);
        text.ShouldNotContain(after.SecretKey);
        (await SecretOfAsync(seal, before)).ShouldBe(before.SecretKey);
        (await SecretOfAsync(seal, after)).ShouldBe(after.SecretKey);
    }

    [Fact]
    public async Task Where_secrets_are_sealed_a_process_without_the_key_makes_none_and_still_disables_one()
    {
        SecretSeal seal = Seal(isAlone: false, _old);
        await new SecretSealing(_settings, seal).RunAsync(default);
        CredentialRecord made = await CreateAsync(seal);
        foreach (SecretSeal other in new[] { SecretSeal.None, Seal(isAlone: false, _new) })
        {
            var service = new CredentialService(_settings, other, TimeProvider.System);
            (CredentialRecord? none, ServiceResult answer) = await service.CreateAsync(
                new NewCredential(null, null), default);
            none.ShouldBeNull();
            answer.Fault!.ShouldContain("see keyRing");
            (await service.EnableAsync(made.AccessKey, isEnabled: false, default)).ShouldBe(MetadataError.None);
            (await service.EnableAsync(made.AccessKey, isEnabled: true, default)).ShouldBe(MetadataError.None);
        }

        (await SecretOfAsync(seal, made)).ShouldBe(made.SecretKey);
    }

    [Fact]
    public async Task A_ring_is_rotated_node_by_node_without_a_key_that_somebody_cannot_open()
    {
        SecretSeal one = Seal(isAlone: false, _old);
        SecretSeal two = Seal(isAlone: false, _old);
        await new SecretSealing(_settings, one).RunAsync(default);
        CredentialRecord first = await CreateAsync(one);

        one.Ring = KeyRing.Parse($"{_new} {_old}");
        CredentialRecord second = await CreateAsync(one);
        (await SecretOfAsync(two, second)).ShouldBe(second.SecretKey);

        two.Ring = one.Ring;
        (await new SecretSealing(_settings, one).RunAsync(default)).Sealed.ShouldBe(2);
        SecretSeal last = Seal(isAlone: false, _new);
        (await SecretOfAsync(last, first)).ShouldBe(first.SecretKey);
        (await SecretOfAsync(last, second)).ShouldBe(second.SecretKey);
        (await new SecretSealing(_settings, SecretSeal.None).RunAsync(default)).Fault.ShouldNotBeNull();
    }

    [Fact]
    public async Task A_key_that_is_changed_while_all_are_sealed_is_sealed_as_it_is_then()
    {
        SecretSeal seal = Seal(isAlone: false, _old);
        CredentialRecord made = await CreateAsync(seal);
        var sealing = new SecretSealing(_settings, seal);
        await new SealingRecord(seal.Ring!.FirstId, IsClean: false).PutAsync(_settings, default);
        _settings.BeforeWrite = () => _settings
            .PutAsync(made.SettingName, (made with { IsEnabled = false }).ToJson(), null, default)
            .AsTask().IsCompletedSuccessfully.ShouldBeTrue();

        (await sealing.RunAsync(default)).Sealed.ShouldBe(1);

        (await TextAsync()).ShouldNotContain(made.SecretKey);
        (await new CredentialService(_settings, seal, TimeProvider.System).ListAsync(default))
            .ShouldHaveSingleItem().IsEnabled.ShouldBeFalse();
    }

    private static SecretSeal Seal(bool isAlone, string keys) => new(KeyRing.Parse(keys), isAlone);

    private async Task<CredentialRecord> CreateAsync(SecretSeal seal)
    {
        (CredentialRecord? made, ServiceResult answer) = await new CredentialService(
            _settings, seal, TimeProvider.System)
            .CreateAsync(new NewCredential(null, null), default);
        answer.Fault.ShouldBeNull();
        return made!;
    }

    /// <summary>What a gateway signs with for a key; null when it refuses the key.</summary>
    private async Task<string?> SecretOfAsync(SecretSeal seal, CredentialRecord record)
    {
        var root = new RootCredentials("ROOTKEY", "the-secret-of-the-root", FromEnvironment: true);
        var cache = new CredentialCache(root, "owner", "Owner", seal, NullLogger.Instance);
        await cache.RefreshAsync(_settings, null, default);
        return cache.Find(record.AccessKey) is { } found ? Encoding.UTF8.GetString(found.Secret) : null;
    }

    private async Task<string> TextAsync() => string.Join(
        '\n', (await _settings.ListAsync("", default)).Select(setting => Encoding.UTF8.GetString(setting.Value.Span)));
}
