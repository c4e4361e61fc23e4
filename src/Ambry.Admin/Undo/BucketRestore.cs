using Ambry.Gateway;
using Ambry.Gateway.Undo;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Undo;

namespace Ambry.Admin.Undo;

/// <summary>
/// The steps before and after the objects of a restored bucket. Both may be repeated, and throw
/// <see cref="IOException"/> for a fault that may pass.
/// </summary>
/// <param name="source">The deleted bucket with all its settings; null once undo has forgotten it.</param>
internal sealed class BucketRestore(
    ShardedMetadataStore store, S3Gateway gateway, TimeProvider time, BucketRecord? source)
{
    private BucketRecord Source => source ?? throw new IOException("the bucket is gone");

    /// <summary>Chooses the deletions to undo, and keeps hidden objects from becoming public.</summary>
    public async Task<RestoreOrder> BeginAsync(RestoreOrder order, RestorePlan plan, CancellationToken token)
    {
        if (order is { Since: null, At: null })
        {
            // Earlier deletions were meant.
            var since = await gateway.Undo!.FindLastRunAsync(plan.Source.Bucket, token);
            string rest = $"; only its last deletions are undone; for any from before {since:u}, run "
                + $"'ambryctl undo restore {Source.Name}@{order.Source} --to {Source.Name}'";
            order = order with
            {
                Since = since ?? Source.CreatedAt,
                IsSinceImplied = true,
                Note = order.Note + (since > Source.CreatedAt ? rest : ""),
            };
        }

        if (!plan.IsTargetPublic || !await gateway.Undo!.MayLackMarkersAsync(plan with { Since = order.Since }, token))
        {
            return order;
        }

        await SetAsync(plan.Target!, BucketSettingNames.PublicAccessBlock, RestoredSettings.BlockOfAll, token);
        return order with
        {
            Note = $"{order.Note}; public access is blocked, because undo kept no delete markers then and hidden "
                + "objects may be current; check them, and then delete the bucket's public access block",
        };
    }

    /// <summary>Restores the settings that would have hindered the objects. Returns lines for the operator.</summary>
    public async Task<List<string>> EndAsync(RestorePlan plan, CancellationToken token)
    {
        if (plan.Target is { } target)
        {
            if (RestoredSettings.ReplicationOf(Source) is { } rules
                && !target.HasSetting(BucketSettingNames.Replication))
            {
                await SetAsync(target, BucketSettingNames.Replication, rules, token);
            }

            if (await store.Quotas.FindLimitedAsync(Source, token) is { } limited
                && await store.Quotas.FindLimitedAsync(target, token) is null)
            {
                await store.Quotas.SetAsync(target, limited.Quota, token);
            }
        }

        return [.. RestoredSettings.ListInactive(Source)];
    }

    private async Task SetAsync(BucketRecord bucket, string name, ReadOnlyMemory<byte> value, CancellationToken token)
    {
        var stored = await new BucketOperations(store, time).SetBucketSettingAsync(bucket.Ref, name, value, token);
        if (stored.Error != ObjectError.None)
        {
            throw new IOException($"the bucket's setting {name} cannot be stored: {stored.Error}");
        }
    }
}
