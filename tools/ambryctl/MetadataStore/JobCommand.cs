using System.CommandLine;
using Ambry.Control.Cluster;

namespace Ambry.Control.MetadataStore;

/// <summary>`ambryctl mapping job`: the job that runs in a process, or the last one that did.</summary>
internal static class JobCommand
{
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
            "job",
            "Show the job that runs in a process, or the last one with its result. Exit 1 when that failed or found "
            + "something.")
        {
            AdminTarget.Admin, ClusterOptions.Token, Wait, Cancel, Json,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        using AdminTarget target = AdminTarget.Of(parsed, io);
        var watch = new JobWatch(target, io, parsed.GetValue(Json));
        if (await target.TrySendAsync(HttpMethod.Get, "/jobs", token) is not { } body
            || await watch.ReadAsync(body) is not { } job)
        {
            return ControlLine.Failed;
        }

        if (parsed.GetValue(Cancel))
        {
            if (await target.TrySendAsync(HttpMethod.Delete, $"/jobs/{job.Id}", token) is null)
            {
                return ControlLine.Failed;
            }

            await io.Output.WriteLineAsync(
                parsed.GetValue(Json) ? Formats.ToJson(new { Ok = true, job.Id, job.Kind }) : $"{job.Kind} stops");
            return 0;
        }

        if (job.IsRunning && parsed.GetValue(Wait))
        {
            return await watch.FollowAsync(job, body, token);
        }

        await watch.PrintAsync(job, body);
        return job.IsClean || job.IsRunning ? 0 : ControlLine.Failed;
    }
}
