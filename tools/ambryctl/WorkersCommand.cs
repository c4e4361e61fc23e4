using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control;

/// <summary>`ambryctl workers`: the last run, backlog and last error of each background worker.</summary>
internal static class WorkersCommand
{
    private static readonly Option<bool> Json = new("--json")
    {
        Description = "As one JSON object.",
    };

    [TopLevelVerb("workers")]
    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "workers", "List the background workers of a process. Exit 1 when the last run of one failed.")
        {
            AdminTarget.Admin, ClusterOptions.Token, Json,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            (WorkerList list, string json) = await target.CallAsync(JobApi.ListWorkers, new NoRequest(), token);
            if (parsed.GetValue(Json))
            {
                io.Output.WriteLine(json);
            }
            else
            {
                await ToTable(list).PrintAsync(io.Output);
            }

            return list.Workers.Any(worker => worker.IsFailing) ? ControlLine.Failed : 0;
        });
        return command;
    }

    public static TextTable ToTable(WorkerList list)
    {
        var table = new TextTable("WORKER", "STATE", "LAST RUN", "BACKLOG", "FAILURES", "LAST ERROR");
        foreach (WorkerReport worker in list.Workers)
        {
            table.Add(
                worker.Name,
                worker.IsFailing ? "failing" : worker.RunningSince is null ? "idle" : "running",
                worker.LastRunAt is null ? "-" : Formats.Time(worker.LastRunAt),
                worker.Backlog is { } backlog ? Formats.Number(backlog) : "-",
                Formats.Number(worker.Failures),
                worker.LastError is null ? "-" : $"{Formats.Time(worker.LastErrorAt)} {worker.LastError}");
        }

        return table;
    }
}
