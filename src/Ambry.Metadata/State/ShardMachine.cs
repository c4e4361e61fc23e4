using Ambry.Metadata.Commands;
using Ambry.Metadata.Quotas;
using Ambry.Protocol;

namespace Ambry.Metadata.State;

/// <summary>
/// The state machine of a shard. Applies commands in log order, using only their bytes and the state. Replay and live
/// traffic share one code path. One caller at a time.
/// </summary>
/// <param name="buckets">Receives changed bucket records, and changed settings in its journal, before the outcome is
/// returned.</param>
internal sealed class ShardMachine(IShardState state, BucketCache buckets)
{
    private const int VersionBits = 16;

    /// <summary>Applies one entry as a whole; the outcomes are in the order of its commands.</summary>
    /// <exception cref="Ambry.Log.CorruptRecordException">The entry does not decode.</exception>
    public async ValueTask<CommandOutcome[]> ApplyAsync(long index, ReadOnlyMemory<byte> batch, CancellationToken token)
    {
        Invariant.Check(index > state.AppliedIndex);
        var commands = BatchCodec.Decode(batch.Span);
        var outcomes = new CommandOutcome[commands.Count];
        var context = new ApplyContext(new WriteSet(state));
        context.Counters = commands.Count == 0 ? null : await UsageCounters.OpenAsync(context.Writes, token);
        for (int i = 0; i < outcomes.Length; i++)
        {
            context.Number = ((ulong)index << VersionBits) | (uint)i;
            outcomes[i] = context.Counters is { } counters
                ? await ApplyCountedAsync(context, counters, commands[i], token)
                : await CommandTable.ApplyAsync(context, commands[i], token);
        }

        context.Counters?.Flush();
        state.Apply(index, context.Writes.Changes);
        buckets.Apply(context.BucketChanges);
        buckets.Changes.Apply((ulong)index, context.BucketChanges, context.SettingChanges);
        return outcomes;
    }

    /// <summary>Checks quotas against a command's actual effect, so no kind of write can miss them.</summary>
    private static async ValueTask<CommandOutcome> ApplyCountedAsync(
        ApplyContext context, UsageCounters counters, Command command, CancellationToken token)
    {
        context.Writes.SetSavepoint();
        var outcome = await CommandTable.ApplyAsync(context, command, token);
        if (await counters.ChargeReportedAsync(token) is not { } need)
        {
            return outcome;
        }

        context.Writes.RollBack();
        return new CommandOutcome(MetadataError.ShareExceeded, Number: QuotaCodec.PackNeed(need));
    }
}
