using Ambry.Admin.Api;
using Ambry.Inventory;
using Ambry.Metadata;

namespace Ambry.Admin.Handlers;

internal static class InventoryHandlers
{
    private const string NoGateway = "inventories are written by processes that serve S3: ask a ready gateway";

    public static readonly AdminHandler GetStatus = AdminHandler.Of(InventoryApi.GetStatus, async (call, request) =>
        await DescribeAsync(call, await RequireBucketAsync(call, request.Bucket)));

    public static readonly AdminHandler Run = AdminHandler.Of(InventoryApi.Run, async (call, request) =>
    {
        InventoryWorker worker = WorkerOf(call);
        BucketRecord bucket = await RequireBucketAsync(call, request.Bucket);
        var all = await worker.ListAsync(bucket, call.Token);
        if (all.Find(one => one.Inventory.Id == request.Id).Inventory is not { } inventory)
        {
            return AdminError.NotFound($"the bucket has no inventory '{request.Id}'");
        }

        if (await worker.FindObstacleAsync(bucket, call.Token) is { } obstacle)
        {
            return AdminError.Conflict(obstacle);
        }

        await worker.RequestAsync(bucket, inventory, call.Token);
        return await DescribeAsync(call, bucket);
    });

    private static InventoryWorker WorkerOf(AdminContext call) =>
        call.Process.OfGateway(node => node.Inventories, NoGateway);

    private static async Task<BucketRecord> RequireBucketAsync(AdminContext call, string name) =>
        await WorkerOf(call).Metadata.FindBucketAsync(name, call.Token)
        ?? throw new AdminException(AdminError.NotFound($"there is no bucket '{name}'"));

    private static async Task<InventoryStatus> DescribeAsync(AdminContext call, BucketRecord bucket)
    {
        InventoryWorker worker = WorkerOf(call);
        var lines = (await worker.ListAsync(bucket, call.Token)).Select(one => new InventoryLine(
            one.Inventory.Id,
            one.Inventory.IsEnabled,
            one.Inventory.Frequency,
            one.Inventory.Format,
            one.Inventory.Destination,
            one.State.Request is not null,
            one.State.Report?.StartedAt,
            one.State.Report?.Manifest,
            one.State.Report?.Rows,
            one.State.Failure?.At,
            one.State.Failure?.Message));
        return new InventoryStatus([.. lines], await worker.FindObstacleAsync(bucket, call.Token));
    }
}
