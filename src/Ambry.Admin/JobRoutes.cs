using System.Text.Json;
using Ambry.Admin.Jobs;
using Ambry.Configuration;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// GET /jobs returns the running job, else the last one with its result. GET /jobs?wait=5s waits up to that long for
/// the job to end. DELETE /jobs/{id} cancels it. A route that starts a job returns 202 with the job, or 409 while
/// another one runs.
/// </summary>
internal static class JobRoutes
{
    /// <summary>Shorter than the route's timeout.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    /// <param name="jobs">Null until the process is open.</param>
    public static IEnumerable<AdminRoute> Create(Func<AdminJobs?> jobs, TimeProvider time)
    {
        yield return new AdminRoute("GET", "/jobs", call => jobs()?.All is [var job, ..]
            ? ShowAsync(call, job, time)
            : call.NotFoundAsync("no job was begun since the process started"));
        yield return new AdminRoute("DELETE", "/jobs/{}", async call => await (
            jobs() is { } open && await open.TryCancelAsync(call.Names[0])
                ? call.LineAsync(StatusCodes.Status202Accepted, "stopping")
                : call.NotFoundAsync("no such job runs")));
    }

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
                : AnswerAsync(call, StatusCodes.Status202Accepted, job));
        });

    private static async Task ShowAsync(AdminCall call, AdminJob job, TimeProvider time)
    {
        if (call.Context.Request.Query["wait"] is { Count: > 0 } given)
        {
            if (!Quantity.TryParseDuration(given.ToString(), out TimeSpan wait) || wait > WaitMax)
            {
                await call.BadRequestAsync("wait has to be a duration of 20s or less");
                return;
            }

            // The response shows whether the job ended or the wait timed out.
            await job.Ended.WaitAsync(wait, time, call.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            call.Token.ThrowIfCancellationRequested();
        }

        await AnswerAsync(call, StatusCodes.Status200OK, job);
    }

    private static Task AnswerAsync(AdminCall call, int status, AdminJob job) => call.JsonAsync(status, json =>
    {
        JobEnd? end = job.End;
        json.WriteString("id", job.Id);
        json.WriteString("kind", job.Kind);
        json.WriteString("state", end is null
            ? "running"
            : JsonNamingPolicy.CamelCase.ConvertName(end.Outcome.ToString()));
        json.WriteString("startedAt", job.Record.StartedAt);
        if (end is not null)
        {
            json.WriteString("endedAt", end.At);
            json.WriteString("line", end.Line);
        }

        json.WriteStartObject("counters");
        foreach ((string what, long value) in job.Counters)
        {
            json.WriteNumber(what, value);
        }

        json.WriteEndObject();
        json.WriteNumber("findingCount", job.FindingCount);
        json.WriteStartArray("findings");
        foreach (string finding in job.Findings)
        {
            json.WriteStringValue(finding);
        }

        json.WriteEndArray();
    });
}
