using Ambry.Objects;
using Ambry.Sites;
using Ambry.Testing;
using Ambry.Testing.Simulation.Sites;
using Shouldly;
using Xunit;
using static Ambry.Testing.Simulation.Sites.SiteWorld;
using static Ambry.Tests.Sites.SiteScript;

namespace Ambry.Tests.Sites;

/// <summary>Sites that move, join, leave, or have a wrong clock.</summary>
public sealed class SiteMembershipTests
{
    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    [InlineData("ab")]
    public void A_site_is_followed_at_its_new_address(string moving) => RunWithTwo(async (world, a, b) =>
    {
        var sites = world.Sites.FindAll(one => moving.Contains(one.Name, StringComparison.Ordinal));
        await Task.WhenAll(sites.Select(site => site.StopAsync()));
        sites.ForEach(site => site.Address += "-moved");
        sites.ForEach(site => site.Start());
        await a.PutAsync(Plain, "of a");
        await b.PutAsync(Plain, "of b");

        if (sites.Count == 2)
        {
            await RefusalOfAsync(b.Node.Administration.SetAddressAsync("a", "typo", default).AsTask());
            await b.Node.Administration.SetAddressAsync("a", a.Address, default);
        }

        await new SiteChecks(world).EverythingAsync();
    });

    [Fact]
    public void All_data_is_at_risk_during_a_first_copy_and_its_source_stays() => Run(TestSeed.Value, async world =>
    {
        var a = await world.FoundAsync();
        await Task.WhenAll(Enumerable.Range(0, 40).Select(key => a.PutAsync(Plain, $"{key}", sizeBytes: 10)));
        world.Network.BreaksAt = (operation, _) => operation == "content" ? 0 : null;
        var b = await world.JoinAsync(a, "b");
        await world.PassAsync(seconds: 10);

        var (atRisk, admin) = ((await a.ReportAsync()).AtRisk, b.Node.Administration);
        (atRisk.Changes, atRisk.SizeBytes, atRisk.Oldest is null).ShouldBe((40, 400, false));
        b.Node.Fault.ShouldNotBeNull();
        (await RefusalOfAsync(admin.PromoteAsync(default).AsTask())).ShouldContain("0 of at least 40 versions");
        await admin.PromoteAsync(isForced: true, default);
        (await RefusalOfAsync(admin.RemoveAsync("a", isForced: false, default).AsTask())).ShouldContain("first copy");

        world.Network.BreaksAt = null;
        await world.PassAsync(seconds: 10);
        (b.Node.Fault, (await a.ReportAsync()).AtRisk).ShouldBe((null, default));
        (await admin.RemoveAsync("a", isForced: false, default)).ShouldBeNull();
        (await a.PutAsync(Plain, "late")).Error.ShouldBe(ObjectError.Busy);
    });

    [Fact]
    public void A_live_site_with_a_version_that_the_primary_lacks_is_not_removed() => RunWithTwo(async (_, a, b) =>
    {
        a.Secrets.LacksKeyOf = _ => true;
        await b.PutAsync(Plain, "key");

        (await RefusalOfAsync(a.Node.Administration.RemoveAsync("b", isForced: false, default).AsTask()))
            .ShouldContain("has not merged 1 of");
    });

    [Fact]
    public void A_site_that_was_removed_during_a_cut_refuses_writes_for_good() => RunWithTwo(async (world, a, b) =>
    {
        world.Network.Cut(a, b);
        await a.Node.Administration.RemoveAsync("b", isForced: false, default);
        await b.PutAsync(Plain, "only here");
        world.Network.Heal();
        await world.PassAsync(seconds: 10);
        await Task.WhenAll(a.StopAsync(), b.StopAsync());
        b.Start();
        await world.PassAsync(seconds: 5);

        (await b.PutAsync(Plain, "late")).Error.ShouldBe(ObjectError.Busy);
        (await b.HasAsync(Plain, "only here"), (await b.ReportAsync()).AtRisk.Changes).ShouldBe((true, 1));
        b.Node.Fault.ShouldNotBeNull().ShouldContain("removed");
    });

    [Fact]
    public void A_primary_that_starts_with_its_clock_ahead_expires_and_purges_nothing() =>
        RunWithTwo(async (world, a, b) =>
        {
            await a.PutAsync(Plain, "deleted");
            await a.DeleteAsync(Plain, "deleted");
            await world.PassAsync(seconds: 70);
            await a.StopAsync();
            a.Clock.Error = TimeSpan.FromDays(7);
            a.Start();
            await world.PassAsync(seconds: 70);
            world.Leap(TimeSpan.FromHours(7));
            await world.PassAsync(seconds: 10);

            (world.History.Purges, await a.Node.MayExpireAsync(default)).ShouldBe((0, false));
            (await b.ReportAsync()).Peers[0].Skew!.Value.ShouldBe(a.Clock.Error, TimeSpan.FromSeconds(1));
            a.Clock.Error = TimeSpan.Zero;
            (await a.Node.MayExpireAsync(default)).ShouldBeTrue();
            a.Clock.Error = TimeSpan.FromDays(30);
            (await a.Node.MayExpireAsync(default)).ShouldBeFalse();
        });

    /// <summary>The assertions for exceptions would leave the simulation's thread.</summary>
    private static async Task<string> RefusalOfAsync(Task task)
    {
        await Lanes.EndOfAsync(task);
        return (task.Exception?.InnerException).ShouldBeOfType<SiteRefusedException>().Message;
    }
}
