using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Sites.Checks;
using Ambry.Testing.Simulation.Sites;
using Shouldly;
using Xunit;
using static Ambry.Testing.Simulation.Sites.SiteWorld;
using static Ambry.Tests.Sites.SiteScript;

namespace Ambry.Tests.Sites;

public sealed class SiteRequestTests
{
    [Fact]
    public void A_read_finds_a_version_that_is_not_copied_yet() => RunWithTwo(async (world, a, b) =>
    {
        b.Secrets.LacksKeyOf = _ => true;
        var written = (await a.PutAsync(Plain, "new", sizeBytes: 50)).Value!.Version;

        var found = (await AskPeersAsync(b, "new")).ShouldNotBeNull();

        await using var reader = found.Open(10, 20);
        (await reader.ReadAsync(default)).ToArray().ShouldBe(world.Contents[written.ETag][10..30]);
        (await b.HasAsync(Plain, "new")).ShouldBeFalse();
        (await AskPeersAsync(b, "absent")).ShouldBeNull();
    });

    [Fact]
    public void An_idle_gateway_uses_the_connection_for_reads_once_a_minute() => RunWithTwo(async (world, _, _) =>
    {
        int finds = 0;
        world.Network.BreaksAt = (operation, _) =>
        {
            finds += operation == "find" ? 1 : 0;
            return null;
        };

        await world.PassAsync(seconds: 600);

        finds.ShouldBeInRange(2 * 9, 2 * 11);
    });

    [Fact]
    public void A_read_does_not_find_a_version_that_was_deleted_here() => RunWithTwo(async (world, a, b) =>
    {
        await a.PutAsync(Plain, "deleted");
        await world.SettleAsync();
        world.Network.CutOneWay(a, b);
        (await AskPeersAsync(b, "deleted")).ShouldNotBeNull();

        await b.DeleteAsync(Plain, "deleted");

        (await AskPeersAsync(b, "deleted")).ShouldBeNull();
        (await a.HasAsync(Plain, "deleted")).ShouldBeTrue();
    });

    [Fact]
    public void The_writes_of_a_cut_are_at_risk_until_a_peer_has_them() => RunWithTwo(async (world, a, b) =>
    {
        await a.PutAsync(Plain, "safe", sizeBytes: 1000);
        await world.PassAsync(seconds: 5);
        world.Network.Cut(a, b);
        var oldest = (await a.PutAsync(Plain, "one", sizeBytes: 100)).Value!.Version.LastModified;
        await world.PassAsync(seconds: 3);
        await a.PutAsync(Versioned, "two", sizeBytes: 20);

        var atRisk = (await a.ReportAsync()).AtRisk;

        (atRisk.Changes, atRisk.SizeBytes, atRisk.IsLowerBound).ShouldBe((2, 120, false));
        atRisk.Oldest!.Value.ShouldBe(oldest, TimeSpan.FromMilliseconds(50));
        (await b.ReportAsync()).AtRisk.ShouldBe(default(Exposure));
        world.Network.Heal();
        await world.PassAsync(seconds: 8);
        (await a.ReportAsync()).AtRisk.ShouldBe(default(Exposure));
    });

    [Fact]
    public void A_conditional_setting_from_two_sites_has_one_winner() => RunWithTwo(async (world, a, b) =>
    {
        var c = await world.JoinAsync(a, "c");
        await world.SettleAsync();

        var results = await Task.WhenAll(
            b.Store.Settings.PutAsync("user/ann", new byte[] { 0 }, expectedVersion: 0, default).AsTask(),
            c.Store.Settings.PutAsync("user/ann", new byte[] { 1 }, expectedVersion: 0, default).AsTask());

        results.Select(one => one.Error).Order().ShouldBe([MetadataError.None, MetadataError.PreconditionFailed]);
        foreach (var site in world.Sites)
        {
            (await site.Store.Settings.FindAsync("user/ann", default))!.Value.ToArray()
                .ShouldBe([(byte)Array.FindIndex(results, one => one.Error == MetadataError.None)]);
        }
    });

    [Fact]
    public void Forwarded_changes_overwrite_and_remove_settings_at_all_sites() => RunWithTwo(async (world, a, b) =>
    {
        foreach (byte[] value in (byte[][])[[1], [2]])
        {
            (await b.Store.Settings.PutAsync("user/ann", value, null, default)).Error.ShouldBe(MetadataError.None);
            (await b.Objects.SetBucketSettingAsync(Plain, "cors", value, default)).Error.ShouldBe(ObjectError.None);
        }

        await b.Store.Settings.DeleteAsync("user/ann", null, default);
        await b.Objects.SetBucketSettingAsync(Plain, "cors", null, default);

        foreach (var site in (SimulatedSite[])[a, b])
        {
            (await site.Store.Settings.FindAsync("user/ann", default)).ShouldBeNull();
            site.Store.BucketCache.Find(Plain)!.Settings.ShouldBeEmpty();
        }
    });

    [Fact]
    public void A_bucket_with_an_object_only_at_the_peer_is_not_deleted() => RunWithTwo(async (world, a, b) =>
    {
        a.Secrets.LacksKeyOf = _ => true;
        await b.PutAsync(Plain, "remote");

        (await a.Objects.DeleteBucketAsync(Plain, default)).ShouldBe(ObjectError.BucketNotEmpty);

        (await a.HasAsync(Plain, "remote")).ShouldBeFalse();
        a.Secrets.LacksKeyOf = _ => false;
        await new SiteChecks(world).EverythingAsync();
        (await a.HasAsync(Plain, "remote")).ShouldBeTrue();
    });

    private static async Task<PeerVersion?> AskPeersAsync(SimulatedSite site, string key) =>
        await site.Node.Reads.FindAsync(
            site.Store.BucketCache.Find(Plain)!, new(SimulatedSite.PathOf(Plain, key).Key), null, default);
}
