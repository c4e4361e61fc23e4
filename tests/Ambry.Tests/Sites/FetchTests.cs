using Ambry.Metadata;
using Ambry.Testing.Simulation.Sites;
using Shouldly;
using Xunit;
using static Ambry.Testing.Simulation.Sites.SiteWorld;
using static Ambry.Tests.Sites.SiteScript;

namespace Ambry.Tests.Sites;

/// <summary>The link works, but the pulls stall, so a version arrives only if a request fetches it.</summary>
public sealed class FetchTests
{
    private static readonly ObjectKey Key = new("key"u8.ToArray());

    [Theory]
    [InlineData(10)]
    [InlineData(1000)]
    public void A_deletion_removes_an_overwrite_that_was_not_pulled(int sizeBytes) => RunWithTwo(async (world, a, b) =>
    {
        await a.PutAsync(Plain, "key");
        await world.SettleAsync();
        world.Network.Stalled = b;
        await a.PutAsync(Plain, "key", sizeBytes);

        (await FetchAsync(b)).ShouldBeNull();
        await b.DeleteAsync(Plain, "key");

        await world.PassAsync(seconds: 5);
        (await a.HasAsync(Plain, "key")).ShouldBeFalse();
    });

    [Fact]
    public void A_version_that_cannot_be_copied_can_be_deleted() => RunWithTwo(async (world, a, b) =>
    {
        b.Secrets.LacksKeyOf = _ => true;
        await a.PutAsync(Plain, "key");
        var bucket = b.Store.BucketCache.Find(Plain)!;

        var missing = (await FetchAsync(b)).ShouldNotBeNull();
        var held = missing with { Fields = new ObjectLock(LegalHold: true).AddTo([]) };
        (await b.Node.Reads.TryRemoveAsync(bucket, Key, held, default)).ShouldBeFalse();
        (await b.Node.Reads.TryRemoveAsync(bucket, Key, missing, default)).ShouldBeTrue();

        await world.SettleAsync();
        (await a.HasAsync(Plain, "key")).ShouldBeFalse();
    });

    [Fact]
    public void A_write_follows_a_shown_version_of_a_faster_clock() => RunWithTwo(async (world, a, b) =>
    {
        world.Network.Stalled = b;
        a.Clock.Error = TimeSpan.FromMinutes(1);
        await a.PutAsync(Plain, "key");

        (await b.Node.Reads.FindAsync(b.Store.BucketCache.Find(Plain)!, Key, null, default)).ShouldNotBeNull();
        string later = (await b.PutAsync(Plain, "key")).Value!.Version.ETag;

        await world.PassAsync(seconds: 5);
        (await a.FindAsync(Plain, "key")).Value!.Version.ETag.ShouldBe(later);
    });

    [Fact]
    public void The_delete_marker_of_a_rule_hides_no_write_that_was_not_pulled() => RunWithTwo(async (world, a, b) =>
    {
        var due = (await a.PutAsync(Versioned, "key")).Value!.Version;
        await world.SettleAsync();
        world.Network.Stalled = a;
        await b.PutAsync(Versioned, "key");
        await world.PassAsync(seconds: 1);

        var expiry = new Expiry(ExpiryKind.Current, VersionRef.Of(due), due.ReferenceId, [], due.Number, 0);
        var marker = new MarkerSeed(Now: a.Clock.GetUtcNow(), Owner: Owner, ReferenceId: Guid.AllBitsSet);
        await a.Store.ExpireAsync(a.Store.BucketCache.Find(Versioned)!, Key, expiry, marker, default);
        world.Network.Stalled = null;
        await world.SettleAsync();

        (await b.ListAsync(Versioned)).Select(one => one.Version.IsDeleteMarker).ShouldBe([false, true, false]);
    });

    [Fact]
    public void A_slow_peer_does_not_pass_for_one_that_is_cut_off() => RunWithTwo(async (world, a, b) =>
    {
        int seconds = 2;
        world.Network.BeforeReply = operation => operation == "find" ? world.PassAsync(seconds) : Task.CompletedTask;
        b.Secrets.LacksKeyOf = _ => true;
        await a.PutAsync(Plain, "key");

        (await b.Node.Reads.FindAsync(b.Store.BucketCache.Find(Plain)!, Key, null, default)).ShouldBeNull();
        (await FetchAsync(b)).ShouldNotBeNull();

        seconds = 4;
        await Assert.ThrowsAsync<IOException>(() => FetchAsync(b).AsTask());
        world.Network.Cut(a, b);
        (await FetchAsync(b)).ShouldBeNull();
    });

    [Fact]
    public void A_site_that_is_behind_knows_it() => RunWithTwo(async (world, a, b) =>
    {
        world.Network.Stalled = b;
        await a.PutAsync(Plain, "key");
        await world.PassAsync(seconds: 75);
        (await b.ReportAsync()).Peers[0].IsAhead.ShouldBeTrue();

        world.Network.Stalled = null;
        await world.PassAsync(seconds: 20);
        (await b.ReportAsync()).Peers[0].IsAhead.ShouldBeFalse();
    });

    private static ValueTask<ObjectVersion?> FetchAsync(SimulatedSite site) =>
        site.Node.Reads.FetchAsync(site.Store.BucketCache.Find(Plain)!, Key, null, TimeSpan.FromSeconds(5), default);
}
