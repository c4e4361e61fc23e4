using Ambry.Metadata.Commands;
using Ambry.Metadata.Operations;

namespace Ambry.Metadata.Quotas;

/// <summary>Sets limits and reads usage. All state is in the shards. Thread safe.</summary>
/// <param name="listBuckets">Includes every acknowledged change.</param>
internal sealed class QuotaOperations(
    ShardSet shards, Func<CancellationToken, ValueTask<IReadOnlyList<BucketRecord>>> listBuckets) : IQuotas
{
    public async ValueTask CountAsync(CancellationToken token)
    {
        var error = await shards.Settings.RaiseLevelAsync(CommandLevel.Fields, token);
        if (error != MetadataError.None)
        {
            throw new IOException($"Quotas need every metadata replica to be up and upgraded: {error}.");
        }

        await Task.WhenAll(shards.All.Select(shard => shard.FinishCountAsync(token)));
    }

    public async ValueTask<UsageReport?> ReadAsync(CancellationToken token)
    {
        foreach (var shard in shards.All)
        {
            if (await shard.ReadProgressAsync(token) is not { IsComplete: true })
            {
                return null;
            }
        }

        var accounts = await ReadAccountsAsync(token);
        List<UsageLine> buckets = [.. (await listBuckets(token)).Select(LineOf)];
        var used = buckets.ToLookup(line => line.Owner, line => line.Used);
        var owners = accounts[0].Keys.Where(scope => QuotaOf(scope) != default).Select(scope => scope.Owner)
            .OfType<string>()
            .Union(used.Select(group => group.Key))
            .Order(StringComparer.Ordinal)
            .Select(owner => new UsageLine(null, owner, Usage.Sum(used[owner]), QuotaOf(QuotaScope.Of(owner))));
        return new UsageReport(buckets, [.. owners]);

        Quota QuotaOf(QuotaScope scope) => Quota.Of(Find(accounts[0], scope).Round.Limit);

        UsageLine LineOf(BucketRecord bucket)
        {
            var scope = QuotaScope.Of(bucket.Id);
            return new UsageLine(
                bucket.Name,
                bucket.Owner,
                Usage.Sum(accounts.Select(shard => Find(shard, scope).Used)),
                QuotaOf(scope));
        }
    }

    public async ValueTask<UsageLine?> FindLimitedAsync(BucketRecord bucket, CancellationToken token)
    {
        // A limit is set only after the existing data is counted.
        var scope = QuotaScope.Of(bucket.Id);
        var quota = Quota.Of((await shards.All[0].ReadAccountAsync(scope, token)).Round.Limit);
        if (quota == default)
        {
            return null;
        }

        var accounts = await Task.WhenAll(
            shards.ShardsOf(bucket).Select(shard => shard.ReadAccountAsync(scope, token)));
        return new UsageLine(bucket.Name, bucket.Owner, Usage.Sum(accounts.Select(account => account.Used)), quota);
    }

    public async ValueTask SetAsync(BucketRecord bucket, Quota quota, CancellationToken token)
    {
        await CountAsync(token);
        await QuotaShares.Of(shards, bucket).DivideAsync(quota.Limit, token);
        shards.Forecast.OnLimitSet();
    }

    public async ValueTask SetAsync(string owner, Quota quota, CancellationToken token)
    {
        await CountAsync(token);

        // First, so that a bucket created from now on cannot grow without being charged to its owner.
        await Task.WhenAll(shards.All.Select(shard => shard.RunAsync(new AssignOwnersCommand([]))));
        await ReconcileOwnersAsync(token);
        await QuotaShares.Of(shards, owner).DivideAsync(quota.Limit, token);
        shards.Forecast.OnLimitSet();
    }

    public async ValueTask ReconcileOwnersAsync(CancellationToken token)
    {
        if (await shards.All[0].ReadProgressAsync(token) is not { NeedsOwners: true })
        {
            return;
        }

        // Accounts are read before buckets, so an assignment never replaces a newer one. The second pass repairs an
        // assignment that a writer with a stale cache made during the first.
        var accounts = await ReadAccountsAsync(token);
        for (int pass = 0; pass < 2 && await AssignAsync(accounts, await listBuckets(token)); pass++)
        {
            accounts = await ReadAccountsAsync(token);
        }

        foreach (var scope in accounts[0].Keys)
        {
            // A transferred bucket takes no share with it, so other shards may now have more room than the limit.
            var all = Array.ConvertAll(accounts, shard => Find(shard, scope));
            if (scope.Owner is { } owner && IsOvercommitted(all))
            {
                await QuotaShares.Of(shards, owner).DivideAsync(limit: null, token);
            }
        }
    }

    private static UsageAccount Find(Dictionary<QuotaScope, UsageAccount> shard, QuotaScope scope) =>
        shard.GetValueOrDefault(scope, UsageAccount.Empty);

    private static bool IsOvercommitted(UsageAccount[] all) =>
        (all.Any(account => account.Used.Bytes > account.Share.Bytes) && all.Any(account => account.Share.Bytes > 0))
        || (all.Any(
            account => account.Used.Objects > account.Share.Objects) && all.Any(account => account.Share.Objects > 0));

    /// <summary>Returns whether any bucket was charged to another owner than its own.</summary>
    private async ValueTask<bool> AssignAsync(
        Dictionary<QuotaScope, UsageAccount>[] accounts, IReadOnlyList<BucketRecord> buckets)
    {
        var wrong =
            from bucket in buckets
            from shard in shards.ShardsOf(bucket)
            let former = Find(accounts[shard.Number], QuotaScope.Of(bucket.Id)).Owner
            where former != bucket.Owner
            group new OwnerAssignment(bucket.Id, former, bucket.Owner) by shard;
        bool isChanged = false;
        foreach (var ofShard in wrong)
        {
            foreach (var assignments in ofShard.Chunk(AssignOwnersCommand.CountMax))
            {
                await ofShard.Key.RunAsync(new AssignOwnersCommand(assignments));
                isChanged = true;
            }
        }

        return isChanged;
    }

    private Task<Dictionary<QuotaScope, UsageAccount>[]> ReadAccountsAsync(CancellationToken token) =>
        Task.WhenAll(shards.All.Select(shard => shard.ReadAccountsAsync(token)));
}
