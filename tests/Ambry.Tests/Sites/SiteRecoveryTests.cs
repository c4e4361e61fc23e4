using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Router;
using Ambry.Testing.Simulation.Sites;
using Shouldly;
using Xunit;
using static Ambry.Testing.Simulation.Sites.SiteWorld;
using static Ambry.Tests.Sites.SiteScript;

namespace Ambry.Tests.Sites;

public sealed class SiteRecoveryTests
{
    [Fact]
    public void A_backup_that_is_older_than_a_purge_is_refused() => RunWithTwo(async (world, a, b) =>
    {
        await a.PutAsync(Plain, "deleted");
        await world.SettleAsync();
        var backup = b.BackUp();
        await a.DeleteAsync(Plain, "deleted");
        await world.SettleAsync();
        for (int week = 0; week < 3; week++)
        {
            await world.PassAsync(seconds: 4);
            world.Leap(TimeSpan.FromDays(8));
        }

        await world.PassAsync(seconds: 4);
        await b.StopAsync();
        await b.RestoreAsync(backup, losesWrites: false);
        b.Start();
        await world.PassAsync(seconds: 10);

        world.History.Purges.ShouldBe(2);
        (await a.HasAsync(Plain, "deleted")).ShouldBeFalse();
        (await a.ReportAsync()).Peers[0].Fault.ShouldNotBeNull().ShouldContain("it was restored from a backup");
        (await b.ReportAsync()).Peers[0].Fault.ShouldNotBeNull().ShouldContain("this site was restored");
        (await b.PutAsync(Plain, "new")).Error.ShouldBe(ObjectError.Busy);
    });

    [Fact]
    public void A_failed_version_holds_back_deletions_until_it_is_given_up() => RunWithTwo(async (world, a, b) =>
    {
        await a.PutAsync(Plain, "deleted", sizeBytes: 1);
        await world.SettleAsync();
        b.Secrets.LacksKeyOf = version => version.SizeBytes == 7;
        await a.PutAsync(Plain, "failed", sizeBytes: 7);
        await a.DeleteAsync(Plain, "deleted");
        await a.PutAsync(Plain, "later", sizeBytes: 1);
        await world.PassAsync(seconds: 10);

        (await b.HasAsync(Plain, "deleted"), await b.HasAsync(Plain, "later")).ShouldBe((true, true));
        (await b.ReportAsync()).Peers[0].Failed.ShouldBe([new(Plain, "failed", "this site lacks the master key")]);
        (await b.Node.Administration.GiveUpAsync("a", Plain, "other", default)).ShouldBe(0);
        (await b.Node.Administration.GiveUpAsync("a", Plain, "failed", default)).ShouldBe(1);
        await world.SettleAsync();
        (await b.HasAsync(Plain, "deleted"), await b.HasAsync(Plain, "failed")).ShouldBe((false, false));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_rename_without_versioning_keeps_the_old_key_until_the_new_one_is_copied(bool compares) =>
        RunWithTwo(async (world, a, b) =>
        {
            var suspended = BucketSettings.ToBytes(VersioningMode.Suspended);
            await a.Objects.SetBucketSettingAsync(Versioned, BucketSettings.Versioning, suspended, default);
            await a.PutAsync(Versioned, "from", sizeBytes: 7);
            await world.SettleAsync();
            await b.StopAsync();
            b.Secrets.LacksKeyOf = version => !version.IsDeleteMarker;
            var (from, to) = (SimulatedSite.PathOf(Versioned, "from"), SimulatedSite.PathOf(Versioned, "to"));
            await a.Objects.RenameObjectAsync(from, to, new(null, "", (_, _) => { }), default);
            await (compares ? a.ExpireFeedAsync() : Task.CompletedTask);
            b.Start();
            await world.PassAsync(seconds: 10);

            (await b.HasAsync(Versioned, "from")).ShouldBeTrue();
            b.Secrets.LacksKeyOf = _ => false;
            await new SiteChecks(world).EverythingAsync();
        });

    [Fact]
    public void The_retry_of_a_failed_version_does_not_let_a_rename_remove_its_key() =>
        RunWithTwo(async (world, a, b) =>
        {
            var suspended = BucketSettings.ToBytes(VersioningMode.Suspended);
            await a.Objects.SetBucketSettingAsync(Versioned, BucketSettings.Versioning, suspended, default);
            await a.PutAsync(Versioned, "from");
            await world.SettleAsync();
            b.Secrets.LacksKeyOf = version => !version.IsDeleteMarker;
            await a.PutAsync(Versioned, "from");
            await world.PassAsync(seconds: 10);

            var (from, to) = (SimulatedSite.PathOf(Versioned, "from"), SimulatedSite.PathOf(Versioned, "to"));
            await a.Objects.RenameObjectAsync(from, to, new(null, "", (_, _) => { }), default);
            await world.PassAsync(seconds: 70);

            (await b.HasAsync(Versioned, "from")).ShouldBeTrue();
            b.Secrets.LacksKeyOf = _ => false;
            await new SiteChecks(world).EverythingAsync();
        });

    [Fact]
    public void An_append_does_not_list_the_blob_that_a_repair_has_replaced() => RunWithTwo(async (world, a, b) =>
    {
        await a.PutAsync(Plain, "key");
        await world.SettleAsync();
        var before = (await b.FindAsync(Plain, "key")).Value!;
        await b.Router.DeleteAsync(before.Version.Blob.Id, DeleteScope.Whole, default);
        (await b.Node.Repair.RunAsync(null, default, _ => { }, default)).Repaired.ShouldBe(1);

        // The blob was unreadable only for a while, and waits in the garbage queue.
        await b.Router.UndeleteAsync(before.Version.Blob.Id, default);

        (await AppendAsync(before)).ShouldBe(ObjectError.Conflict);
        (await AppendAsync((await b.FindAsync(Plain, "key")).Value!)).ShouldBe(ObjectError.None);

        async Task<ObjectError> AppendAsync(StoredObject found)
        {
            var digest = new ContentDigest("appended", []);
            world.Contents[digest.ETag] = [.. world.Contents[found.Version.ETag], 1];
            var request = new AppendObjectRequest(new(new MemoryStream([1]), 1, () => digest), (_, _) => digest);
            return (await b.Objects.AppendObjectAsync(found, request, default)).Error;
        }
    });

    [Fact]
    public void Repair_replaces_a_lost_blob_and_changes_nothing_at_the_peer() => RunWithTwo(async (world, a, b) =>
    {
        var held = new ObjectLock(LegalHold: true).AddTo([]);
        await a.PutAsync(Locked, "lost", sizeBytes: 500, held);
        await a.PutAsync(Plain, "whole", sizeBytes: 10);
        await world.SettleAsync();
        var blob = (await b.FindAsync(Locked, "lost")).Value!.Version.Blob.Id;
        await b.Router.DeleteAsync(blob, DeleteScope.Whole, default);
        var before = ((await a.ReadMarkAsync()).Progress.Heads, a.Router.Live.Count);

        var result = await b.Node.Repair.RunAsync(null, default, _ => { }, default);

        (result.Checked, result.Repaired, result.Unrepaired).ShouldBe((2, 1, 0));
        await new SiteChecks(world).EverythingAsync();
        ((await a.ReadMarkAsync()).Progress.Heads, a.Router.Live.Count).ShouldBe(before);
    });

    [Fact]
    public void Verification_names_a_version_that_one_site_lacks() => RunWithTwo(async (world, a, b) =>
    {
        b.Secrets.LacksKeyOf = version => version.SizeBytes == 7;
        await a.PutAsync(Versioned, "equal", sizeBytes: 1);
        string id = (await a.PutAsync(Versioned, "missing", sizeBytes: 7)).Value!.VersionId!;
        await world.PassAsync(seconds: 6);
        await b.Node.Administration.GiveUpAsync("a", Versioned, null, default);

        var there = (await a.Node.Verification.RunAsync(null, Patience, _ => { }, default)).Single();
        var here = (await b.Node.Verification.RunAsync("a", Patience, _ => { }, default)).Single();

        (there.IsCaughtUp, there.Here, there.There, there.Different).ShouldBe((true, 2, 1, 1));
        there.Listed.ShouldBe([new(Versioned, "missing", id, "missing at b")]);
        here.Listed.ShouldBe([new(Versioned, "missing", id, "missing here")]);
    });

    [Fact]
    public void A_promoted_site_removes_the_lost_one_and_fills_a_new_one() => RunWithTwo(async (world, a, b) =>
    {
        await a.PutAsync(Versioned, "early");
        await a.Store.Settings.PutAsync("user/ann", "ann"u8.ToArray(), null, default);
        await new SiteChecks(world).EverythingAsync();
        await a.StopAsync();
        world.Sites.Remove(a);
        (await b.Objects.CreateBucketAsync("later", Owner, "sim", default)).Error.ShouldBe(ObjectError.Unavailable);

        await b.Node.Administration.PromoteAsync(default);
        await b.Node.Administration.RemoveAsync("a", isForced: false, default);
        (await b.Objects.CreateBucketAsync("later", Owner, "sim", default)).Error.ShouldBe(ObjectError.None);
        var c = await world.JoinAsync(b, "c");
        await c.PutAsync(Plain, "late");

        await new SiteChecks(world).EverythingAsync();
        (await c.HasAsync(Versioned, "early"), await b.HasAsync(Plain, "late")).ShouldBe((true, true));
        (await c.Store.Settings.FindAsync("user/ann", default)).ShouldNotBeNull();
        (await c.ReportAsync()).Peers.Select(peer => peer.Name).ShouldBe(["b"]);
    });
}
