using Ambry.Metadata.Commands;
using Ambry.Objects;
using Ambry.Testing.Simulation.Sites;
using Shouldly;
using Xunit;
using static Ambry.Testing.Simulation.Sites.SiteWorld;
using static Ambry.Tests.Sites.SiteScript;

namespace Ambry.Tests.Sites;

public sealed class WrongClockTests
{
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    [Theory]
    [InlineData("other", true)]
    [InlineData("other", false)]
    [InlineData("key", true)]
    [InlineData("key", false)]
    public void The_later_write_of_a_cut_wins_once_the_clock_is_right(string misdated, bool isLaterAtWrongSite) =>
        RunWithTwo(async (world, a, b) =>
        {
            await WithWrongClockAsync(world, b, () => PutManyAsync(b, misdated));
            var (earlier, later) = isLaterAtWrongSite ? (a, b) : (b, a);
            world.Network.Cut(a, b);
            await PutManyAsync(earlier, "key");
            await PutManyAsync(earlier, "key");
            await world.PassAsync(seconds: 3);
            var expected = await PutManyAsync(later, "key");

            world.Network.Heal();
            await new SiteChecks(world).EverythingAsync();

            (await a.ListAsync(Plain, "key")).Select(one => one.Version.ETag).ShouldBe(expected);
        });

    [Theory]
    [InlineData(Plain, 0)]
    [InlineData(Plain, 3)]
    [InlineData(Versioned, 0)]
    public void A_write_follows_a_deleted_version_from_the_future(string bucket, int weeks) =>
        RunWithTwo(async (world, a, b) =>
        {
            StoredObject misdated = null!;
            await WithWrongClockAsync(world, b, async () => misdated = (await b.PutAsync(bucket, "key")).Value!);
            await a.DeleteAsync(bucket, "key", misdated.VersionId);
            await world.SettleAsync();
            for (int week = 0; week < weeks; week++)
            {
                world.Leap(TimeSpan.FromDays(8));
                await world.PassAsync(seconds: 3);
            }

            var written = (await a.PutAsync(bucket, "key")).Value!.Version;
            await world.SettleAsync();

            written.Number.ShouldBeGreaterThan(misdated.Version.Number);
            (await b.FindAsync(bucket, "key")).Value!.Version.ETag.ShouldBe(written.ETag);
        });

    [Fact]
    public void Tags_replace_tags_from_the_future() => RunWithTwo(async (world, a, b) =>
    {
        await b.PutAsync(Plain, "key");
        var path = SimulatedSite.PathOf(Plain, "key");
        await WithWrongClockAsync(
            world, b, () => b.Objects.SetTagsAsync(path, null, [new("t", "1")], default).AsTask());

        await a.Objects.SetTagsAsync(path, null, [new("t", "2")], default);
        await world.SettleAsync();

        (await b.FindAsync(Plain, "key")).Value!.Version.Tags.ShouldBe([new("t", "2")]);
    });

    [Fact]
    public void Right_clocks_keep_the_format_of_the_last_release() => RunWithTwo(async (world, a, b) =>
    {
        await Task.WhenAll(PutManyAsync(a, "key"), PutManyAsync(b, "key"));
        await world.PassAsync(seconds: 90);

        var level = await a.Store.Settings.FindAsync(CommandLevel.SettingName, default);
        CommandLevel.Parse(level!.Value.Span).ShouldBe(CommandLevel.Sites);
    });

    private static async Task WithWrongClockAsync(SiteWorld world, SimulatedSite site, Func<Task> writeAsync)
    {
        site.Clock.Error = Month;
        await writeAsync();
        await world.PassAsync(seconds: 5);
        site.Clock.Error = TimeSpan.Zero;
        await world.PassAsync(seconds: 2);
    }

    private static async Task<List<string>> PutManyAsync(SimulatedSite site, string prefix)
    {
        List<string> etags = [];
        foreach (char letter in "abcdefghij")
        {
            etags.Add((await site.PutAsync(Plain, prefix + letter)).Value!.Version.ETag);
        }

        return etags;
    }
}
