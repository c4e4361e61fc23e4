using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Quotas;
using Ambry.Metadata.Sites;
using Ambry.Metadata.Undo;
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

    private TaskCompletionSource? _nextRecord;

    /// <summary>Completes when a later entry has added to the feed. Any thread may ask.</summary>
    public Task NextRecord
    {
        get
        {
            var created = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return (Interlocked.CompareExchange(ref _nextRecord, created, null) ?? created).Task;
        }
    }

    public MergeRules Rules { get; set; } = MergeRules.Standard;

    /// <summary>Applies one entry as a whole; the outcomes are in the order of its commands.</summary>
    /// <exception cref="Ambry.Log.CorruptRecordException">The entry does not decode.</exception>
    public async ValueTask<CommandOutcome[]> ApplyAsync(long index, ReadOnlyMemory<byte> batch, CancellationToken token)
    {
        Invariant.Check(index > state.AppliedIndex);
        var commands = BatchCodec.Decode(batch.Span);
        var outcomes = new CommandOutcome[commands.Count];
        var context = new ApplyContext(new WriteSet(state)) { Rules = Rules };
        context.Counters = commands.Count == 0 ? null : await UsageCounters.OpenAsync(context.Writes, token);
        context.Feed = commands.Count == 0 ? null : await FeedBuffer.OpenAsync(context.Writes, token);
        context.Site = context.Feed is null ? null : await SiteClock.OpenAsync(context.Writes, token);
        for (int i = 0; i < outcomes.Length; i++)
        {
            context.Number = ((ulong)index << VersionBits) | (uint)i;
            (context.Attribution, context.Markers) = (null, MarkerRemoval.Forgotten);
            var inner = Unwrap(commands[i]);
            context.Change = context.Feed is { } feed && RecordedCommands.CauseOf(inner) is { } cause
                ? new ChangeContext(new ChangeOrigin(cause), feed.State.Time, BucketName: "", IsVersioned: false)
                : null;
            outcomes[i] = context.Site?.Check(inner) is { } refusal and not MetadataError.None ? new(refusal)
                : context.Counters is { } counters ? await ApplyCountedAsync(context, counters, commands[i], token)
                : await CommandTable.ApplyAsync(context, commands[i], token);
        }

        context.Counters?.Flush();
        context.Site?.Flush();
        bool hasRecords = context.Feed?.Flush() == true;
        state.Apply(index, context.Writes.Changes);
        buckets.Apply(context.BucketChanges);
        buckets.Changes.Apply((ulong)index, context.BucketChanges, context.SettingChanges);
        if (hasRecords)
        {
            Interlocked.Exchange(ref _nextRecord, null)?.SetResult();
        }

        return outcomes;
    }

    private static Command Unwrap(Command command) => command is RetainCommand retain ? retain.Inner : command;

    /// <summary>Checks quotas against a command's actual effect, so no kind of write can miss them.</summary>
    private static async ValueTask<CommandOutcome> ApplyCountedAsync(
        ApplyContext context, UsageCounters counters, Command command, CancellationToken token)
    {
        context.Writes.SetSavepoint();
        int recorded = context.Feed?.Count ?? 0;
        var outcome = await CommandTable.ApplyAsync(context, command, token);

        // Another site has acknowledged the write, so no quota may refuse it here.
        bool isMerge = Unwrap(command) is MergeVersionCommand or InContextCommand { Inner: MergeVersionCommand };
        if (await counters.ChargeReportedAsync(isForced: isMerge, token) is not { } need)
        {
            return outcome;
        }

        context.Writes.RollBack();
        context.Feed?.RollBack(recorded);
        return new CommandOutcome(MetadataError.ShareExceeded, Number: QuotaCodec.PackNeed(need));
    }
}
