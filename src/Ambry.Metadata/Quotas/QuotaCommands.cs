using System.Diagnostics;
using Ambry.Metadata.Commands;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Quotas;

/// <summary>Applies the quota commands. Stateless.</summary>
internal static class QuotaCommands
{
    // These bound the pause of a shard to some milliseconds. They decide the command's effect and must never change.
    private const int CountedRowsMax = 2048;
    private const int CountedBytesMax = 4 << 20;
    private const int PageRows = 64;

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, QuotaCommand command, CancellationToken token)
    {
        if (context.Counters is not { } counters)
        {
            context.Counters = counters = new UsageCounters(context.Writes, CountProgress.Start);
            counters.SetProgress(CountProgress.Start);
        }

        await (command switch
        {
            AssignOwnersCommand assign => AssignAsync(counters, assign, token),
            FreezeShareCommand freeze => FreezeAsync(counters, freeze, token),
            GrantShareCommand grant => GrantAsync(counters, grant, token),
            CountUsageCommand => CountAsync(context.Writes, counters, token),
            _ => throw new UnreachableException(),
        });
        return CommandOutcome.Done;
    }

    private static async ValueTask CountAsync(WriteSet writes, UsageCounters counters, CancellationToken token)
    {
        var (rows, bytes) = (0, 0L);
        while (!counters.Progress.IsComplete && rows < CountedRowsMax && bytes < CountedBytesMax)
        {
            var page = await writes.ScanAsync(counters.Progress.Cursor, CountProgress.End, PageRows, token);
            foreach (var (key, value) in page)
            {
                var usage = key.Span[0] switch
                {
                    StateKeys.ObjectTable => Usage.Of(StoredValues.Version(value)),
                    StateKeys.PartTable => Usage.Of(StoredValues.Part(value)),
                    _ => default,
                };
                await counters.ChargeAsync(QuotaScope.Of(StateKeys.BucketOf(key.Span)), usage, token);
                (rows, bytes) = (rows + 1, bytes + value.Length);
            }

            var cursor = page.Count < PageRows ? CountProgress.End : (byte[])[.. page[^1].Key.Span, 0];
            counters.SetProgress(counters.Progress with { Cursor = cursor });
        }
    }

    private static async ValueTask AssignAsync(
        UsageCounters counters, AssignOwnersCommand command, CancellationToken token)
    {
        counters.SetProgress(counters.Progress with { NeedsOwners = true });
        foreach (var (bucket, former, owner) in command.Assignments)
        {
            var account = await counters.GetAsync(QuotaScope.Of(bucket), token);
            if (account.Owner != former)
            {
                continue;
            }

            counters.Set(QuotaScope.Of(bucket), account with { Owner = owner });
            await counters.ChargeAsync(QuotaScope.Of(owner), account.Used, token);
            if (former is not null)
            {
                await counters.ChargeAsync(QuotaScope.Of(former), -account.Used, token);
            }
        }
    }

    private static async ValueTask FreezeAsync(
        UsageCounters counters, FreezeShareCommand command, CancellationToken token)
    {
        var account = await counters.GetAsync(command.Scope, token);
        if (command.Round.Number > account.Round.Number)
        {
            var share = Usage.Min(account.Share, account.Used);
            counters.Set(
                command.Scope,
                account with { Round = command.Round, Share = share, UsedAtFreeze = account.Used, IsFrozen = true });
        }
    }

    private static async ValueTask GrantAsync(
        UsageCounters counters, GrantShareCommand command, CancellationToken token)
    {
        var account = await counters.GetAsync(command.Scope, token);
        if (account.IsFrozen && account.Round.Number == command.Round)
        {
            counters.Set(command.Scope, account with { Share = command.Share, IsFrozen = false });
        }
    }
}
