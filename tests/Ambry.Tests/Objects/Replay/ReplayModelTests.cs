using Ambry.Metadata;
using Ambry.Objects.Replay;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects.Replay;

/// <summary>Judges a restore and a rebuild by what the clients saw just before the loss.</summary>
public sealed class ReplayModelTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_replay_differs_from_the_lost_store_only_as_it_reports(bool rebuilds)
    {
        List<string> failures = [];
        for (int seed = 1; seed <= TestForm.Count(16, 300); seed++)
        {
            await using var history = new RandomHistory(seed);
            try
            {
                await history.RunAsync();
                await JudgeAsync(history, await ReplayAsync(history, rebuilds, seed % 13 < 4 ? 7 : 1000), rebuilds);
            }
            catch (Exception fault) when (fault is ShouldAssertException or IOException)
            {
                failures.Add($"seed {seed}: {fault.Message}\n{string.Join(", ", history.Steps)}");
            }
        }

        failures.Count.ShouldBe(0, failures.FirstOrDefault());
    }

    [Fact]
    public async Task No_share_holds_much_more_than_its_blobs()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        for (int key = 0; key < 200; key++)
        {
            await world.PutWellAsync($"key{key}", [1]);
        }

        var census = new ReplayCensus(world.Listing, world.Routing.Router, null, new() { KeysPerPass = 50 }, new());
        await census.TakeAsync([], default);

        var sizes = await AsyncEnumerable.Range(0, census.Shares)
            .Select(async (int share, CancellationToken stop) => (await census.ReadAsync(share, stop)).Blobs.Count)
            .ToListAsync();
        (sizes.Count, sizes.Sum()).ShouldBe((4, 200));
        sizes.Max().ShouldBeLessThan(75);
    }

    private static async Task<ReplayReport> ReplayAsync(RandomHistory history, bool rebuilds, int keysPerPass)
    {
        ReplayReport report = null!;
        if (rebuilds)
        {
            await history.LoseAsync();
            await RunAsync(history.Store, point: null);
        }
        else
        {
            await history.RestoreAsync(RunAsync);
        }

        return report;

        async Task RunAsync(ShardedMetadataStore store, RestorePoint? point) =>
            report = await history.World.NewReplay(store, point, new() { KeysPerPass = keysPerPass }).RunAsync(default);
    }

    private static async Task JudgeAsync(RandomHistory history, ReplayReport report, bool rebuilds)
    {
        var found = await history.ListAsync();
        if (report.RefusedBuckets.Count == 0)
        {
            JudgePlainKeys(history, found, report);
            JudgeContent(history, found, report);
        }

        JudgeLocks(history, found, rebuilds);

        // Neither the end of the rows nor the deletion of other versions may take a version's content.
        if (history.HasUndo)
        {
            await UndoTests.SweepAsync(history.World, history.Store, TimeSpan.FromDays(2));
        }

        foreach (var seen in (await history.ListAsync()).Where((_, at) => at % 2 == 1))
        {
            var bucket = (await history.Store.FindBucketAsync(seen.Bucket, default))!;
            await history.DeleteAsync(bucket, new(ObjectsWorld.Path(seen.Key).Key), seen.Version);
        }

        await (history.HasUndo
            ? UndoTests.SweepAsync(history.World, history.Store, TimeSpan.FromDays(2))
            : history.World.CollectGarbageAsync());
        (await history.ListAsync()).Count.ShouldBe((found.Count + 1) / 2);
    }

    /// <summary>A key that no copy, rename or undo has touched has all its versions, and in their order.</summary>
    private static void JudgePlainKeys(RandomHistory history, List<SeenVersion> found, ReplayReport report)
    {
        foreach (string key in (string[])["p0", "p1", "p2"])
        {
            string name = $"{ObjectsWorld.Bucket}/{key}";
            List<string> had = [.. history.AtLoss.Where(one => one.Name == name).Select(one => one.Content)];
            List<string> has = [.. found.Where(one => one.Name == name).Select(one => one.Content)];
            if (history.IsSkewed && (history.Lags || report.UncertainLeftOut.Contains(name)))
            {
                continue;
            }

            // Without undo, nothing records the deletion of a version whose content an append shares.
            bool mayRevive = history.Lags || (!history.HasUndo
                && history.Steps.Exists(step => step.EndsWith($"append {key}", StringComparison.Ordinal)));
            (mayRevive ? [.. has.Intersect(had)] : has).ShouldBe(had, history.IsSkewed, name);
        }
    }

    /// <summary>With the whole log, exactly the live content has a key, except in the keys that are named.</summary>
    private static void JudgeContent(RandomHistory history, List<SeenVersion> found, ReplayReport report)
    {
        if (!history.HasUndo || history.Lags)
        {
            return;
        }

        string missed = string.Concat(report.Notes.Describe().Concat(report.UncertainLeftOut.Select(key => $"{key}:")));
        history.AtLoss
            .Where(seen => !found.Exists(one => one.Content == seen.Content)
                && !missed.Contains($"/{history.FirstKeys[seen.Version.Blob.Id]}:", StringComparison.Ordinal))
            .ShouldBeEmpty("live content has no key");
        found
            .Where(seen => !history.AtLoss.Exists(one => one.Content == seen.Content)
                && !report.StillLive.Contains(seen.Name) && !report.UncertainLeftOut.Contains(seen.Name))
            .ShouldBeEmpty("removed content has a key");
    }

    /// <summary>A version that the base lacked is protected for as long as it was before.</summary>
    private static void JudgeLocks(RandomHistory history, List<SeenVersion> found, bool rebuilds)
    {
        foreach (var seen in history.AtLoss.Where(seen => seen.Key[0] == 'p'
            && (rebuilds || !history.AtBackup.Exists(one => one.Content == seen.Content))))
        {
            // A bucket shows its object lock only in the blobs that were written under it.
            if (ObjectLock.Of(seen.Version).Retention is { } retention
                && found.Find(one => one.Name == seen.Name && one.Content == seen.Content) is { } now
                && found.Exists(one => one.Version.Fields.Find(VersionFields.Lock) is not null))
            {
                ObjectLock.Of(now.Version).Protects(new(retention.Until.AddSeconds(-1))).ShouldBeTrue($"{seen}");
            }
        }
    }
}
