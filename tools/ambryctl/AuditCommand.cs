using System.CommandLine;
using System.Globalization;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;

namespace Ambry.Control;

/// <summary>`ambryctl audit`: the blobs that a replica lacks, or the copies of one object.</summary>
internal static class AuditCommand
{
    private static readonly Option<string> Bucket = Text("--bucket", "NAME", "The bucket of --key.");
    private static readonly Option<string> Key = Text("--key", "KEY", "Print the copies of this object instead.");
    private static readonly Option<string> Version = Text("--version-id", "ID", "A version of --key.");
    private static readonly Option<string> Blob = Text("--blob", "ID", "Print the copies of this blob instead.");
    private static readonly Option<bool> Json = new("--json") { Description = "As one JSON object." };

    private static readonly Option<string> OlderThan =
        Text("--older-than", "DURATION", "Leave out younger blobs, whose writes may still run. The default is 5s.");

    private static readonly Option<int> Max = new("--max")
    {
        Description = $"The most copies to list, up to {AuditApi.CopiesMax}.",
        HelpName = "COUNT",
        DefaultValueFactory = _ => AuditApi.CopiesDefault,
    };

    [TopLevelVerb("audit")]
    public static Command Create(ControlStreams io)
    {
        var command = new Command("audit", "Find the copies that a disk lacks. Exit 0 when all copies exist.")
        {
            AdminTarget.Admin, ClusterOptions.Token, OlderThan, Bucket, Key, Version, Blob, Max, Json,
        };
        command.SetAction(async (parsed, token) =>
            await RunAsync(parsed, io, token) == AuditReport.Complete ? 0 : ControlLine.Failed);
        return command;
    }

    private static Option<string> Text(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value };

    /// <summary>Returns the verdict.</summary>
    private static async Task<string> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        using AdminTarget target = AdminTarget.Of(parsed, io);
        int max = parsed.GetValue(Max);
        return (Given(Bucket), Given(Key), Given(Version), Given(Blob), Given(OlderThan)) switch
        {
            (null, null, null, null, var age) =>
                (await ShowAsync(AuditApi.Get, new(age, max), PrintAuditAsync)).Verdict,
            (string bucket, string key, var version, null, null) =>
                (await ShowAsync(AuditApi.GetObject, new(bucket, key, version, max), PrintCopiesAsync)).Verdict,
            (null, null, null, string blob, null) =>
                (await ShowAsync(AuditApi.GetBlob, new(blob, max), PrintCopiesAsync)).Verdict,
            _ => throw new UsageException("give either --bucket with --key, or --blob, or --older-than"),
        };

        string? Given(Option<string> option) => parsed.GetValue(option);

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

    private static async Task PrintAuditAsync(AuditReport report, TextWriter output)
    {
        string age = report.OlderThanSeconds > 0
            ? string.Create(CultureInfo.InvariantCulture, $" older than {report.OlderThanSeconds} s")
            : "";
        await PrintVerdictAsync(report.Verdict, $"Every blob{age} is on all its replicas.", report.Unchecked, output);
        await PrintLinesAsync(report.Copies, "SINCE", copy => Formats.Time(copy.Since), output);
        if (report.HasMore)
        {
            await output.WriteLineAsync("\nThe backlog has more blobs than this list covers. The oldest come first.");
        }
    }

    private static async Task PrintCopiesAsync(CopiesReport report, TextWriter output)
    {
        string complete = $"All copies of {Formats.Count(report.Blobs, "blob")} are present.";
        await PrintVerdictAsync(report.Verdict, complete, report.Unchecked, output);
        var table = new TextTable("NODE", "DISK", "PRESENT", "LAST VERIFIED");
        foreach (DiskCopies disk in report.Disks)
        {
            string present = disk.Unknown == disk.Expected ? "unknown" : $"{disk.Present} of {disk.Expected}";
            table.Add(disk.Node, disk.Disk, present, Verified(disk.Present > 0, disk.VerifiedAt, disk.UnverifiedSince));
        }

        await output.WriteLineAsync();
        await table.PrintAsync(output);
        await PrintLinesAsync(
            report.Copies,
            "LAST VERIFIED",
            copy => Verified(copy.State == CopyLine.Present, copy.VerifiedAt, copy.UnverifiedSince),
            output);
        if (report.HasMore)
        {
            await output.WriteLineAsync("\nThere are more copies; see --max. The table of disks counts all.");
        }
    }

    private static async Task PrintVerdictAsync(
        string verdict, string complete, IReadOnlyList<string> notes, TextWriter output)
    {
        await output.WriteLineAsync(verdict switch
        {
            AuditReport.Complete => complete,
            AuditReport.Incomplete => "Some copies are missing or damaged.",
            _ => "The state of some copies is unknown.",
        });
        foreach (string note in notes)
        {
            await output.WriteLineAsync($"Not checked: {note}");
        }
    }

    private static async Task PrintLinesAsync(
        IReadOnlyList<CopyLine> copies, string title, Func<CopyLine, string> time, TextWriter output)
    {
        if (copies.Count == 0)
        {
            return;
        }

        var table = new TextTable("BLOB", "PARTITION", "FRAGMENT", "NODE", "DISK", "STATE", title);
        foreach (CopyLine copy in copies)
        {
            string part = copy.Fragment is { } number ? Formats.Number(number) : "-";
            table.Add(copy.Blob, Formats.Number(copy.Partition), part, copy.Node, copy.Disk, copy.State, time(copy));
        }

        await output.WriteLineAsync();
        await table.PrintAsync(output);
    }

    private static string Verified(bool isPresent, DateTimeOffset? at, DateTimeOffset? unverifiedSince) =>
        !isPresent ? "-"
        : at is not null ? Formats.Time(at)
        : unverifiedSince is not null ? $"not since {Formats.Time(unverifiedSince)}"
        : "never";
}
