using Ambry.Testing.Simulation.Sites;
using Shouldly;
using Xunit;
using static Ambry.Testing.Simulation.Sites.SiteWorld;
using static Ambry.Tests.Sites.SiteScript;

namespace Ambry.Tests.Sites;

/// <summary>One version, bucket or setting that cannot be copied stops no other.</summary>
public sealed class SiteFailureTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Deletions_pass_a_failed_version_but_its_rename_does_not(bool compares) =>
        RunWithTwo(async (world, a, b) =>
        {
            await a.PutAsync(Plain, "from", sizeBytes: 7);
            await a.PutAsync(Plain, "deleted", sizeBytes: 7);
            await world.SettleAsync();
            await b.StopAsync();
            b.Secrets.LacksKeyOf = _ => true;
            var (from, to) = (SimulatedSite.PathOf(Plain, "from"), SimulatedSite.PathOf(Plain, "to"));
            await a.Objects.RenameObjectAsync(from, to, new(null, "", (_, _) => { }), default);
            await a.DeleteAsync(Plain, "deleted");
            await (compares ? a.ExpireFeedAsync() : Task.CompletedTask);
            b.Start();
            await world.PassAsync(seconds: 40);

            (await b.HasAsync(Plain, "deleted"), await b.HasAsync(Plain, "from")).ShouldBe((false, true));
            b.Secrets.LacksKeyOf = _ => false;
            await new SiteChecks(world).EverythingAsync();
        });

    [Fact]
    public void More_failures_than_the_list_holds_stop_nothing_and_arrive_later() => RunWithTwo(async (world, a, b) =>
    {
        const int Count = 1100;
        await a.StopAsync();
        b.Secrets.LacksKeyOf = version => version.SizeBytes == 7;
        await Task.WhenAll(Enumerable.Range(0, Count).Select(key => a.PutAsync(Plain, $"{key}", sizeBytes: 7)));
        world.Options = world.Options with { PageEntries = 1000 };
        a.Start();
        await world.PassAsync(seconds: 10);
        await a.PutAsync(Plain, "later", sizeBytes: 1);
        await world.PassAsync(seconds: 3);

        var peer = (await b.ReportAsync()).Peers[0];
        (peer.Fault, peer.FailedCount, await b.HasAsync(Plain, "later")).ShouldBe((null, Count, true));
        b.Secrets.LacksKeyOf = _ => false;
        await world.SettleAsync();
        world.History.KeysOf(b).Count.ShouldBe(Count + 1);
    });

    [Fact]
    public void A_skipped_version_shows_at_both_sites_until_a_retry_brings_it() => RunWithTwo(async (world, a, b) =>
    {
        b.Secrets.LacksKeyOf = _ => true;
        await a.PutAsync(Plain, "key");
        await world.PassAsync(seconds: 6);
        await b.Node.Administration.GiveUpAsync("a", Plain, null, default);
        b.Secrets.LacksKeyOf = _ => false;
        await world.PassAsync(seconds: 10);

        (await b.ReportAsync()).Peers[0].Skipped.ShouldHaveSingleItem().Key.ShouldBe("key");
        (await a.ReportAsync()).Peers[0].Uncopied.ShouldBe(1);
        (await b.Node.Administration.RetryAsync("a", default)).ShouldBe(1);
        await world.PassAsync(seconds: 10);
        (await b.HasAsync(Plain, "key"), (await a.ReportAsync()).Peers[0].Uncopied).ShouldBe((true, 0));
    });

    [Fact]
    public void A_deletion_in_a_bucket_that_this_site_lacks_is_passed_and_can_be_given_up() =>
        RunWithTwo(async (world, a, b) =>
        {
            await b.PutAsync(Plain, "deleted");
            await world.SettleAsync();
            world.Network.Cut(a, b);
            await a.Services.Local.CreateBucketAsync(new("twin", Owner, "sim", 0, DateTimeOffset.UnixEpoch), default);
            await b.Services.Local.CreateBucketAsync(new("twin", Owner, "sim", 0, b.Clock.GetUtcNow()), default);
            await b.PutAsync("twin", "key");
            await b.DeleteAsync("twin", "key");
            world.Network.Heal();
            await world.PassAsync(seconds: 5);
            await b.DeleteAsync(Plain, "deleted");
            await world.PassAsync(seconds: 40);

            (await a.HasAsync(Plain, "deleted")).ShouldBeFalse();
            (await a.Node.Administration.GiveUpAsync("b", "twin", null, default)).ShouldBe(1);
            await world.SettleAsync();
        });

    [Fact]
    public void A_revocation_passes_a_setting_that_cannot_be_stored() => RunWithTwo(async (world, a, b) =>
    {
        await b.Store.Settings.PutAsync("credential/ann", new byte[] { 1 }, null, default);
        b.Secrets.Unsealable = "kms/odd";
        await a.Store.Settings.PutAsync("kms/odd", new byte[] { 1 }, null, default);
        await a.Store.Settings.DeleteAsync("credential/ann", null, default);
        await world.PassAsync(seconds: 5);

        (await b.Store.Settings.FindAsync("credential/ann", default)).ShouldBeNull();
        (await b.ReportAsync()).Peers[0].Notes.ShouldBe(["the setting kms/odd: it cannot be sealed"]);
        b.Secrets.Unsealable = null;
        await new SiteChecks(world).EverythingAsync();
    });
}
