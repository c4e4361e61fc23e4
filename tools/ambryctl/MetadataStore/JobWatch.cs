using System.Text;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.MetadataStore;

/// <summary>Starts a job in a process, shows its progress and prints its result.</summary>
internal sealed class JobWatch(AdminTarget target, ControlStreams io, bool asJson)
{
    /// <summary>The limit on consecutive failed polls; a restart ends the job.</summary>
    private const int FailuresMax = 10;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(500);

    /// <summary>Starts a job and, unless detached, waits for it to end.</summary>
    public async Task<int> RunAsync(string path, bool isDetached, CancellationToken token)
    {
        if (await target.TrySendAsync(HttpMethod.Post, path, token) is not { } body
            || await ReadAsync(body) is not { } job)
        {
            return ControlLine.Failed;
        }

        if (isDetached)
        {
            await io.Output.WriteLineAsync(
                asJson ? Encoding.UTF8.GetString(body).Trim() : $"job {job.Id} runs; see 'ambryctl mapping job'");
            return 0;
        }

        return await FollowAsync(job, body, token);
    }

    /// <summary>Waits for the end of a job and prints it.</summary>
    public async Task<int> FollowAsync(JobReport job, byte[] body, CancellationToken token)
    {
        int failures = 0;
        while (job.IsRunning)
        {
            await Task.Delay(PollPause, io.Time, token);
            AdminAnswer answer = await target.Client.GetAsync(target.Address, "/jobs", token);
            JobReport? next = answer.IsSuccess ? JobReport.TryParse(answer.Body) : null;
            if (next is null && ++failures < FailuresMax)
            {
                continue;
            }

            if (next is null || next.Id != job.Id)
            {
                io.Show("");
                await target.FailAsync(next is null
                    ? answer.Problem
                    : $"job {job.Id} is not there any more: the process was started anew");
                return ControlLine.Failed;
            }

            (job, body, failures) = (next, answer.Body, 0);
            io.Show($"{job.Kind}: {Counters(job)}");
        }

        io.Show("");
        await PrintAsync(job, body);
        return job.IsClean ? 0 : ControlLine.Failed;
    }

    /// <summary>Prints a job's current state.</summary>
    public async Task PrintAsync(JobReport job, byte[] body)
    {
        if (asJson)
        {
            await io.Output.WriteAsync(Encoding.UTF8.GetString(body));
            return;
        }

        foreach (PlainText finding in job.Findings)
        {
            await io.Output.WriteLineAsync($"{finding}");
        }

        if (job.FindingCount > job.Findings.Count)
        {
            await io.Output.WriteLineAsync($"and {job.FindingCount - job.Findings.Count} more");
        }

        string counters = Counters(job);
        PlainText line = string.IsNullOrEmpty(job.Line) ? "" : $": {job.Line}";
        string state = job.IsClean || job.IsRunning ? "" : $" {job.State}";
        TextWriter output = job.State is "failed" or "cancelled" ? io.Error : io.Output;
        string prefix = job.State is "failed" or "cancelled" ? "ambryctl: " : "";
        await output.WriteLineAsync(
            $"{prefix}{job.Kind}{state}{line}{(counters.Length > 0 ? $" ({counters})" : "")}");
    }

    /// <summary>Parses a job from a response; prints an error and returns null when it is invalid.</summary>
    public async Task<JobReport?> ReadAsync(byte[] body)
    {
        if (JobReport.TryParse(body) is { } job)
        {
            return job;
        }

        await target.FailAsync("its answer is no job");
        return null;
    }

    private static string Counters(JobReport job) => string.Join(
        ", ",
        job.Counters.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => $"{pair.Key} {pair.Value}"));
}
