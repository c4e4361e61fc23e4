using System.CommandLine;
using System.Globalization;
using Ambry.Admin.Api;
using Ambry.Control.Buckets;
using Ambry.Control.Cluster;

namespace Ambry.Control;

/// <summary>`ambryctl status`: the verdict with its findings, the details of one node, or the history.</summary>
internal static class StoreStatusCommand
{
    private static readonly Option<bool> Json = new("--json")
    {
        Description = "As one JSON object.",
    };

    private static readonly Option<string> Node = new("--node")
    {
        Description = "Print the replicas and workers of this node instead.",
        HelpName = "NAME",
    };

    private static readonly Option<string> History = new("--history")
    {
        Description = "Print capacity, requests, errors and latency of this last period instead, at most 7d.",
        HelpName = "DURATION",
    };

    [TopLevelVerb("status")]
    public static Command Create(ControlStreams io)
    {
        var command = new Command("status", "Check the whole store and print what to do. Exit 0 when all is well.")
        {
            AdminTarget.Admin, ClusterOptions.Token, Node, History, Json,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        using AdminTarget target = AdminTarget.Of(parsed, io);
        switch (parsed.GetValue(Node), parsed.GetValue(History))
        {
            case (null, null):
                StatusSummary summary = await ShowAsync(StatusApi.Get, new NoRequest(), PrintSummaryAsync);
                return summary.Verdict == StatusSummary.Well ? 0 : ControlLine.Failed;
            case (var name, null):
                await ShowAsync(StatusApi.GetNode, new NodeStatusRequest(name), PrintNodeAsync);
                return 0;
            case (null, var last):
                await ShowAsync(StatusApi.GetHistory, new HistoryRequest(last), PrintHistoryAsync);
                return 0;
            default:
                throw new UsageException("--node and --history exclude each other; each process has its own history");
        }

        async Task<T> ShowAsync<TRequest, T>(
            AdminOperation<TRequest, T> operation, TRequest request, Func<T, TextWriter, Task> print)
            where TRequest : class
            where T : class
        {
            (T value, string json) = await target.CallAsync(operation, request, token);
            if (parsed.GetValue(Json))
            {
                io.Output.WriteLine(json);
            }
            else
            {
                await print(value, io.Output);
            }

            return value;
        }
    }

    private static async Task PrintSummaryAsync(StatusSummary summary, TextWriter output)
    {
        await output.WriteLineAsync(summary.Verdict switch
        {
            StatusSummary.Well => "All is well.\n",
            StatusSummary.Attention => "The store needs attention.\n",
            _ => "The store is failing.\n",
        });
        if (summary.Tolerance is { } tolerance)
        {
            await output.WriteLineAsync($"{tolerance.Text}\n");
        }

        if (summary.Tiers is { } tiers)
        {
            await output.WriteLineAsync($"{tiers.Text}\n");
        }

        if (summary.Progress is { } progress)
        {
            string step = progress.Step.Length > 0 ? $"; {progress.Step}" : "";
            await output.WriteLineAsync($"In progress: {ProgressWatch.Describe(progress)}{step}.\n");
        }

        foreach (string paragraph in FindingText.Describe(summary))
        {
            await output.WriteLineAsync(paragraph);
        }

        var table = new TextTable("NODE", "STATE", "ROLES", "VERSION", "REPLICAS", "STORED", "FREE", "FOLDER");
        foreach (NodeSummary node in summary.Nodes)
        {
            ReplicaTotals? replicas = node.Report?.Replicas is { Count: > 0 } totals ? totals : null;
            table.Add(
                node.Name,
                node.State,
                string.Join(",", node.Report?.Roles ?? ["-"]),
                node.Report?.Version ?? "-",
                replicas is null ? "-" : $"{replicas.Count - replicas.NotServing.Count} of {replicas.Count}",
                replicas is null ? "-" : Formats.Bytes(replicas.UsedBytes),
                node.Report?.Disks is [_, ..] disks ? Formats.Bytes(disks.Sum(disk => disk.FreeBytes)) : "-",
                node.Folder ?? (node.Report?.Disks is [var only] ? only.MountPath : "-"));
        }

        await table.PrintAsync(output);
        (long total, long used, _) = summary.Capacity;
        await output.WriteLineAsync($"\nThe disks have {Formats.Bytes(total - used)} of {Formats.Bytes(total)} free.");
        await (summary.FitBytes is { } fits ? output.WriteLineAsync(DescribeRoom(fits, summary)) : Task.CompletedTask);
        var space = summary.Space is null ? [] : UndoCommand.Describe(summary.Space);
        foreach (string note in space.Concat(summary.Unchecked))
        {
            await output.WriteLineAsync(note);
        }
    }

    /// <summary>Names the space that returns only if it changes the figure.</summary>
    private static string DescribeRoom(long fits, StatusSummary summary)
    {
        long returns = summary.Space is { IsHeldBySnapshots: not true } it ? it.KeptBytes + it.CompactableBytes : 0;
        return $"About {Formats.Bytes(fits)} of large objects still fit" + (returns > fits / 20
            ? $", and {Formats.Bytes(fits + returns)} once deleted objects have given their space back."
            : ".");
    }

    private static async Task PrintNodeAsync(ProcessReport report, TextWriter output)
    {
        var table = new TextTable("PARTITION", "DISK", "STATE", "USED", "LAG", "GAPS", "FAULT");
        foreach (ReplicaSummary replica in report.Details?.Replicas ?? [])
        {
            table.Add(
                Formats.Number(replica.Partition),
                replica.MountPath,
                replica.State,
                Formats.Bytes(replica.UsedBytes),
                Formats.Bytes(replica.LagBytes),
                Formats.Number(replica.Gaps),
                replica.Fault ?? "-");
        }

        await table.PrintAsync(output);
        await output.WriteLineAsync();
        await WorkersCommand.ToTable(new WorkerList(report.Details?.Workers ?? [])).PrintAsync(output);
    }

    private static Task PrintHistoryAsync(HistoryReport history, TextWriter output)
    {
        var table = new TextTable("TIME", "REQUESTS", "4XX", "5XX", "MEDIAN", "P99", "WRITTEN", "READ", "STORED");
        foreach (HistoryPoint point in history.Points)
        {
            table.Add(
                Formats.Time(point.At),
                Formats.Number(point.Requests),
                Formats.Number(point.ClientErrors),
                Formats.Number(point.ServerErrors),
                ToMilliseconds(point.MedianSeconds),
                ToMilliseconds(point.P99Seconds),
                Formats.Bytes(point.WrittenBytes),
                Formats.Bytes(point.ReadBytes),
                point.Capacity is null ? "-" : Formats.Bytes(point.Capacity.StoredBytes));
        }

        return table.PrintAsync(output);
    }

    private static string ToMilliseconds(double? seconds) =>
        (seconds * 1000)?.ToString("0.0 'ms'", CultureInfo.InvariantCulture) ?? "-";
}
