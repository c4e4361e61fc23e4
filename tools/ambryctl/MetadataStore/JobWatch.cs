using System.Net;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.MetadataStore;

/// <summary>Starts a job in a process, shows its progress and prints its result.</summary>
internal sealed class JobWatch(AdminTarget target, ControlStreams io, bool asJson)
{
    /// <summary>Longer than a restart of the process or its machine takes.</summary>
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(500);

    private readonly HashSet<string> _printed = [];

    /// <summary>Words a running job's progress. Its findings are then printed as they come.</summary>
    public Func<JobReport, string>? Progress { get; init; }

    public static string Counters(JobReport job) => string.Join(
        ", ",
        job.Counters.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => $"{pair.Key} {pair.Value}"));

    /// <summary>Starts a job and, unless detached, waits for it to end.</summary>
    public async Task<int> RunAsync<TRequest>(
        AdminOperation<TRequest, JobReport> operation, TRequest request, bool isDetached, CancellationToken token)
        where TRequest : class
    {
        (JobReport job, string json) = await target.CallAsync(operation, request, token);
        if (isDetached)
        {
            io.Output.WriteLine(
                asJson ? json : $"job {job.Id} runs; see 'ambryctl jobs' and 'ambryctl mapping job {job.Id}'");
            return 0;
        }

        return await FollowAsync(job, json, token);
    }

    /// <summary>Waits for the end of a job, also through a restart of its process, and prints it.</summary>
    public async Task<int> FollowAsync(JobReport job, string json, CancellationToken token)
    {
        long answeredAt = io.Time.GetTimestamp();
        while (job.IsRunning)
        {
            await Task.Delay(PollPause, io.Time, token);
            AdminAnswer answer = await target.Client.SendAsync(target.Address, JobApi.Get, new(job.Id), token);
            JobReport? next = answer.IsSuccess ? answer.TryRead<JobReport>() : null;
            if (next?.Id == job.Id)
            {
                (job, json, answeredAt) = (next, answer.Text, io.Time.GetTimestamp());
                if (Progress is not null && !asJson && !_printed.IsSupersetOf(job.Findings))
                {
                    io.Show("");
                    await PrintFindingsAsync(job);
                }

                io.Show($"{job.Kind}: {(Progress ?? Counters)(job)}");
                continue;
            }

            // An earlier release ignores the id, and answers with its last job.
            bool isGone = next is not null || answer.Status == HttpStatusCode.NotFound;
            if (isGone || io.Time.GetElapsedTime(answeredAt) >= SilenceLimit)
            {
                io.Show("");
                throw new IOException($"{target.Address}: " + (isGone
                    ? $"job {job.Id} is not there any more: the process was started anew"
                    : answer.Problem));
            }

            io.Show($"{job.Kind}: waiting for the process to answer");
        }

        io.Show("");
        await PrintAsync(job, json);
        return job.IsClean ? 0 : ControlLine.Failed;
    }

    /// <summary>Prints a job's current state.</summary>
    public async Task PrintAsync(JobReport job, string json)
    {
        if (asJson)
        {
            await io.Output.WriteLineAsync(json);
            return;
        }

        await PrintFindingsAsync(job);
        if (job.FindingCount > job.Findings.Count)
        {
            await io.Output.WriteLineAsync($"and {job.FindingCount - job.Findings.Count} more");
        }

        string counters = Counters(job);
        PlainText line = string.IsNullOrEmpty(job.Line) ? "" : $": {job.Line}";
        string state = job.IsClean || job.IsRunning ? "" : $" {job.State}";
        bool isError = job.State is "failed" or "cancelled" or "interrupted";
        await (isError ? io.Error : io.Output).WriteLineAsync(
            $"{(isError ? "ambryctl: " : "")}{job.Kind}{state}{line}{(counters.Length > 0 ? $" ({counters})" : "")}");
    }

    private async Task PrintFindingsAsync(JobReport job)
    {
        // A job that has resumed finds the lines since its checkpoint again, and perhaps others.
        foreach (PlainText finding in job.Findings.Where(finding => Progress is null || _printed.Add(finding)))
        {
            await io.Output.WriteLineAsync($"{finding}");
        }
    }
}
