using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.Buckets;

/// <summary>`ambryctl inventory`: the reports of a bucket's inventories. The inventories are set through S3.</summary>
internal static class InventoryCommand
{
    private static readonly Option<string> Bucket = new("--bucket")
    {
        Description = "The listed bucket.",
        HelpName = "NAME",
        Required = true,
    };

    private static readonly Option<string> Id = new("--id")
    {
        Description = "The inventory.",
        HelpName = "ID",
        Required = true,
    };

    [TopLevelVerb("inventory")]
    public static Command Create(ControlStreams io) =>
        new("inventory", "The reports of a bucket's inventories.") { CreateStatus(io), CreateRun(io) };

    private static Command CreateStatus(ControlStreams io)
    {
        var command = new Command("status", "Show the latest report and failure of each inventory.")
        {
            Bucket, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var request = new InventoryStatusRequest(parsed.GetValue(Bucket)!);
            (InventoryStatus status, _) = await target.CallAsync(InventoryApi.GetStatus, request, token);
            io.Result.Set("status", status);
            var lines = status.Inventories.SelectMany(Describe).DefaultIfEmpty("the bucket has no inventory");
            foreach (string line in lines.Append(status.Obstacle).OfType<string>())
            {
                io.Output.WriteLine(line);
            }

            return 0;
        });
        return command;
    }

    private static Command CreateRun(ControlStreams io)
    {
        var command = new Command("run", "Request a report now, also of a disabled inventory.")
        {
            Bucket, Id, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var request = new InventoryRunRequest(parsed.GetValue(Bucket)!, parsed.GetValue(Id)!);
            (InventoryStatus status, _) = await target.CallAsync(InventoryApi.Run, request, token);
            io.Result.Set("status", status);
            io.Output.WriteLine("a report is requested; `ambryctl inventory status` shows its outcome");
            return 0;
        });
        return command;
    }

    private static IEnumerable<string> Describe(InventoryLine line)
    {
        yield return $"{line.Id}: {line.Frequency}, {line.Format}, to {line.Destination}"
            + (line.IsEnabled ? "" : ", disabled") + (line.IsRequested ? ", a report is requested" : "");
        yield return line.Manifest is null
            ? "  no report yet"
            : $"  report of {Formats.Time(line.ReportedAt)}: {line.Rows} rows, {(PlainText)line.Manifest}";
        if (line.Failure is not null)
        {
            yield return $"  failed at {Formats.Time(line.FailedAt)}: {(PlainText)line.Failure}";
        }
    }
}
