using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Quotas;

/// <summary>
/// Divides one scope's limit among its shards. A round freezes every shard at its usage and then grants new shares. The
/// system shard is frozen first and granted last, so it decides the round and allows one at a time. Every step is
/// idempotent and fenced by the round's number: any process completes a round that another began, and the shares never
/// add up to more than the limit. Stateless.
/// </summary>
/// <param name="shards">The system shard comes first.</param>
internal sealed class QuotaShares(QuotaScope scope, IReadOnlyList<IShard> shards)
{
    /// <summary>Bounds the rounds that a caller may lose to others.</summary>
    public const int AttemptsMax = 64;

    public static QuotaShares Of(ShardSet all, BucketRecord bucket) =>
        new(QuotaScope.Of(bucket.Id), [.. all.ShardsOf(bucket).Prepend(all.All[0]).Distinct()]);

    public static QuotaShares Of(ShardSet all, string owner) => new(QuotaScope.Of(owner), all.All);

    /// <summary>Runs a round that begins after the call.</summary>
    /// <param name="limit">Null keeps the limit.</param>
    public async ValueTask DivideAsync(Usage? limit, CancellationToken token)
    {
        for (int attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var head = (await ReadAsync(token))[0];
            var round = await AdvanceAsync(head, new QuotaRound(head.Round.Number + 1, limit ?? head.Round.Limit));
            if (round.Number > head.Round.Number && round.Limit == (limit ?? round.Limit))
            {
                return;
            }
        }

        throw new IOException("The quota is being changed by too many processes at once.");
    }

    /// <summary>
    /// Moves room to a shard for a write, which must then be retried. False if the limit has no room.
    /// </summary>
    public async ValueTask<bool> MakeRoomAsync(IShard needy, Usage need, CancellationToken token)
    {
        var own = await needy.ReadAccountAsync(scope, token);
        if (own.Used.HasRoom(need, own.Share))
        {
            return true;
        }

        // Reading first keeps a round from freezing the other shards while one is down.
        var accounts = await ReadAsync(token);
        var head = accounts[0];
        if (!head.IsFrozen && !Usage.Sum(accounts.Select(account => account.Used)).HasRoom(need, head.Round.Limit))
        {
            return await MayFitAsync(accounts, need, token);
        }

        // Another process may have finished a round since the first read.
        if (head.IsFrozen || (!own.IsFrozen && own.Round.Number == head.Round.Number))
        {
            await AdvanceAsync(head, new QuotaRound(head.Round.Number + 1, head.Round.Limit, needy.Number, need));
        }

        return true;
    }

    /// <summary>
    /// The shards were read at different moments, so data that moved between them may be counted twice. Without
    /// everything released since, the sum is at most the true usage between the two reads.
    /// </summary>
    private async ValueTask<bool> MayFitAsync(UsageAccount[] first, Usage need, CancellationToken token)
    {
        var least = first.Zip(await ReadAsync(token), (then, now) => then.Used - (now.Released - then.Released));
        return Usage.Sum(least).HasRoom(need, first[0].Round.Limit);
    }

    /// <summary>Completes the open round, or else the next one. Returns that round, which may be another's.</summary>
    private async ValueTask<QuotaRound> AdvanceAsync(UsageAccount head, QuotaRound proposed)
    {
        // Not cancellable: other writes wait for the shards that are frozen.
        var token = CancellationToken.None;
        if (!head.IsFrozen)
        {
            await shards[0].RunAsync(new FreezeShareCommand(scope, proposed));
            head = await shards[0].ReadAccountAsync(scope, token);
        }

        var round = head.Round;
        await Task.WhenAll(shards.Skip(1).Select(shard => shard.RunAsync(new FreezeShareCommand(scope, round))));
        var frozen = await ReadAsync(token);
        if (frozen[0].IsFrozen && frozen.All(account => account.Round == round))
        {
            await Task.WhenAll(Enumerable.Range(1, shards.Count - 1).Select(GrantAsync));
            await GrantAsync(0);
        }

        return round;

        Task GrantAsync(int i)
        {
            var total = Usage.Sum(frozen.Select(account => account.UsedAtFreeze));
            var share = round.ShareOf(shards[i].Number, frozen[i].UsedAtFreeze, total, shards.Count);
            return shards[i].RunAsync(new GrantShareCommand(scope, round.Number, share));
        }
    }

    private Task<UsageAccount[]> ReadAsync(CancellationToken token) =>
        Task.WhenAll(shards.Select(shard => shard.ReadAccountAsync(scope, token)));
}
