using Ambry.Gateway.Encryption;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.S3.Errors;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Encryption;

public sealed class MasterKeyTests : EncryptionTest
{
    private static readonly string NewKey = new('b', 64);

    [Fact]
    public async Task A_rotated_ring_reads_what_older_keys_wrote()
    {
        await WriteAsync("a", "s3");
        await WriteAsync("b", "first");
        await World.Kms.RotateAsync("first", default);
        ExpireCache();
        await WriteAsync("c", "first");
        await Should.ThrowAsync<IOException>(World.KeyStore.CheckRingAsync(KeyRing.Parse(NewKey), default).AsTask());

        await RotateRingAsync();
        await WriteAsync("d", "s3");

        await Task.WhenAll("abcd".Select(key => ShouldReadAsync($"{key}")));
    }

    [Fact]
    public async Task A_lost_ring_key_is_named_and_can_be_put_back()
    {
        await WriteAsync("a", "s3");
        await WriteAsync("b", "first");
        KeyRing lost = World.Seal.Ring!;

        World.Seal.Ring = KeyRing.Parse(NewKey);
        (await World.GetAsync("/bucket/a")).Text.ShouldContain($"put key {lost.FirstId} back");
        (await World.GetAsync("/bucket/b")).Text.ShouldContain($"put key {lost.FirstId} back");

        World.Seal.Ring = lost;
        await ShouldReadAsync("b");
    }

    [Fact]
    public async Task Lost_settings_need_the_ring_and_an_export()
    {
        await WriteAsync("a", "s3");
        await WriteAsync("b", "first");
        KmsKey exported = (await World.KeyStore.FindAsync("first", default))!;
        await World.KeyStore.ChangeAsync("first", _ => null, default);
        await World.KeyStore.ChangeAsync(IKeyService.DefaultKey, _ => null, default);
        await World.Kms.CreateAsync("first", null, default);
        ExpireCache();

        await ShouldReadAsync("a");
        (await World.GetAsync("/bucket/b")).Text.ShouldContain("must import it");
        await World.Kms.ImportAsync([exported], default);
        await RotateRingAsync();

        await ShouldReadAsync("a");
        await ShouldReadAsync("b");
    }

    [Fact]
    public async Task A_disabled_key_refuses_content_until_it_is_enabled()
    {
        await WriteAsync("key", "first");
        await World.Kms.EnableAsync("first", false, default);
        ExpireCache();

        (await World.GetAsync("/bucket/key")).Code.ShouldBe("KMS.DisabledException");
        (await World.PutAsync("/bucket/key", "x", Writing("first"))).Code.ShouldBe("KMS.DisabledException");
        (await World.PutAsync("/bucket/copy", "", From("key", "plain"))).Code.ShouldBe("KMS.DisabledException");
        await World.Kms.EnableAsync("first", true, default);
        ExpireCache();
        await ShouldReadAsync("key");
    }

    [Fact]
    public async Task A_needed_key_cannot_be_deleted()
    {
        await World.SetVersioningAsync("Enabled");
        await WriteAsync("key", "first");
        await WriteAsync("key", "s3");
        (await RefusalAsync("first")).ShouldContain("object version");
        await BeginAsync("first");
        (await RefusalAsync("first")).ShouldContain("upload");
        await SetDefaultAsync("aws:kms", "alias/first");
        (await RefusalAsync("first")).ShouldContain("default encryption");
        (await RefusalAsync(IKeyService.DefaultKey)).ShouldContain("always enabled");

        async Task<string> RefusalAsync(string name) => (await Should.ThrowAsync<KmsRefusedException>(
            World.Kms.ScheduleDeletionAsync(name, 7, default).AsTask())).Message;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deletion_waits_and_spares_a_key_that_a_late_upload_used(bool isUsed)
    {
        World.Store.BeforeInstall = async () => await World.Kms.ScheduleDeletionAsync("first", 7, default);
        await WriteAsync("key", isUsed ? "first" : "s3");
        KmsKey key = (await World.KeyStore.FindAsync("first", default))!;

        (await World.Kms.FinishDeletionAsync(key, default)).ShouldBeFalse();
        World.Time.Advance(TimeSpan.FromDays(7));
        (await World.Kms.FinishDeletionAsync(key, default)).ShouldBe(!isUsed);
    }

    [Fact]
    public async Task A_cluster_does_not_encrypt_before_all_processes_have_the_ring()
    {
        var seal = new SecretSeal(World.Seal.Ring, isAlone: false);
        var keys = new KeyService(new KmsKeyStore(World.Store.Metadata.Settings, seal, World.Time), null, World.Time);

        (await Should.ThrowAsync<S3Exception>(keys.WrapAsync("aws/s3", new byte[32], [], default).AsTask()))
            .Message.ShouldContain("credential seal");
    }

    private void ExpireCache() => World.Time.Advance(KeyService.CacheLife);

    private async Task RotateRingAsync()
    {
        World.Seal.Ring = KeyRing.Parse($"{NewKey} {GatewayWorld.RingKey}");
        (await new SecretSealing(World.Store.Metadata.Settings, World.Seal).RunAsync(default)).Fault.ShouldBeNull();
        await World.KeyStore.CheckRingAsync(KeyRing.Parse(NewKey), default);
        World.Seal.Ring = KeyRing.Parse(NewKey);
        ExpireCache();
    }
}
