using Ambry.Metadata.Commands;
using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Quotas;

/// <summary>The slow path of a write that exceeded its shard's share of a quota. Stateless.</summary>
internal static class QuotaAdmission
{
    /// <summary>Moves room to the shard and repeats the command, until it is applied or the quota is full.</summary>
    public static async ValueTask<CommandOutcome> RetryAsync(
        ShardSet shards, BucketRecord bucket, IShard shard, Command command, CommandOutcome outcome)
    {
        for (int attempt = 0; outcome.Error == MetadataError.ShareExceeded; attempt++)
        {
            var error = attempt < QuotaShares.AttemptsMax
                ? await MakeRoomAsync(shards, bucket, shard, QuotaCodec.UnpackNeed(outcome.Number))
                : MetadataError.Busy;
            outcome = error == MetadataError.None
                ? await shards.SubmitAsync(shard, command, CancellationToken.None)
                : new CommandOutcome(error);
        }

        return outcome;
    }

    public static async ValueTask<MetadataError> MakeRoomAsync(
        ShardSet shards, BucketRecord bucket, IShard shard, Usage need)
    {
        var token = CancellationToken.None;
        try
        {
            if (await shard.ReadProgressAsync(token) is not { } progress)
            {
                return MetadataError.None;
            }

            if (!await QuotaShares.Of(shards, bucket).MakeRoomAsync(shard, need, token))
            {
                return MetadataError.BucketQuotaExceeded;
            }

            if (!progress.NeedsOwners)
            {
                return MetadataError.None;
            }

            if ((await shard.ReadAccountAsync(QuotaScope.Of(bucket.Id), token)).Owner is not { } owner)
            {
                owner = (shards.Buckets.Find(bucket.Id) ?? bucket).Owner;
                await shard.RunAsync(new AssignOwnersCommand([new(bucket.Id, Former: null, owner)]));
            }

            return await QuotaShares.Of(shards, owner).MakeRoomAsync(shard, need, token)
                ? MetadataError.None
                : MetadataError.OwnerQuotaExceeded;
        }
        catch (IOException)
        {
            // Another shard is unavailable. The write itself is known to have had no effect.
            return MetadataError.NoLeader;
        }
    }
}
