using Ambry.Metadata.Commands;
using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Quotas;

/// <summary>Reads and changes the usage accounts of a shard. Any failure is an <see cref="IOException"/>.</summary>
internal static class ShardAccounts
{
    private const int PageRows = 4096;

    public static async Task<UsageAccount> ReadAccountAsync(
        this IShard shard, QuotaScope scope, CancellationToken token) =>
        QuotaCodec.Account((await ShardSet.RequireAsync(shard, new GetQuery(null, scope.ToKey()), token)).FirstValue);

    public static async Task<CountProgress?> ReadProgressAsync(this IShard shard, CancellationToken token) =>
        QuotaCodec.Progress(
            (await ShardSet.RequireAsync(shard, new GetQuery(null, StateKeys.CountProgress), token)).FirstValue);

    public static async Task<Dictionary<QuotaScope, UsageAccount>> ReadAccountsAsync(
        this IShard shard, CancellationToken token)
    {
        var accounts = new Dictionary<QuotaScope, UsageAccount>();
        byte[] from = StateKeys.Table(StateKeys.BucketUsageTable);
        while (true)
        {
            var query = new ScanQuery(null, from, StateKeys.Table(StateKeys.OwnerUsageTable + 1), PageRows);
            var page = await ShardSet.RequireAsync(shard, query, token);
            foreach (var row in page.Rows)
            {
                accounts[QuotaScope.OfKey(row.Key.Span)] = QuotaCodec.Account(row.Value);
            }

            if (!page.IsTruncated)
            {
                return accounts;
            }

            from = [.. page.Rows[^1].Key.Span, 0];
        }
    }

    public static async Task FinishCountAsync(this IShard shard, CancellationToken token)
    {
        while (await shard.ReadProgressAsync(token) is not { IsComplete: true })
        {
            token.ThrowIfCancellationRequested();
            await shard.RunAsync(new CountUsageCommand());
        }
    }

    public static async Task RunAsync(this IShard shard, QuotaCommand command)
    {
        var outcome = await shard.SubmitWithRetryAsync(CommandCodec.Encode(command));
        if (outcome.Error != MetadataError.None)
        {
            throw new IOException($"Shard {shard.Number} of the metadata store refused a change: {outcome.Error}.");
        }
    }
}
