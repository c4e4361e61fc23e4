using Ambry.Gateway.Lifecycle;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Lifecycle;
using Ambry.Tests.Metadata;
using Shouldly;
using Xunit;
using static Ambry.Tests.Objects.Lifecycle.RuleXml;

namespace Ambry.Tests.Objects.Lifecycle;

/// <summary>A client changes a key between the scan and the expiry.</summary>
public sealed class ExpiryRaceTests
{
    private static readonly ObjectKey Key = MetadataSamples.Key("key");

    [Theory]
    [InlineData(VersioningMode.Off)]
    [InlineData(VersioningMode.Enabled)]
    [InlineData(VersioningMode.Suspended)]
    public async Task An_object_that_was_written_again_stays(VersioningMode mode)
    {
        await using var world = await LifecycleWorld.CreateAsync(mode, Rule(Days(1)));
        await world.PutAsync("key");

        await ShouldNotExpireAfterAsync(world, () => world.PutAsync("key"));
    }

    [Fact]
    public async Task An_object_that_lost_its_tag_stays()
    {
        await using var world = await LifecycleWorld.CreateAsync(VersioningMode.Off, Rule(Days(1), TempTag));
        await world.PutAsync("key", world.Samples.Version() with { Tags = TempTags });

        await ShouldNotExpireAfterAsync(
            world, () => world.Store.SetTagsAsync(world.Bucket, Key, null, [], default).AsTask());
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(null, true)]
    [InlineData(2, false)]
    public async Task A_version_that_moved_up_stays(int? kept, bool isCoveredAgain)
    {
        await using var world = await LifecycleWorld.CreateAsync(VersioningMode.Enabled, Rule(Noncurrent(1, kept)));
        await Task.WhenAll(Enumerable.Range(0, 1 + (kept ?? 0)).Select(_ => world.PutAsync("key")));
        var newest = await world.PutAsync("key");

        await ShouldNotExpireAfterAsync(world, async () =>
        {
            await world.Store.DeleteVersionAsync(world.Bucket, Key, VersionRef.Of(newest), default, default);
            await (isCoveredAgain ? world.PutAsync("key") : Task.CompletedTask);
        });
    }

    private static async Task ShouldNotExpireAfterAsync(LifecycleWorld world, Func<Task> change)
    {
        var rules = LifecycleDocument.RulesOf(world.Bucket.Settings[BucketSettingNames.Lifecycle]);
        var schedule = new LifecycleSchedule(rules, TimeSpan.FromDays(1));
        var scan = new LifecycleScan(world.Store, world.Bucket, schedule, DateTimeOffset.MaxValue, default);
        var due = (await scan.NextAsync(default)).ShouldHaveSingleItem();
        await change();
        var before = await world.ListAsync();

        var result = await world.Store.ExpireAsync(world.Bucket, Key, due.Expiry!, world.NewMarker(), default);

        result.Error.ShouldBe(MetadataError.PreconditionFailed);
        (await world.ListAsync()).ShouldBe(before);
    }
}
