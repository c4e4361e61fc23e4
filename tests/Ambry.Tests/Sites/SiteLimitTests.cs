using System.Text.Json.Nodes;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Testing.Simulation.Sites;
using Shouldly;
using Xunit;
using static Ambry.Testing.Simulation.Sites.SiteWorld;
using static Ambry.Tests.Sites.SiteScript;

namespace Ambry.Tests.Sites;

/// <summary>Large content, busy keys, full disks and a link that works in one direction.</summary>
public sealed class SiteLimitTests
{
    [Fact]
    public void Content_beyond_one_put_is_stored_in_slices() => RunWithTwo(async (world, a, b) =>
    {
        b.Services.Content.SliceBytes = 100;
        int broken = 0;
        world.Network.BreaksAt = (operation, _) => operation == "content" && broken++ == 0 ? 300 : null;

        await a.PutAsync(Plain, "large", sizeBytes: 450);

        await new SiteChecks(world).EverythingAsync();
        var blob = (await b.FindAsync(Plain, "large")).Value!.Version.Blob.Id;
        (await b.Router.GetPartsAsync(blob, default, default)).Parts.Select(part => part.SizeBytes)
            .ShouldBe([100, 100, 100, 100, 50]);
        broken.ShouldBeGreaterThan(1);
    });

    [Theory]
    [InlineData(10)]
    [InlineData(500)]
    public void A_key_that_is_overwritten_all_the_time_arrives(int sizeBytes) => RunWithTwo(async (world, a, b) =>
    {
        world.Network.DelayMillisecondsMax = 400;
        for (int write = 0; write < 3000; write++)
        {
            await a.PutAsync(Plain, "busy", sizeBytes);
            await world.Time.WaitAsync(TimeSpan.FromMilliseconds(2));
        }

        (await b.HasAsync(Plain, "busy")).ShouldBeTrue();
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_full_site_applies_deletions(bool compares) => RunWithTwo(async (world, a, b) =>
    {
        var suspended = BucketSettings.ToBytes(VersioningMode.Suspended);
        await a.Objects.SetBucketSettingAsync(Versioned, BucketSettings.Versioning, suspended, default);
        await a.PutAsync(Versioned, "replaced by a marker");
        await a.PutAsync(Plain, "deleted");
        await world.SettleAsync();
        await b.StopAsync();
        b.Router.IsFull = true;
        await a.PutAsync(Plain, "waiting");
        await a.DeleteAsync(Plain, "deleted");
        await a.DeleteAsync(Versioned, "replaced by a marker");
        await (compares ? a.ExpireFeedAsync() : Task.CompletedTask);
        b.Start();
        await world.PassAsync(seconds: 30);

        (await b.HasAsync(Versioned, "replaced by a marker")).ShouldBeFalse();
        (await b.HasAsync(Plain, "deleted"), await b.HasAsync(Plain, "waiting")).ShouldBe((false, false));
        var peer = (await b.ReportAsync()).Peers[0];
        peer.Fault.ShouldNotBeNull().ShouldContain("full");
        peer.FaultCode.ShouldBe("siteFull");
        var stored = (await b.Store.Settings.FindAsync($"site/trouble/{peer.Number}", default)).ShouldNotBeNull();
        JsonNode.Parse(stored.Value.Span)!.AsObject().Select(field => field.Key)
            .ShouldBeSubsetOf(["ofVersions", "ofControl", "notes", "condition"], "the fields of release 0.4.0");
        (await a.ReportAsync()).AtRisk.ShouldNotBe(default);
        b.Router.IsFull = false;
        await new SiteChecks(world).EverythingAsync();
    });

    [Fact]
    public void A_stronger_retention_with_the_older_stamp_is_kept_by_the_site_that_pulls_it() =>
        RunWithTwo(async (world, a, b) =>
        {
            await a.PutAsync(Locked, "key");
            await world.SettleAsync();
            world.Network.Cut(a, b);
            var longer = await RetainAsync(a, years: 10);
            await world.PassAsync(seconds: 1);
            await RetainAsync(b, years: 2);

            world.Network.Heal();
            world.Network.CutOneWay(a, b);
            await world.PassAsync(seconds: 30);

            ObjectLock.Of((await b.FindAsync(Locked, "key")).Value!.Version).Retention.ShouldBe(longer);
        });

    [Fact]
    public void A_deletion_does_not_bypass_a_retention_that_its_site_lacked() => RunWithTwo(async (world, a, b) =>
    {
        string? id = (await a.PutAsync(Locked, "key")).Value!.VersionId;
        await world.SettleAsync();
        world.Network.Cut(a, b);
        await a.DeleteAsync(Locked, "key", id, bypasses: true);
        var year = new ObjectLock(new Retention(IsCompliance: false, b.Clock.GetUtcNow().AddYears(1)));
        await b.Objects.SetLockAsync((await b.FindAsync(Locked, "key")).Value!, year, false, default);

        world.Network.Heal();
        await world.SettleAsync();

        (await a.HasAsync(Locked, "key"), await b.HasAsync(Locked, "key")).ShouldBe((true, true));
    });

    private static async Task<Retention?> RetainAsync(SimulatedSite site, int years)
    {
        var change = new ObjectLock(new Retention(IsCompliance: true, site.Clock.GetUtcNow().AddYears(years)));
        var set = await site.Objects.SetLockAsync((await site.FindAsync(Locked, "key")).Value!, change, false, default);
        set.Error.ShouldBe(ObjectError.None);
        return ObjectLock.Of(set.Value!.Version).Retention;
    }
}
