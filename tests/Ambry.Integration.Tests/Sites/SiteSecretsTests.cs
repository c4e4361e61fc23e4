using System.Text;
using System.Text.Json;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Identity.Accounts;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Identity.Sts;
using Ambry.Integration.Tests.Host;
using Ambry.Sites.Transport;

namespace Ambry.Integration.Tests.Sites;

/// <summary>The portable form of secrets, the site's certificate and its address.</summary>
public sealed class SiteSecretsTests
{
    private const string KeyName = "kms/k";

    private readonly KeyRing _eastRing = KeyRing.Parse(KeyRing.NewKey());
    private readonly KeyRing _westRing = KeyRing.Parse(KeyRing.NewKey());

    private SiteSecrets East => SiteOf(_eastRing);

    private SiteSecrets West => SiteOf(_westRing);

    [Theory]
    [InlineData("credential/ann")]
    [InlineData(SessionState.SettingName)]
    [InlineData(KeyName)]
    public async Task A_secret_is_sealed_by_each_site_and_exported_alike(string name)
    {
        byte[] portable = await East.ExportAsync(name, SampleOf(name), default);

        byte[] stored = await West.ImportAsync(name, portable, default);

        Encoding.UTF8.GetString(stored).ShouldContain($"{_westRing.FirstId}:");
        Encoding.UTF8.GetString(portable).ShouldNotContain($"{_eastRing.FirstId}:");
        (await West.ExportAsync(name, stored, default)).ShouldBe(portable);
    }

    [Theory]
    [InlineData("credential/ann")]
    [InlineData(SessionState.SettingName)]
    public async Task An_unsealed_cluster_stores_the_plain_form(string name)
    {
        byte[] portable = await East.ExportAsync(name, SampleOf(name), default);

        (await SiteOf(null).ImportAsync(name, portable, default)).ShouldBe(portable);
        (await SiteOf(null).ExportAsync(name, portable, default)).ShouldBe(portable);
    }

    [Fact]
    public async Task A_master_key_is_never_stored_without_a_ring()
    {
        byte[] portable = await East.ExportAsync(KeyName, SampleOf(KeyName), default);

        (await Should.ThrowAsync<IOException>(() => SiteOf(null).ImportAsync(KeyName, portable, default).AsTask()))
            .Message.ShouldContain("ambryctl credential seal");
    }

    [Theory]
    [InlineData("credential/ann")]
    [InlineData(SessionState.SettingName)]
    [InlineData(KeyName)]
    [InlineData("user/ann")]
    public async Task A_foreign_or_damaged_value_passes_unchanged(string name)
    {
        foreach (byte[] value in (byte[][])[SampleOf(name), [.. "{]"u8], [.. "null"u8], []])
        {
            (await West.ExportAsync(name, value, default)).ShouldBe(value);
            (await West.ImportAsync(name, value, default)).ShouldBe(value);
        }
    }

    [Theory]
    [InlineData("credential/ann")]
    [InlineData(SessionState.SettingName)]
    public async Task A_secret_that_the_primary_has_lost_does_not_replace_a_good_copy(string name)
    {
        byte[] lost = SampleOf(name);
        byte[] good = await East.ExportAsync(name, lost, default);

        West.KeepSecret(name, lost, good).ShouldBe(good);
        West.KeepSecret(name, lost, own: null).ShouldBeNull();
        West.KeepSecret(name, good, lost).ShouldBe(good);
    }

    [Fact]
    public async Task A_cluster_without_sealing_cannot_become_a_site() =>
        (await Should.ThrowAsync<Ambry.Sites.SiteRefusedException>(
            () => SiteOf(null).CheckSealingAsync(default).AsTask())).Message.ShouldContain("ambryctl credential seal");

    [Fact]
    public async Task Joined_keys_keep_the_state_and_the_current_version_of_the_first()
    {
        byte[] first = await East.ExportAsync(KeyName, Seal(_eastRing, true, "0000000a", "0000000b"), default);
        byte[] second = await West.ExportAsync(KeyName, Seal(_westRing, false, "0000000a", "0000000c"), default);

        byte[] joined = East.JoinKeys(first, second);

        KmsKey key = JsonSerializer.Deserialize<KmsKey>(joined, KmsKey.Json)!;
        key.Versions.Select(version => version.Id).ShouldBe(["0000000c", "0000000a", "0000000b"]);
        key.IsEnabled.ShouldBeTrue();
        East.JoinKeys(joined, second).ShouldBe(joined);
    }

    [Fact]
    public async Task A_version_that_the_first_site_has_lost_comes_from_the_second()
    {
        byte[] lost = SampleOf(KeyName);
        byte[] readable = await East.ExportAsync(KeyName, lost, default);

        East.JoinKeys(lost, readable).ShouldBe(readable);
    }

    [Fact]
    public async Task A_gateway_that_loses_the_race_takes_the_stored_certificate()
    {
        var secrets = new OutboundSecrets(new MemorySettings(), new SecretSeal(_eastRing, isAlone: true));
        var first = await new SiteCertificate(secrets).GetAsync(default);

        await secrets.PutIfAbsentAsync(SiteCertificate.SecretName, SiteCertificate.CreatePem(), default);

        (await new SiteCertificate(secrets).GetAsync(default)).TargetCertificate.ShouldBe(first.TargetCertificate);
    }

    [Theory]
    [InlineData("10.0.0.1", "10.0.0.1")]
    [InlineData("::1", "[::1]")]
    [InlineData("*", null)]
    [InlineData("0.0.0.0", null)]
    public void The_address_defaults_to_the_listener_or_the_host_name(string host, string? expected) =>
        DevDefaults.For("unused", settings => settings.SetDefault(SiteSettings.ListenKey, new ListenAddress(host, 443)))
            .Site.Address.ShouldBe($"{expected ?? System.Net.Dns.GetHostName()}:443");

    [Theory]
    [InlineData("far.example:443", true)]
    [InlineData("[::1]:9443", true)]
    [InlineData("far.example", false)]
    [InlineData("https://far.example:9443", false)]
    [InlineData("user@far.example:9443", false)]
    [InlineData("0.0.0.0:9443", false)]
    public void An_address_is_one_host_with_a_port(string text, bool isValid) =>
        (SiteSettings.ToUrl(text) is not null).ShouldBe(isValid);

    private static SiteSecrets SiteOf(KeyRing? ring) =>
        new(metadata: null!, new MemorySettings(), new SecretSeal(ring, ring is not null), TimeProvider.System);

    private static byte[] Seal(KeyRing ring, bool isEnabled, params string[] ids)
    {
        var key = new KmsKey("k", DateTimeOffset.UnixEpoch, []) { IsEnabled = isEnabled };
        return JsonSerializer.SerializeToUtf8Bytes(
            key with { Versions = [.. ids.Select(id => key.Seal(id, new byte[32], ring, ring.FirstId))] }, KmsKey.Json);
    }

    private byte[] SampleOf(string name) => name switch
    {
        KeyName => Seal(_eastRing, isEnabled: true, "0000000a"),
        SessionState.SettingName =>
            new SessionState(1).WithSealedKey(KeyRing.NewKey(), _eastRing, _eastRing.FirstId).ToJson(),
        _ => SecretSeal.Seal(
            new CredentialRecord("ann", "secret", true, DateTimeOffset.UnixEpoch, "") { UserId = "u" },
            _eastRing,
            _eastRing.FirstId).ToJson(),
    };
}
