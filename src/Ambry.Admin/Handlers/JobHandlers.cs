using System.Text.Json;
using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Configuration;

namespace Ambry.Admin.Handlers;

internal static class JobHandlers
{
    /// <summary>Shorter than the operation's timeout.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    public static readonly AdminHandler Get = AdminHandler.Of(JobApi.Get, async (call, request) =>
    {
        // A watcher must not take a process that is starting for one that has lost its job.
        AdminJob? job = request.Id is { } id
            ? call.Process.Node.Jobs.All.FirstOrDefault(known => known.Id == id)
            : call.Process.Opened?.Jobs.All is [var newest, ..] ? newest : null;
        if (job is null)
        {
            return AdminError.NotFound(
                request.Id is null ? "no job was begun since the process started" : "there is no such job");
        }

        if (request.Wait is not null)
        {
            if (!Quantity.TryParseDuration(request.Wait, out TimeSpan wait) || wait > WaitMax)
            {
                return AdminError.Invalid("wait has to be a duration of 20s or less");
            }

            // The response shows whether the job ended or the wait timed out.
            await job.Ended.WaitAsync(wait, call.Process.Time, call.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            call.Token.ThrowIfCancellationRequested();
        }

        return ToReport(job);
    });

    public static readonly AdminHandler List = AdminHandler.Immediate(JobApi.List, (call, _) =>
        new JobList([.. call.Process.Node.Jobs.All.Select(job => ToReport(job) with { Findings = [] })]));

    public static readonly AdminHandler Cancel = AdminHandler.Of(JobApi.Cancel, async (call, request) =>
        call.Process.Opened is { } node && await node.Jobs.TryCancelAsync(request.Id)
            ? new AdminResult<TextLine>(new TextLine("stopping"), AdminStatus.Accepted)
            : AdminError.NotFound("no such job runs"));

    public static readonly AdminHandler ListWorkers = AdminHandler.Immediate(
        JobApi.ListWorkers, (call, _) => new WorkerList(call.Process.Node.Workers.ToReports()));

    /// <summary>Creates the handler of an operation that starts a job.</summary>
    /// <param name="plan">Throws <see cref="AdminException"/> to refuse the request.</param>
    public static AdminHandler Starting<TRequest>(
        AdminOperation<TRequest, JobReport> operation, Func<AdminContext, TRequest, JobPlan> plan)
        where TRequest : class => AdminHandler.Of(operation, (call, request) => StartAsync(call, plan(call, request)));

    public static async Task<AdminResult<JobReport>> StartAsync(AdminContext call, JobPlan plan)
    {
        (AdminJob? job, string refusal) = await call.Process.Node.Jobs.StartAsync(plan);
        return job is null
            ? AdminError.Conflict(refusal)
            : new AdminResult<JobReport>(ToReport(job), AdminStatus.Accepted);
    }

    public static JobReport ToReport(AdminJob job)
    {
        JobEnd? end = job.End;
        return new JobReport(
            job.Id,
            job.Kind,
            end is null ? JobReport.Running : JsonNamingPolicy.CamelCase.ConvertName(end.Outcome.ToString()),
            job.Record.StartedAt,
            end?.At,
            end?.Line,
            job.Counters.ToDictionary(),
            job.FindingCount,
            [.. job.Findings]);
    }
}
