using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Undo;
using static Ambry.Testing.Simulation.Sites.SiteWorld;

namespace Ambry.Testing.Simulation.Sites;

/// <summary>The promises that hold once the network is whole and no client writes. For one thread only.</summary>
internal sealed class SiteChecks(SiteWorld world)
{
    /// <summary>Waits until the sites are at rest, and compares them with each other and with the history.</summary>
    public async Task EverythingAsync()
    {
        await RestAsync();
        var first = await DescribeVersionsAsync(world.Sites[0]);
        foreach (var site in world.Sites)
        {
            var own = await DescribeVersionsAsync(site);
            Demand(
                own.SequenceEqual(first),
                $"{site.Name} and {world.Sites[0].Name} differ in {own.Except(first).Concat(first.Except(own)).Min()}");
            var report = (await site.Node.ReadReportAsync(default))!;
            Demand(report.Peers.All(peer => peer.Failed.Count == 0), $"{site.Name} has failed versions");
        }

        await ContentAsync();
        CheckHistory(world.History.KeysOf(world.Sites[0]));
        var (verifying, count) = (world.Pick(world.Sites), first.Count);
        foreach (var result in await verifying.Node.Verification.RunAsync(null, Patience, _ => { }, default))
        {
            Demand(
                result is { IsCaughtUp: true, Different: 0 } && (result.Here, result.There) == (count, count),
                $"the verification of {count} versions at {verifying.Name} reports {result}");
        }
    }

    public async Task RestAsync()
    {
        await world.UntilAsync("all sites have equal buckets and settings", HaveEqualControlAsync);
        await world.SettleAsync();
    }

    /// <summary>Holds at all times.</summary>
    public async Task ContentAsync()
    {
        foreach (var site in world.Sites)
        {
            foreach (var version in world.History.KeysOf(site).Values.SelectMany(versions => versions))
            {
                await world.History.CheckContentAsync(site, version);
            }

            foreach (var version in SiteHistory.RowsOf(site))
            {
                await world.History.CheckContentAsync(site, version);
            }
        }
    }

    /// <summary>Stops the sites and deletes all versions. Only a restored site may then have a blob left.</summary>
    public async Task LeaksAsync()
    {
        await Task.WhenAll(world.Sites.Select(site => site.StopAsync()));
        world.Leap(TimeSpan.FromDays(1000));
        foreach (var site in world.Sites.Where(one => one.Restores == 0))
        {
            world.History.Forget(site, lostSince: null);
            foreach (var bucket in site.Store.BucketCache.List())
            {
                foreach (var found in await site.ListAsync(bucket.Name))
                {
                    await DeleteAsync(site, found);
                }
            }

            world.Leap(TimeSpan.FromDays(2));
            await SimUndo.SweepAsync(site.Store, site.Clock);
            Demand(await SimUndo.ListAsync(site.Store) is [], $"rows of {site.Name} outlast their retention");
            for (int done = 1; done > 0;)
            {
                done = await site.CollectGarbageAsync();
            }

            int leaks = site.Router.Live.Count(blob => !DeletionLog.Contains(blob));
            Demand(leaks == 0, $"{site.Name} leaks {leaks} blobs");
            Demand(site.Router.OpenReaders == 0, $"{site.Name} leaves {site.Router.OpenReaders} readers open");
        }
    }

    private static async Task DeleteAsync(SimulatedSite site, StoredObject found)
    {
        var request = new DeleteObjectRequest(Owner, found.VersionId, default);
        if ((await site.Objects.DeleteObjectAsync(found.Path, request, default)).Error == ObjectError.Locked)
        {
            await site.Objects.SetLockAsync(found, new(LegalHold: false), bypassesGovernance: false, default);
            await site.Objects.DeleteObjectAsync(found.Path, request, default);
        }
    }

    private static async Task<List<string>> DescribeVersionsAsync(SimulatedSite site)
    {
        List<string> lines = [];
        foreach (var bucket in site.Store.BucketCache.List())
        {
            foreach (var (path, listed, id) in await site.ListAsync(bucket.Name))
            {
                var key = new ObjectKey(path.Key);
                var one = (await site.Store.FindVersionAsync(bucket, key, VersionRef.Of(listed), default)).Version!;
                lines.Add(FormattableString.Invariant(
                    $"{bucket.Name}/{key} {SiteHistory.Describe(one)} {id} {one.Parts.Count} {one.LastModified:O} ")
                    + $"{SiteHistory.TagsOf(one)} {SiteHistory.AclOf(one)} {ObjectLock.Of(one)}");
            }
        }

        return lines;
    }

    /// <summary>
    /// A value that a client has overwritten must not be the last one. A revived or returned version lacks the changes
    /// that only a deleting site had.
    /// </summary>
    private static void CheckAttribute(VersionHistory history, ObjectVersion last, Func<ObjectVersion, string> read) =>
        Demand(
            history.Returns.Count > 0 || !history.Updates.Exists(
                one => !one.Change.MayBeLost && read(one.Before) == read(last) && read(one.After) != read(last)),
            $"an overwritten attribute has won: {history}");

    private async Task<bool> HaveEqualControlAsync() =>
        (await Task.WhenAll(world.Sites.Select(site => site.DescribeControlAsync()))).Distinct().Count() == 1;

    private void CheckHistory(IReadOnlyDictionary<string, ObjectVersion[]> keys)
    {
        var nulls = world.History.Versions.Values.Where(one => one.Version.IsNull).ToLookup(one => one.Name);
        foreach (var history in world.History.Versions.Values)
        {
            var last = keys.GetValueOrDefault(history.Name)
                ?.FirstOrDefault(one => one.ReferenceId == history.Version.ReferenceId);
            CheckLock(history, last);
            if (last is null)
            {
                bool isReplaced = history.Version.IsNull
                    && nulls[history.Name].Any(one => one.Version.Number > history.Version.Number);
                Demand(
                    history.Written.MayBeLost || history.Removals.Count > 0 || isReplaced,
                    $"a version that nobody deleted is lost: {history}");
                Demand(
                    isReplaced || history.Returns.TrueForAll(
                        back => back.Change.MayBeLost || history.Removals.Exists(one => one.Life >= back.Life)),
                    $"a version that undo has returned is lost: {history}");
            }
            else if (!history.IsRevived)
            {
                Demand(
                    history.Removals.TrueForAll(
                        one => one.Change.MayBeLost || history.Returns.Exists(back => back.Life > one.Life)),
                    $"a deleted version exists: {history}");
                CheckAttribute(history, last, SiteHistory.TagsOf);
                CheckAttribute(history, last, SiteHistory.AclOf);
            }
        }
    }

    /// <summary>A hold that nobody has lifted stays, and so does a compliance retention that has not ended.</summary>
    private void CheckLock(VersionHistory history, ObjectVersion? last)
    {
        var set = history.Updates.Select(one => (one.Change, one.After)).Prepend((history.Written, history.Version))
            .Select(one => (IsSafe: !one.Item1.MayBeLost && !history.Written.MayBeLost, Lock: ObjectLock.Of(one.Item2)))
            .ToList();
        var safe = set.Where(one => one.IsSafe).Select(one => one.Lock).ToList();
        var final = last is null ? default : ObjectLock.Of(last);
        Demand(
            final.LegalHold == true || !safe.Exists(one => one.LegalHold == true)
            || set.Exists(one => one.Lock.LegalHold == false),
            $"a legal hold is lost: {history}");

        // No site's clock has been wrong by a day.
        var until =
            safe.Max(one => one.Retention is { IsCompliance: true } kept ? kept.Until : default(DateTimeOffset?));
        Demand(
            !(until > world.Time.GetUtcNow().AddDays(1))
            || (final.Retention is { IsCompliance: true } retention && retention.Until >= until),
            $"a compliance retention is lost: {history}");
    }
}
