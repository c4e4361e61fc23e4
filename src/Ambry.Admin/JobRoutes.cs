using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.Admin.Jobs;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>Starts the jobs of the routes that are not typed operations yet. It goes with the last of them.</summary>
internal static class JobRoutes
{
    /// <summary>Creates a route that starts a job.</summary>
    /// <param name="work">Returns the work, or null and the reason why it cannot run here.</param>
    public static AdminRoute Starting(
        string path, Func<AdminJobs?> jobs, Func<AdminCall, (JobPlan? Plan, string Refusal)> work) =>
        new("POST", path, async call =>
        {
            if (jobs() is not { } open)
            {
                await call.LineAsync(StatusCodes.Status503ServiceUnavailable, "starting");
                return;
            }

            (JobPlan? plan, string refusal) = work(call);
            if (plan is null)
            {
                await call.NotFoundAsync(refusal);
                return;
            }

            (AdminJob? job, refusal) = await open.StartAsync(plan);
            await (job is null
                ? call.LineAsync(StatusCodes.Status409Conflict, refusal)
                : call.BytesAsync(202, "application/json", AdminJson.Write(JobHandlers.ToReport(job))));
        });
}
