using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;

namespace Ambry.Control.MetadataStore;

/// <summary>`ambryctl mapping job` shows, follows or stops one job of a process; `ambryctl jobs` lists all.</summary>
internal static class JobCommand
{
    private static readonly Argument<string?> Id = new("ID")
    {
        Description = "The job, as 'ambryctl jobs' lists it. The default is the newest running one, or else the last.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<bool> Wait = new("--wait")
    {
        Description = "Wait for its end.",
    };

    private static readonly Option<bool> Cancel = new("--cancel")
    {
        Description = "Stop it.",
    };

    private static readonly Option<bool> Json = new("--json")
    {
        Description = "As one JSON object.",
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "job", "Show a job of a process, with its result. Exit 1 when it failed or found something.")
        {
            Id, AdminTarget.Admin, ClusterOptions.Token, Wait, Cancel, Json,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    [TopLevelVerb("jobs")]
    public static Command CreateList(ControlStreams io)
    {
        var command = new Command("jobs", "List the running jobs of a process and its last results, newest first.")
        {
            AdminTarget.Admin, ClusterOptions.Token, Json,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            (JobList list, string json) = await target.CallAsync(JobApi.List, new NoRequest(), token);
            var table = new TextTable("ID", "KIND", "STATE", "STARTED", "RESULT");
            foreach (JobReport job in list.Jobs)
            {
                table.Add(job.Id, job.Kind, job.State, Formats.Time(job.StartedAt), job.Line ?? JobWatch.Counters(job));
            }

            await (parsed.GetValue(Json)
                ? io.Output.WriteLineAsync(json, CancellationToken.None)
                : table.PrintAsync(io.Output));
            return 0;
        });
        return command;
    }

    private static async Task<string?> FindRunningAsync(AdminTarget target, CancellationToken token)
    {
        try
        {
            (JobList list, _) = await target.CallAsync(JobApi.List, new NoRequest(), token);
            return list.Jobs.FirstOrDefault(job => job.IsRunning)?.Id;
        }
        catch (IOException)
        {
            // An earlier release has no such list, and only one job.
            return null;
        }
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        using AdminTarget target = AdminTarget.Of(parsed, io);
        var watch = new JobWatch(target, io, parsed.GetValue(Json));
        string? id = parsed.GetValue(Id);
        (JobReport job, string json) = await target.CallAsync(JobApi.Get, new GetJobRequest(id), token);

        // An earlier release ignores the id, and answers with its last job.
        if (id is not null && id != job.Id)
        {
            throw new IOException($"{target.Address}: there is no such job");
        }

        if (id is null && !job.IsRunning && await FindRunningAsync(target, token) is { } running)
        {
            (job, json) = await target.CallAsync(JobApi.Get, new GetJobRequest(running), token);
        }

        if (parsed.GetValue(Cancel))
        {
            await target.CallAsync(JobApi.Cancel, new CancelJobRequest(job.Id), token);
            io.Output.WriteLine(
                parsed.GetValue(Json) ? Formats.ToJson(new { Ok = true, job.Id, job.Kind }) : $"{job.Kind} stops");
            return 0;
        }

        if (job.IsRunning && parsed.GetValue(Wait))
        {
            return await watch.FollowAsync(job, json, token);
        }

        await watch.PrintAsync(job, json);
        return job.IsClean || job.IsRunning ? 0 : ControlLine.Failed;
    }
}
