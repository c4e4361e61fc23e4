using System.Text.Json;
using Ambry.Backup.Settings;
using Ambry.Identity.Accounts;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Backup;

public sealed class SavedStateTests
{
    private readonly KeyRing _ring = KeyRing.Parse(KeyRing.NewKey() + " " + KeyRing.NewKey());

    [Fact]
    public void Secrets_are_opened_and_every_key_of_the_ring_gives_a_version_of_the_default_key()
    {
        SavedState state = SavedState.FromJson(Collect(Key("ann", _ring), new("sts/state", 1, default)).ToJson());

        state.Gaps.ShouldBeEmpty();
        state.Settings.Keys.ShouldBe(["credential/ann", "kms/aws/s3"]);
        CredentialRecord.TryParse("credential/ann", state.Settings["credential/ann"])!.SecretKey.ShouldBe("secret");
        state.FindMasterKey("aws/s3")!.Versions.Select(version => version.Id).ShouldBe(_ring.Ids, ignoreOrder: true);
        KeyRing.Parse(state.KeyRing!).FirstId.ShouldBe(_ring.FirstId);
    }

    [Fact]
    public void A_secret_of_another_ring_and_an_undeclared_setting_are_gaps() =>
        Collect(Key("bob", KeyRing.Parse(KeyRing.NewKey())), new("novelty", 1, default)).Gaps.ShouldBe(
        [
            "the key ring does not open the secret of credential/bob",
            "this release does not know the setting novelty",
        ]);

    [Theory]
    [InlineData("{}")]
    [InlineData("null")]
    [InlineData("""{"buckets":[null],"settings":{},"ownerQuotas":{},"gaps":[]}""")]
    public void A_state_that_lacks_a_part_is_refused(string json) =>
        Should.Throw<InvalidDataException>(() => SavedState.FromJson(JsonElement.Parse(json)));

    private static Setting Key(string name, KeyRing ring)
    {
        var record = SecretSeal.Seal(new(name, "secret", true, DateTimeOffset.UnixEpoch, ""), ring, ring.FirstId);
        return new Setting(record.SettingName, 1, record.ToJson());
    }

    private SavedState Collect(params Setting[] settings) =>
        SavedState.Collect([], settings, quotas: null, new SecretSeal(_ring, isAlone: true), root: null);
}
