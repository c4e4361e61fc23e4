using Ambry.Metadata.Quotas;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// Resets the quota shares of a restored store. Its shards come from different moments, so their shares may add up to
/// more than a limit. The system shard is the newest and has the limits. Each shard's counters match its own rows.
/// </summary>
internal static class QuotaRepair
{
    public static async ValueTask RunAsync(
        IReadOnlyList<IShardState> shards, ReferenceRepair repair, CancellationToken token)
    {
        var system = await ReferenceRepair.BeginAsync(shards[0], token).ConfigureAwait(false);
        if (system.Counters is not { Progress.NeedsOwners: var needsOwners })
        {
            return;
        }

        var (from, to) = (StateKeys.Table(StateKeys.BucketUsageTable), StateKeys.Table(StateKeys.OwnerUsageTable + 1));
        var rounds = await ReferenceRepair.WalkAsync(system.Writes, from, to, token)
            .Select(row => (Scope: QuotaScope.OfKey(row.Key.Span), QuotaCodec.Account(row.Value).Round))
            .Where(item => item.Round.Number > 0)
            .ToListAsync(token).ConfigureAwait(false);
        foreach (var shard in shards)
        {
            var context = await ReferenceRepair.BeginAsync(shard, token).ConfigureAwait(false);
            var counters = context.Counters ??= new UsageCounters(context.Writes, CountProgress.Start);
            counters.SetProgress(counters.Progress with { NeedsOwners = needsOwners });
            foreach (var (scope, round) in rounds)
            {
                var account = await counters.GetAsync(scope, token).ConfigureAwait(false);
                counters.Set(scope, account with { Round = round, Share = default, IsFrozen = false });
            }

            await repair.ApplyAsync(shard, context, token).ConfigureAwait(false);

            // The first quota may have been set after this shard was read.
            while (context.Counters is { Progress.IsComplete: false })
            {
                context = await ReferenceRepair.BeginAsync(shard, token).ConfigureAwait(false);
                await QuotaCommands.ApplyAsync(context, new CountUsageCommand(), token).ConfigureAwait(false);
                await repair.ApplyAsync(shard, context, token).ConfigureAwait(false);
            }
        }
    }
}
