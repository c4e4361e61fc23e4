using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Testing.Simulation.Sites;
using Shouldly;
using Xunit;
using static Ambry.Testing.Simulation.Sites.SiteWorld;
using static Ambry.Tests.Sites.SiteScript;

namespace Ambry.Tests.Sites;

/// <summary>Changes of a bucket that need all sites.</summary>
public sealed class SiteDecisionTests
{
    [Theory]
    [InlineData(1, "put")]
    [InlineData(1, "put at the peer")]
    [InlineData(2, "cut")]
    [InlineData(2, "crash")]
    public void A_deletion_that_fails_keeps_the_rules_and_uploads_of_all_sites(int step, string fault) =>
        RunWithTwo(async (world, a, b) =>
        {
            foreach (var site in world.Sites)
            {
                await site.Objects.SetBucketSettingAsync(Plain, "replication", new byte[] { 1 }, default);
                await site.Objects.CreateUploadAsync(
                    SimulatedSite.PathOf(Plain, "open"), new(Owner, [], [], null, false), default);
            }

            var (steps, disturbing) = (0, Task.CompletedTask);
            world.Network.BeforeReply = operation => operation != "bucket" || ++steps != step
                ? Task.CompletedTask
                : disturbing = DisturbAsync();

            (await a.Objects.DeleteBucketAsync(Plain, default))
                .ShouldBe(step == 1 ? ObjectError.BucketNotEmpty : ObjectError.Unavailable);
            await disturbing;
            world.Network.Heal();
            await world.PassAsync(seconds: 200);

            foreach (var site in world.Sites)
            {
                var bucket = (await site.Store.FindBucketAsync(Plain, default)).ShouldNotBeNull();
                bucket.Settings.Keys.ShouldBe(["replication"]);
                (await site.Store.ListUploadsAsync(bucket, new(default, default, default, null, 9), default))
                    .Items.Count.ShouldBe(1);
                (await site.PutAsync(Plain, "later")).Error.ShouldBe(ObjectError.None);
            }

            async Task DisturbAsync()
            {
                if (step == 1)
                {
                    a.Secrets.LacksKeyOf = b.Secrets.LacksKeyOf = _ => true;
                    await (fault == "put" ? a : b).PutAsync(Plain, "racing");
                    return;
                }

                world.Network.Cut(a, b);
                if (fault == "crash")
                {
                    await a.StopAsync();
                    await a.RestoreAsync(a.Snapshot(), losesWrites: false);
                    a.Start();
                }
            }
        });

    [Fact]
    public void A_site_that_misses_the_end_of_a_deletion_accepts_no_write() => RunWithTwo(async (world, a, b) =>
    {
        world.Network.CutOneWay(b, a);

        (await a.Objects.DeleteBucketAsync(Plain, default)).ShouldBe(ObjectError.None);
        await world.PassAsync(seconds: 200);

        (await b.PutAsync(Plain, "key")).Error.ShouldBe(ObjectError.Busy);
        world.Network.Heal();
        await new SiteChecks(world).EverythingAsync();
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Versioning_is_not_enabled_while_a_site_cannot_follow(bool calls) => RunWithTwo(async (world, a, b) =>
    {
        world.Network.CutOneWay(calls ? b : a, calls ? a : b);

        (await EnableAsync(Plain), await EnableAsync(Versioned)).ShouldBe((ObjectError.Unavailable, ObjectError.None));
        a.Store.BucketCache.Find(Plain)!.Versioning.ShouldBe(VersioningMode.Off);
        world.Network.Heal();
        (await EnableAsync(Plain)).ShouldBe(ObjectError.None);
        b.Store.BucketCache.Find(Plain)!.Versioning.ShouldBe(VersioningMode.Enabled);

        async Task<ObjectError> EnableAsync(string bucket) => (await a.Objects.SetBucketSettingAsync(
            bucket, BucketSettings.Versioning, BucketSettings.ToBytes(VersioningMode.Enabled), default)).Error;
    });

    [Fact]
    public void Only_a_site_that_has_received_a_bucket_holds_up_its_versioning() => RunWithTwo(async (world, a, b) =>
    {
        await a.Objects.CreateBucketAsync("seen", Owner, "us-east-1", default);
        world.Network.Cut(a, b);
        await world.PassAsync(seconds: 10);
        await a.Objects.CreateBucketAsync("unseen", Owner, "us-east-1", default);

        (await EnableAsync("seen"), await EnableAsync("unseen")).ShouldBe((ObjectError.Unavailable, ObjectError.None));
        world.Network.Heal();
        await world.UntilAsync("it arrives", () => Task.FromResult(b.Store.BucketCache.Find("unseen") is not null));
        b.Store.BucketCache.Find("unseen")!.Settings.Keys.ShouldBe([BucketSettings.Versioning]);
        a.Store.BucketCache.Find("unseen")!.Settings.Keys.ShouldBe([BucketSettings.Versioning]);

        async Task<ObjectError> EnableAsync(string bucket) => (await a.Objects.SetBucketSettingAsync(
            bucket, BucketSettings.Versioning, BucketSettings.ToBytes(VersioningMode.Enabled), default)).Error;
    });
}
