using System.Text;
using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Admin.Losses;
using Ambry.Objects.Losses;

namespace Ambry.Admin.Handlers;

internal static class LostKeyHandlers
{
    public static readonly AdminHandler List = AdminHandler.Of(LostKeyApi.List, async (call, _) =>
    {
        WorkerOf(call);
        (LossReport? report, bool isFresh) = await KeyRules.ReadAsync(call.Process, call.Token);
        KeyCheckState state = report!.State;
        long done = state.Running?.Tally.Checked ?? 0;
        var list = new LostKeyList(
            report.Count,
            [
                .. report.Listed.Select(ToLine).OrderBy(line => line.Bucket, StringComparer.Ordinal)
                    .ThenBy(line => line.Key, StringComparer.Ordinal),
            ],
            state.Last?.Tally.Unknown ?? 0,
            state.Last?.FinishedAt,
            state.Last?.Tally.Checked ?? 0,
            state.FindCause() is { } cause ? new(cause.Reason, cause.IsUrgent, done)
                : isFresh ? null : new("once all nodes have answered", IsUrgent: true, done),
            await SiteHandlers.IsSiteAsync(call));
        return new AdminResult<LostKeyList>(list);
    });

    public static readonly AdminHandler Drop = AdminHandler.Of(LostKeyApi.Drop, async (call, request) =>
    {
        WorkerOf(call);
        if (await SiteHandlers.IsSiteAsync(call))
        {
            return AdminError.Conflict(
                "a site drops no keys, because the other sites would delete their copies; use 'ambryctl site repair'");
        }

        await (request.Bucket is null ? Task.CompletedTask : call.RequireBucketAsync(request.Bucket));

        // A full disk may refuse the refresh's records, and must not prevent a removal.
        KeyWatch watch = call.Process.Monitor.Keys;
        await watch.RefreshAsync(call.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        call.Token.ThrowIfCancellationRequested();
        return watch.Replicas.HasEarlierRelease
            ? AdminError.Conflict("finish the upgrade first: an earlier release would send events for the dropped keys")
            : await JobHandlers.StartAsync(call, new JobPlan(DropJob.Kind, new DropJob(watch, request).RunAsync));
    });

    private static KeyCheckWorker WorkerOf(AdminContext call) => call.Process.OfGateway(
        _ => call.Process.Monitor.Keys.Worker,
        "keys are checked by a process that serves S3: ask a gateway, when it is ready");

    private static LostKeyLine ToLine(LostKey key) => new(
        key.Bucket,
        Encoding.UTF8.GetString(key.Key),
        key.VersionId,
        key.Part,
        key.SizeBytes,
        key.IsCorrupt ? "corrupt" : "missing",
        key.Blob,
        key.FoundAt);
}
