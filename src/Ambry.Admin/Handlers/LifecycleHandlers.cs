using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Metadata;
using Ambry.Objects.Lifecycle;

namespace Ambry.Admin.Handlers;

internal static class LifecycleHandlers
{
    private const string NoGateway = "lifecycle rules are applied by processes that serve S3: ask a ready gateway";

    public static readonly AdminHandler GetReport = AdminHandler.Of(LifecycleApi.GetReport, async (call, request) =>
    {
        ShardedMetadataStore store = ServicesOf(call).Metadata;
        if (await store.FindBucketAsync(request.Bucket, call.Token) is not { } bucket)
        {
            return AdminError.NotFound($"there is no bucket '{request.Bucket}'");
        }

        var pass = LifecycleProgress.Read(await store.Settings.FindAsync(LifecycleProgress.NameOf(bucket), call.Token));
        var removed = pass?.Removed
            .Select(row => new LifecycleRemoval(row.Pass, row.Rule, row.Kind, row.Count, row.Bytes));
        return new LifecycleReport(pass?.StartedAt, pass?.FinishedAt, pass?.Scanned ?? 0, [.. removed ?? []]);
    });

    public static readonly AdminHandler DryRun = JobHandlers.Starting(LifecycleApi.DryRun, (call, request) =>
        request.Days is >= 0 and <= LifecycleApi.DaysMax
            ? new LifecycleDryRun(ServicesOf(call)).Plan(request.Bucket, request.Days, request.Disabled)
            : throw new AdminException(LifecycleApi.DryRun.Malformed));

    private static LifecycleServices ServicesOf(AdminContext call) =>
        call.Process.OfGateway(node => node.Lifecycle, NoGateway);
}
