using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;

namespace Ambry.Control.Buckets;

/// <summary>`ambryctl scan`: the upload checks of buckets.</summary>
internal static class ScanCommand
{
    private static readonly Option<string> Bucket =
        new("--bucket") { Description = "The bucket.", HelpName = "NAME", Required = true };

    private static readonly Option<string> Scanner =
        new("--scanner") { Description = "A name from scan.scanners.", HelpName = "NAME", Required = true };

    private static readonly Option<bool> AcceptUnavailable =
        new("--accept-unavailable") { Description = "Accept content unscanned while the scanner gives no verdict." };

    private static readonly Option<bool> AcceptTooLarge =
        new("--accept-too-large") { Description = "Accept content unscanned if it exceeds a size limit." };

    [TopLevelVerb("scan")]
    public static Command Create(ControlStreams io) =>
        new("scan", "Upload checks by clamd or an ICAP service.") { Enable(io), Disable(io), Status(io) };

    private static Command Enable(ControlStreams io)
    {
        var command = new Command("enable", "Check a bucket's new uploads. Replaces its earlier rule.")
        {
            Bucket, Scanner, AcceptUnavailable, AcceptTooLarge, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            var rule = new BucketScanRule(
                parsed.GetValue(Bucket)!,
                parsed.GetValue(Scanner)!,
                parsed.GetValue(AcceptUnavailable),
                parsed.GetValue(AcceptTooLarge));
            using AdminTarget target = AdminTarget.Of(parsed, io);
            await target.PrintAsync(ScanApi.Enable, rule, token);
            io.Result.Set("bucket", rule.Bucket);
            return 0;
        });
        return command;
    }

    private static Command Disable(ControlStreams io)
    {
        var command = new Command("disable", "Stop checking a bucket's uploads.")
        {
            Bucket, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            var request = new BucketScanRequest(parsed.GetValue(Bucket)!);
            using AdminTarget target = AdminTarget.Of(parsed, io);
            await target.PrintAsync(ScanApi.Disable, request, token);
            io.Result.Set("bucket", request.Bucket);
            return 0;
        });
        return command;
    }

    private static Command Status(ControlStreams io)
    {
        var command = new Command("status", "Test a gateway's scanners and list the checked buckets; 1 for a fault.")
        {
            AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var (status, _) = await target.CallAsync(ScanApi.Status, new(), token);
            var lines = status.Scanners.Select(Describe)
                .Concat(status.Buckets.Select(Describe).DefaultIfEmpty("No bucket's uploads are checked."));
            io.Output.WriteLine(string.Join(Environment.NewLine, lines));
            io.Result.Set("scanners", status.Scanners);
            io.Result.Set("buckets", status.Buckets);
            return status.Scanners.Any(line => line.Fault is not null) ? 1 : 0;
        });
        return command;
    }

    private static string Describe(ScannerLine line) => $"scanner {line.Name}: "
        + (line.Fault is { } fault ? $"FAILED: {fault}" : line.Warning is { } text ? $"ok; warning: {text}" : "ok");

    private static string Describe(BucketScanRule rule) =>
        $"bucket {rule.Bucket}: {rule.Scanner}; unavailable: {(rule.AcceptUnavailable ? "accept" : "refuse")}; "
        + $"too large: {(rule.AcceptTooLarge ? "accept" : "refuse")}";
}
