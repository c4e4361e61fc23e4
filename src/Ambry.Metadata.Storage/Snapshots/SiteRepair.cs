using Ambry.Metadata.Sites;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>Makes each restored shard of a site refuse writes until it has caught up with the other sites.</summary>
internal static class SiteRepair
{
    public static async ValueTask RunAsync(
        IReadOnlyList<IShardState> shards,
        ReferenceRepair repair,
        DateTimeOffset backedUpAt,
        DateTimeOffset now,
        CancellationToken token)
    {
        if (await shards[0].GetAsync(StateKeys.SiteState, token).ConfigureAwait(false) is not { } system)
        {
            return;
        }

        // The system shard is the newest, so the store may have joined after another shard was read.
        var site = SiteCodec.State(system);
        site = site.AfterRestore(site.NextRestore(now), backedUpAt);
        foreach (var shard in shards)
        {
            var context = await ReferenceRepair.BeginAsync(shard, token).ConfigureAwait(false);
            var clock = await SiteClock.OpenAsync(context.Writes, token).ConfigureAwait(false);
            var restored = site with { Clock = clock?.State.Clock ?? 0, Ahead = clock?.State.Ahead };
            context.Writes.Set(StateKeys.SiteState, SiteCodec.Encode(restored));
            await repair.ApplyAsync(shard, context, token).ConfigureAwait(false);
        }
    }
}
