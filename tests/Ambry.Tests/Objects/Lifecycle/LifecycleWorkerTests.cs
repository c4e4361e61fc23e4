using System.Text;
using Ambry.Metadata;
using Ambry.Objects;
using Shouldly;
using Xunit;
using static Ambry.Tests.Objects.Lifecycle.RuleXml;

namespace Ambry.Tests.Objects.Lifecycle;

public sealed class LifecycleWorkerTests
{
    [Fact]
    public async Task An_object_expires_at_the_midnight_after_its_days_and_is_reported()
    {
        await using var world = await LifecycleWorld.CreateAsync(VersioningMode.Off, Rule(Days(2), Prefix("b"), "r"));
        await Task.WhenAll(world.PutAsync("a"), world.PutAsync("b"), world.PutAsync("c"));

        world.Time.SetUtcNow(new DateTimeOffset(2027, 3, 5, 23, 59, 59, TimeSpan.Zero));
        await world.PassAsync(0);
        (await world.ListAsync()).Count.ShouldBe(3);
        world.Time.Advance(TimeSpan.FromSeconds(1));
        await world.PassAsync(0);

        (await world.ListAsync()).ShouldBe(["a:e", "c:e"]);
        var progress = (await world.FindProgressAsync())!;
        progress.Scanned.ShouldBe(1);
        progress.Removed.ShouldBe([new(world.Time.GetUtcNow(), "r", "objects", 1, 5)]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_clock_that_leaps_ahead_removes_nothing_for_a_day(bool isCorrected)
    {
        await using var world = await LifecycleWorld.CreateAsync(VersioningMode.Off, Rule(Days(30)));
        var clock = new ShiftedClock(world.Time);
        var worker = world.CreateWorker(time: clock);
        await world.PutAsync("a");

        clock.Shift = TimeSpan.FromDays(365);
        await worker.RunOnceAsync(default);
        (await world.ListAsync()).ShouldBe(["a:e"]);

        clock.Shift = isCorrected ? TimeSpan.Zero : clock.Shift;
        world.Time.Advance(TimeSpan.FromDays(1));
        (await worker.RunOnceAsync(default)).ShouldBe(1);
        (await world.ListAsync()).Count.ShouldBe(isCorrected ? 1 : 0);
    }

    [Theory]
    [InlineData(10, "", new[] { 0, 7, 11, 12 })]
    [InlineData(2, "<ObjectSizeGreaterThan>99</ObjectSizeGreaterThan>", new[] { 0, 3, 6, 9, 12 })]
    [InlineData(10, TempTag, new[] { 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12 })]
    public async Task A_large_bucket_is_read_weekly_and_when_items_can_be_due(int days, string filter, int[] expected)
    {
        await using var world = await LifecycleWorld.CreateAsync(VersioningMode.Off, Rule(Days(days), filter));
        await Task.WhenAll(Enumerable.Range(0, 10).Select(number => world.PutAsync($"key-{number}")));
        var worker = world.CreateWorker(isLarge: true);
        var passes = new List<int>();

        for (int day = 0; day <= 12; day++)
        {
            passes.AddRange(await worker.RunOnceAsync(default) > 0 ? [day] : []);
            (await world.ListAsync()).Count.ShouldBe(filter == "" && day > days ? 0 : 10);
            world.Time.Advance(TimeSpan.FromDays(1));
        }

        passes.ShouldBe(expected);
    }

    [Fact]
    public async Task A_machine_that_sleeps_every_night_expires_on_time()
    {
        await using var world = await LifecycleWorld.CreateAsync(VersioningMode.Off, Rule(Days(2)));
        var clock = new ShiftedClock(world.Time);
        var worker = world.CreateWorker(time: clock);
        await world.PutAsync("a");

        for (int night = 0; night < 3; night++)
        {
            world.Time.Advance(TimeSpan.FromHours(8));
            clock.Shift += TimeSpan.FromHours(16);
            await worker.RunOnceAsync(default);
        }

        (await world.ListAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_locked_version_is_hidden_on_time_and_removed_after_its_lock()
    {
        await using var world = await LifecycleWorld.CreateAsync(VersioningMode.Enabled, Rule(Days(1) + Noncurrent(1)));
        var retained = new ObjectLock(new Retention(IsCompliance: false, world.Time.GetUtcNow().AddDays(10)));
        await world.PutAsync("held", world.Samples.Version() with { Fields = new ObjectLock(null, true).AddTo([]) });
        await world.PutAsync("retained", world.Samples.Version() with { Fields = retained.AddTo([]) });

        await world.PassAsync(3);
        await world.PassAsync(6);
        (await world.ListAsync()).ShouldBe(["held:", "held:e", "retained:", "retained:e"]);

        await world.PassAsync(2);
        (await world.ListAsync()).Where(item => item.EndsWith('e')).ShouldBe(["held:e"]);
    }

    [Fact]
    public async Task Tags_of_a_version_with_many_parts_are_seen()
    {
        await using var world = await LifecycleWorld.CreateAsync(VersioningMode.Off, Rule(Days(1), TempTag));
        PartSummary[] parts = [.. Enumerable.Range(1, 900).Select(number => new PartSummary(number, number, null))];
        await world.PutAsync("kept", world.Samples.Version() with { Parts = parts });
        await world.PutAsync("tagged", world.Samples.Version() with { Parts = parts, Tags = TempTags });

        await world.PassAsync(2);

        (await world.ListAsync()).ShouldBe(["kept:e"]);
    }

    [Fact]
    public async Task Only_old_uploads_under_the_prefix_are_aborted()
    {
        await using var world = await LifecycleWorld.CreateAsync(VersioningMode.Off, Rule(Uploads(3), Prefix("in/")));
        foreach (var (key, age) in new[] { ("in/old", 4), ("in/young", 3), ("other", 9) })
        {
            var upload = world.Samples.Upload(key) with { InitiatedAt = world.Time.GetUtcNow().AddDays(-age) };
            await world.Store.CreateUploadAsync(world.Bucket, upload, default);
        }

        await world.PassAsync(0);

        var left = await world.Store.ListUploadsAsync(world.Bucket, new(default, default, default, null, 9), default);
        left.Items.Select(item => item.Upload!.Key.ToString()).ShouldBe(["in/young", "other"]);
    }

    [Fact]
    public async Task Another_gateway_resumes_a_pass_after_the_lease()
    {
        await using var world = await CreateWithDueObjectsAsync(600);
        world.Time.AutoAdvanceAmount = TimeSpan.FromMilliseconds(30);
        await world.CreateWorker().RunOnceAsync(default);
        world.Time.AutoAdvanceAmount = TimeSpan.Zero;
        (await world.ListAsync()).Count.ShouldBeInRange(1, 599);

        (await world.Worker.RunOnceAsync(default)).ShouldBe(0);
        await world.PassAsync(0.001);

        (await world.ListAsync()).ShouldBeEmpty();
        (await world.FindProgressAsync())!.Removed.ShouldHaveSingleItem().Count.ShouldBe(600);
    }

    [Fact]
    public async Task A_pass_of_release_4_continues_after_its_lease_and_keeps_its_layout()
    {
        await using var world = await CreateWithDueObjectsAsync(600);
        await world.Store.Settings.PutAsync("lifecycle/1", Encoding.UTF8.GetBytes(Release4.Lifecycle), 0, default);

        (await world.Worker.RunOnceAsync(default)).ShouldBe(0);
        world.Time.Advance(TimeSpan.FromSeconds(39));
        await world.PassAsync(0);

        (await world.ListAsync()).Count.ShouldBe(249, "the keys up to the position are not read again");
        string expected = Release4.Lifecycle
            .Replace("null", "\"2027-03-03T10:30:39+00:00\"")
            .Replace("\"a2V5LTMyMQ==\",\"scanned\":250", "\"a2V5LTk5\",\"scanned\":601")
            .Replace("92d326b1-6fa5-2085-38ff-8cae3fb611d4", $"{(await world.FindProgressAsync())!.Worker}")
            .Replace("10:30:38.13", "10:31:09")
            .Replace("249,\"bytes\":1245", "600,\"bytes\":3000");
        Encoding.UTF8.GetString((await world.Store.Settings.FindAsync("lifecycle/1", default))!.Value.Span)
            .ShouldBe(expected);
    }

    [Fact]
    public async Task New_rules_do_not_wait_for_the_lease_of_the_former_pass()
    {
        await using var world = await CreateWithDueObjectsAsync(1);
        await world.Store.Settings.PutAsync("lifecycle/1", Encoding.UTF8.GetBytes(Release4.Lifecycle), 0, default);

        await world.SetRulesAsync(Rule(Date("2021-01-01")));
        await world.PassAsync(0);

        (await world.ListAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task The_lease_is_renewed_within_a_key_with_many_versions()
    {
        await using var world = await LifecycleWorld.CreateAsync(VersioningMode.Enabled, Rule(Noncurrent(9)));
        await Task.WhenAll(Enumerable.Range(0, 600).Select(_ => world.PutAsync("key")));
        var running = world.CreateWorker(removalsPerSecond: 1).RunOnceAsync(default).AsTask();
        var leases = new HashSet<DateTimeOffset>();

        while (!running.IsCompleted)
        {
            world.Time.Advance(TimeSpan.FromMilliseconds(100));
            if (await world.FindProgressAsync() is { FinishedAt: null } progress)
            {
                leases.Add(progress.LeaseEnd);
            }

            await Task.Yield();
        }

        leases.Count.ShouldBeGreaterThan(1);
        (await world.FindProgressAsync())!.FinishedAt.ShouldNotBeNull();
    }

    [Fact]
    public async Task Removing_the_rules_stops_a_running_pass()
    {
        await using var world = await CreateWithDueObjectsAsync(100);
        var running = world.CreateWorker(removalsPerSecond: 200).RunOnceAsync(default).AsTask();
        while (!running.IsCompleted && (await world.ListAsync()).Count == 100)
        {
            await Task.Yield();
        }

        await world.SetAsync(BucketSettingNames.Lifecycle, null);
        while (!running.IsCompleted)
        {
            world.Time.Advance(TimeSpan.FromMilliseconds(10));
            await Task.Yield();
        }

        (await world.ListAsync()).Count.ShouldBe(93, "one batch of seven");
    }

    [Fact]
    public async Task Unreadable_rules_remove_nothing_and_are_logged()
    {
        await using var world = await CreateWithDueObjectsAsync(1);
        await world.SetAsync(BucketSettingNames.Lifecycle, "<Other/>"u8.ToArray());

        await world.PassAsync(0);

        (await world.ListAsync()).Count.ShouldBe(1);
        world.Log.Warnings.ShouldHaveSingleItem().ShouldContain("cannot be read");
    }

    [Fact]
    public async Task The_progress_of_a_deleted_bucket_is_removed()
    {
        await using var world = await CreateWithDueObjectsAsync(1);
        await world.PassAsync(0);
        (await world.Store.DeleteBucketAsync(world.Bucket, default)).ShouldBe(MetadataError.None);

        await world.PassAsync(1);

        (await world.FindProgressAsync()).ShouldBeNull();
    }

    private static async Task<LifecycleWorld> CreateWithDueObjectsAsync(int count)
    {
        var world = await LifecycleWorld.CreateAsync(VersioningMode.Off, Rule(Date("2020-01-01")));
        await Task.WhenAll(Enumerable.Range(0, count).Select(number => world.PutAsync($"key-{number}")));
        return world;
    }
}
