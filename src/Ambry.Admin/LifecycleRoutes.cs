using Ambry.Admin.Jobs;
using Ambry.Objects.Lifecycle;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// GET /buckets/{name}/lifecycle reports the items that rules removed. POST
/// /buckets/{name}/lifecycle/dry-run?days=7&amp;disabled=true starts a job that counts the items that they would.
/// </summary>
internal static class LifecycleRoutes
{
    private const string NoGateway = "lifecycle rules are applied by processes that serve S3: ask a ready gateway";
    private const int DaysMax = 36_500;

    /// <param name="services">Null until the gateway is open, and where no S3 is served.</param>
    public static IEnumerable<AdminRoute> Create(Func<LifecycleServices?> services, Func<AdminJobs?> jobs)
    {
        yield return new AdminRoute("GET", "/buckets/{}/lifecycle", call =>
            services() is { } open ? ReportAsync(call, open) : call.NotFoundAsync(NoGateway));
        yield return JobRoutes.Starting("/buckets/{}/lifecycle/dry-run", jobs, call =>
            services() is { } open ? DryRun(call, open) : (null, NoGateway));
    }

    private static (JobPlan? Plan, string Refusal) DryRun(AdminCall call, LifecycleServices services)
    {
        bool withDisabled = call.Context.Request.Query["disabled"] == "true";
        return call.TryNumber("days", absent: 0, out long days) && days <= DaysMax
            ? (new LifecycleDryRun(services).Plan(call.Names[0], days, withDisabled), "")
            : (null, $"days must be a number from 0 to {DaysMax}");
    }

    private static async Task ReportAsync(AdminCall call, LifecycleServices services)
    {
        if (await services.Metadata.FindBucketAsync(call.Names[0], call.Token) is not { } bucket)
        {
            await call.NotFoundAsync($"there is no bucket '{call.Names[0]}'");
            return;
        }

        var progress = LifecycleProgress.Read(
            await services.Metadata.Settings.FindAsync(LifecycleProgress.NameOf(bucket), call.Token));
        await call.JsonAsync(StatusCodes.Status200OK, json =>
        {
            json.WriteString("startedAt", progress?.StartedAt.ToString("O"));
            json.WriteString("finishedAt", progress?.FinishedAt?.ToString("O"));
            json.WriteNumber("scanned", progress?.Scanned ?? 0);
            json.WriteStartArray("removed");
            foreach (var row in progress?.Removed ?? [])
            {
                json.WriteStartObject();
                json.WriteString("pass", row.Pass);
                json.WriteString("rule", row.Rule);
                json.WriteString("kind", row.Kind);
                json.WriteNumber("count", row.Count);
                json.WriteNumber("bytes", row.Bytes);
                json.WriteEndObject();
            }

            json.WriteEndArray();
        });
    }
}
