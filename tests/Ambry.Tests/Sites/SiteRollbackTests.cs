using Ambry.Objects;
using Ambry.Testing.Simulation.Sites;
using Shouldly;
using Xunit;
using static Ambry.Testing.Simulation.Sites.SiteWorld;
using static Ambry.Tests.Sites.SiteScript;

namespace Ambry.Tests.Sites;

/// <summary>A site starts from a snapshot of its files, which nothing marks as old.</summary>
public sealed class SiteRollbackTests
{
    private const string Revoked = "credential/revoked";
    private const string Sessions = "sts/state";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_primary_changes_nothing_at_its_peer_and_loses_no_write(bool isCut) =>
        RunWithTwo(async (world, a, b) =>
        {
            await a.Store.Settings.PutAsync(Revoked, new byte[] { 1 }, null, default);
            await a.PutAsync(Plain, "deleted");
            await world.SettleAsync();
            var snapshot = a.Snapshot();
            await a.Store.Settings.DeleteAsync(Revoked, null, default);
            await a.DeleteAsync(Plain, "deleted");
            (await a.Objects.DeleteBucketAsync(Plain, default)).ShouldBe(ObjectError.None);
            await a.PutAsync(Versioned, "lost");
            await world.SettleAsync();
            string newer = await b.DescribeControlAsync();

            await RollBackAsync(world, a, snapshot);
            for (int write = 0; isCut && write < 200; write++)
            {
                (await a.PutAsync(Versioned, $"new {write}")).Error.ShouldBe(ObjectError.None);
                await a.Store.Settings.PutAsync("user/busy", new[] { (byte)write }, null, default);
                await a.ExpireFeedAsync();
            }

            (await a.Node.MayAbortAsync(default)).ShouldBeFalse();
            world.Network.Heal();
            (await a.Node.MayExpireAsync(default)).ShouldBeFalse();
            await world.PassAsync(seconds: 30);

            (await b.DescribeControlAsync()).ShouldBe(newer);
            ((await a.ReportAsync()).NeedsPromotion, (await b.ReportAsync()).NeedsPromotion).ShouldBe((true, true));
            (await b.Node.Verification.RunAsync(null, TimeSpan.Zero, _ => { }, default))[0].Others
                .ShouldContain($"the setting {Revoked}: missing here");
            (a.Node.Reads.HasOutdatedRights, b.Node.Reads.HasOutdatedRights).ShouldBe((true, false));
            await b.Node.Administration.PromoteAsync(default);
            await new SiteChecks(world).EverythingAsync();
            (await a.HasAsync(Versioned, "lost"), await b.HasAsync(Versioned, "new 0")).ShouldBe((true, isCut));
            a.Node.Reads.HasOutdatedRights.ShouldBeFalse();
            (await a.Store.Settings.FindAsync(Revoked, default)).ShouldBeNull();
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_change_that_the_feed_omits_is_detected_over_either_direction_of_the_link(bool calls) =>
        RunWithTwo(async (world, a, b) =>
        {
            var snapshot = a.Snapshot();
            await b.Store.Settings.PutAsync(Sessions, new byte[] { 1 }, null, default);

            await RollBackAsync(world, a, snapshot);
            world.Network.Heal();
            world.Network.CutOneWay(calls ? b : a, calls ? a : b);
            await world.PassAsync(seconds: 10);

            (await a.IsRestoringAsync()).ShouldBeTrue();
            (await b.Store.Settings.FindAsync(Sessions, default)).ShouldNotBeNull();
        });

    [Fact]
    public void A_snapshot_from_before_a_purge_brings_no_deleted_object_back() => RunWithTwo(async (world, a, b) =>
    {
        await b.PutAsync(Plain, "deleted");
        await world.SettleAsync();
        var snapshot = b.Snapshot();
        await a.DeleteAsync(Plain, "deleted");
        await world.SettleAsync();
        for (int week = 0; week < 3; week++)
        {
            world.Leap(TimeSpan.FromDays(8));
            await world.PassAsync(seconds: 4);
        }

        await RollBackAsync(world, b, snapshot);
        await b.PutAsync(Plain, "new");
        await world.PassAsync(seconds: 70);
        world.Network.Heal();
        await world.PassAsync(seconds: 20);

        (await a.HasAsync(Plain, "deleted")).ShouldBeFalse();
        (await a.ReportAsync()).Peers[0].Fault.ShouldNotBeNull().ShouldContain("tombstones are purged");
        (await a.ReportAsync()).Peers[0].FaultCode.ShouldBe("backupTooOld");
    });

    [Fact]
    public void A_snapshot_does_not_bring_back_a_bucket_whose_deletion_is_forgotten() =>
        RunWithTwo(async (world, a, b) =>
        {
            var snapshot = b.Snapshot();
            (await a.Objects.DeleteBucketAsync(Plain, default)).ShouldBe(ObjectError.None);
            for (int week = 0; week < 8; week++)
            {
                await world.PassAsync(seconds: 4);
                world.Leap(TimeSpan.FromDays(8));
            }

            await RollBackAsync(world, b, snapshot);
            world.Network.Heal();
            await world.PassAsync(seconds: 30);

            (await a.Store.Settings.ListAsync("site/deleted/", default)).ShouldBeEmpty();
            (await a.Store.FindBucketAsync(Plain, default)).ShouldBeNull();
        });

    [Fact]
    public void A_secondary_recovers_by_itself_and_keeps_its_new_object_in_a_deleted_bucket() =>
        RunWithTwo(async (world, a, b) =>
        {
            await b.PutAsync(Plain, "deleted");
            await world.SettleAsync();
            var snapshot = b.Snapshot();
            await a.DeleteAsync(Plain, "deleted");
            (await a.Objects.DeleteBucketAsync(Plain, default)).ShouldBe(ObjectError.None);
            await world.SettleAsync();

            await RollBackAsync(world, b, snapshot);
            await b.PutAsync(Plain, "new");
            world.Network.Heal();
            await world.PassAsync(seconds: 30);

            (await b.HasAsync(Plain, "deleted"), await b.HasAsync(Plain, "new")).ShouldBe((false, true));
            (await b.PutAsync(Versioned, "later")).Error.ShouldBe(ObjectError.None);
        });

    [Fact]
    public void A_clock_that_repeats_the_number_of_a_restore_does_not_bring_a_key_back() =>
        RunWithTwo(async (world, a, b) =>
        {
            await a.Store.Settings.PutAsync(Revoked, new byte[] { 1 }, null, default);
            var backup = a.BackUp();
            a.Clock.Error = TimeSpan.FromDays(-3650);
            await RollBackAsync(world, a, backup);
            world.Network.Heal();
            await a.Node.Administration.PromoteAsync(default);
            await a.Store.Settings.DeleteAsync(Revoked, null, default);
            await world.PassAsync(seconds: 20);

            await RollBackAsync(world, a, backup);
            world.Network.Heal();
            await world.PassAsync(seconds: 20);

            (await b.Store.Settings.FindAsync(Revoked, default)).ShouldBeNull();
        });

    [Fact]
    public void A_move_of_the_stopped_files_is_no_rollback() => RunWithTwo(async (world, a, _) =>
    {
        await a.PutAsync(Plain, "key");
        await world.SettleAsync();
        await a.StopAsync();

        await RollBackAsync(world, a, a.Snapshot());
        world.Network.Heal();
        await world.PassAsync(seconds: 10);

        (await a.Node.MayExpireAsync(default)).ShouldBeTrue();
    });

    /// <summary>The site starts without its link.</summary>
    private static async Task RollBackAsync(SiteWorld world, SimulatedSite site, SiteBackup copy)
    {
        await site.StopAsync();
        world.Network.Isolate(site);
        await world.PassAsync(seconds: 2);
        await site.RestoreAsync(copy, losesWrites: false);
        site.Start();
    }
}
