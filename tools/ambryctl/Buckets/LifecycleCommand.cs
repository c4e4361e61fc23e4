using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Control.MetadataStore;
using Ambry.Protocol;

namespace Ambry.Control.Buckets;

/// <summary>`ambryctl lifecycle`: shows the effect of a bucket's rules. The rules are set through S3.</summary>
internal static class LifecycleCommand
{
    private static readonly Option<string> Bucket = new("--bucket")
    {
        Description = "The bucket.",
        HelpName = "NAME",
        Required = true,
    };

    private static readonly Option<uint> Days = new("--days")
    {
        Description = "Look this many days ahead.",
        HelpName = "N",
    };

    private static readonly Option<bool> Disabled = new("--disabled")
    {
        Description = "Treat disabled rules as enabled, to try them before they delete.",
    };

    [TopLevelVerb("lifecycle")]
    public static Command Create(ControlStreams io) => new("lifecycle", "The effect of a bucket's lifecycle rules.")
    {
        JobVerbs.Verb(
            io,
            "dry-run",
            "Count, rule by rule, the items that are due. Removes nothing.",
            LifecycleApi.DryRun,
            (parsed, _) => new(parsed.GetValue(Bucket)!, parsed.GetValue(Days), parsed.GetValue(Disabled)),
            Bucket,
            Days,
            Disabled),
        CreateReport(io),
    };

    private static Command CreateReport(ControlStreams io)
    {
        var command = new Command("report", "Show the latest pass, and the items that each rule has removed.")
        {
            Bucket, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var request = new LifecycleReportRequest(parsed.GetValue(Bucket)!);
            (LifecycleReport report, _) = await target.CallAsync(LifecycleApi.GetReport, request, token);
            io.Result.Set("report", report);
            io.Output.WriteLine(report.StartedAt is null
                ? "no pass has run"
                : $"the latest pass started at {Formats.Time(report.StartedAt)}, has read {report.Scanned} items and "
                    + (report.FinishedAt is null ? "is unfinished" : $"finished at {Formats.Time(report.FinishedAt)}"));
            foreach (var row in report.Removed)
            {
                io.Output.WriteLine($"{Formats.Time(row.Pass)}  rule '{(PlainText)row.Rule}'  "
                    + $"{row.Kind}: {row.Count}, {Formats.Bytes(row.Bytes)}");
            }

            return 0;
        });
        return command;
    }
}
