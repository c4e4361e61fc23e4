using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Access;
using Ambry.Control.Cluster;
using Ambry.Control.MetadataStore;
using Ambry.Protocol;

namespace Ambry.Control.Buckets;

/// <summary>`ambryctl import`: moves buckets and users in from another store or a folder.</summary>
internal static class ImportCommand
{
    private static readonly Option<string> From = new("--from")
    {
        Description = "The source's address, the absolute path of folders on the server, or 'drives' for its own.",
        HelpName = "URL|DIR",
        Required = true,
    };

    private static readonly Option<string> AccessKey = Text("--access-key", "KEY", "The access key at the source.");

    private static readonly Option<string> SecretKey =
        GivenSecret.CreateOption("--secret-key", "SECRET", $"Its secret key; {GivenSecret.Forms}.");

    private static readonly Option<string> SessionToken =
        GivenSecret.CreateOption("--session-token", "TOKEN", $"The token of temporary keys; {GivenSecret.Forms}.");

    private static readonly Option<FileInfo> SourceCa = new Option<FileInfo>("--source-ca")
    {
        Description = "PEM certificates that the source's certificate must lead to.",
        HelpName = "FILE",
    }.AcceptExistingOnly();

    private static readonly Option<string> Name = Text("--name", "NAME", "By default the source's host and port.");

    private static readonly Option<string[]> Buckets = new("--bucket")
    {
        Description = "Only this bucket; may be repeated.",
        HelpName = "NAME",
    };

    private static readonly Option<string> Into =
        Text("--into", "BUCKET", "Make a whole folder this bucket, instead of each subfolder one.");

    private static readonly Option<bool?> Users = new("--users")
    {
        Description = "Whether MinIO's users are imported. By default they are, unless --bucket is given.",
    };

    private static readonly Option<bool> Fallback =
        Switch("--fallback", "Serve from the source what has not arrived. Stop all writes to the source first.");

    private static readonly Option<bool> DryRun = Switch("--dry-run", "Print the plan, and change nothing.");

    private static readonly Option<bool> Remove =
        Switch("--remove", "Remove imported versions that the source no longer has.");

    private static readonly Option<bool> VerifyContent =
        Switch("--verify-content", "Let the comparison read every version on both sides.");

    private static readonly Option<string[]> Waive = new("--waive")
    {
        Description = "Accept the differences of a kind that a problem names; may be repeated.",
        HelpName = "KIND",
    };

    private static readonly Option<bool> Restore =
        Switch("--restore", "Bring back what an import made, although it was changed or deleted here.");

    private static readonly Option<bool> ApplySettings = Switch(
        "--apply-settings", "Let the source's policy, lifecycle rules and lock apply to objects that were here.");

    private static readonly Option<string> Addressing =
        Text("--addressing", "auto|path|virtual", "Whether requests name the bucket in the path or in the host.");

    private static readonly Option<string> Bandwidth =
        Text("--bandwidth", "SIZE", "Read at most this much each second, such as 50MiB.");

    private static readonly Option<int?> Parallel = new("--parallel")
    {
        Description = $"The keys that are copied at once; {ImportApi.ParallelDefault} by default.",
        HelpName = "N",
    };

    private static readonly Option<bool> Wait =
        Switch("--wait", "Follow the job to its end. Exit 1 unless everything has arrived.");

    private static readonly Option<bool> Json = Switch("--json", "Print the result as one JSON object.");

    private static readonly Option<bool> Force = Switch("--force", "Do not compare, and give up whatever is missing.");

    private static readonly Option<bool> Yes = Switch("--yes", "Needed, as it cannot be undone.");

    private static readonly Argument<string> Import = new("NAME") { Description = "The import." };

    [TopLevelVerb("import")]
    public static Command Create(ControlStreams io) => new("import", "Move in from MinIO, any S3 or a folder.")
    {
        CreateStart(io),
        CreateStatus(io),
        JobVerbs.Verb(
            io,
            "finish",
            "End an import and its fall-back. Exit 1 while something is missing; its bucket stays in the import.",
            ImportApi.Finish,
            (parsed, _) => new(parsed.GetValue(Import)!, parsed.GetValue(Force)),
            Import,
            Force),
        JobVerbs.Verb(
            io,
            "free",
            "Remove MinIO's files from the server's drives, each after its copy is compared. Exit 1 if any stay.",
            ImportApi.Free,
            NeedsYes("MinIO loses its objects, so there is no way back to it"),
            Yes),
        JobVerbs.Verb(
            io,
            "confirm",
            "Accept what stayed behind at MinIO, and let its replication rules send deletions. Exit 1 if any fail.",
            ImportApi.Confirm,
            NeedsYes("the replicas get all deletions since the move"),
            Yes),
    };

    private static Func<ParseResult, Faults, NoRequest> NeedsYes(string consequence) => (parsed, faults) =>
    {
        if (!parsed.GetValue(Yes))
        {
            faults.Add($"{consequence}; confirm with --yes.");
        }

        return new NoRequest();
    };

    private static Option<string> Text(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName };

    private static Option<bool> Switch(string name, string description) => new(name) { Description = description };

    private static Command CreateStart(ControlStreams io)
    {
        var command = new Command("start", "Plan, copy and compare. A repeated run copies only the difference.")
        {
            From, AccessKey, SecretKey, SessionToken, SourceCa, Name, Buckets, Into, Users, Fallback, DryRun, Remove,
            VerifyContent, Waive, Restore, ApplySettings, Addressing, Bandwidth, Parallel, Wait, Json,
            AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            StartImportRequest request = await ToRequestAsync(parsed, token);
            using AdminTarget target = AdminTarget.Of(parsed, io);
            (JobReport job, string json) = await target.CallAsync(ImportApi.Start, request, token);
            if (parsed.GetValue(Wait) || request.DryRun)
            {
                var watch = new JobWatch(target, io, parsed.GetValue(Json)) { Progress = ProgressOf };
                return await watch.FollowAsync(job, json, token);
            }

            io.Output.WriteLine(
                parsed.GetValue(Json) ? json : $"job {job.Id} runs; see 'ambryctl import status'");
            return 0;
        });
        return command;
    }

    private static async Task<StartImportRequest> ToRequestAsync(ParseResult parsed, CancellationToken token) =>
        new(parsed.GetValue(From)!)
        {
            Name = parsed.GetValue(Name),
            AccessKey = parsed.GetValue(AccessKey),
            SecretKey = GivenSecret.Read(parsed.GetValue(SecretKey), Console.In),
            SessionToken = GivenSecret.Read(parsed.GetValue(SessionToken), Console.In),
            Authority =
                parsed.GetValue(SourceCa) is { } file ? await File.ReadAllTextAsync(file.FullName, token) : null,
            Buckets = parsed.GetValue(Buckets),
            Into = parsed.GetValue(Into),
            Users = parsed.GetValue(Users),
            Fallback = parsed.GetValue(Fallback),
            DryRun = parsed.GetValue(DryRun),
            Remove = parsed.GetValue(Remove),
            VerifyContent = parsed.GetValue(VerifyContent),
            Waive = parsed.GetValue(Waive) is [_, ..] kinds ? [.. kinds.SelectMany(some => some.Split(','))] : null,
            Restore = parsed.GetValue(Restore),
            ApplySettings = parsed.GetValue(ApplySettings),
            Addressing = parsed.GetValue(Addressing),
            Bandwidth = parsed.GetValue(Bandwidth),
            Parallel = parsed.GetValue(Parallel),
        };

    private static Command CreateStatus(ControlStreams io)
    {
        var command = new Command(
            "status", "List the incomplete imports. Without --json, exit 1 if one has stopped with problems.")
        {
            Json, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            (ImportList list, string json) = await target.CallAsync(ImportApi.List, new NoRequest(), token);
            io.Output.WriteLine(parsed.GetValue(Json) ? json
                : list.Imports.Count == 0 ? "no import is incomplete; 'ambryctl jobs' lists the finished ones"
                : string.Join('\n', list.Imports.Select(import => $"{(PlainText)Describe(import)}")));
            foreach (PlainText line in parsed.GetValue(Json) ? [] : list.Unconfirmed ?? [])
            {
                io.Output.WriteLine($"unconfirmed: {line}");
            }

            // A program that reads the JSON sees the problems there.
            return !parsed.GetValue(Json) && list.Imports.Any(one => one.Problems > 0 && one.Job?.IsRunning != true)
                ? 1
                : 0;
        });
        return command;
    }

    private static string Describe(ImportLine import) =>
        $"{import.Name}: {import.Buckets.Count} buckets from {import.From}"
        + (import.FallbackSince is null ? "" : $", with a fall-back since {Formats.Time(import.FallbackSince)}")
        + (import.Problems > 0 ? $"; {import.Problems} problems" : "")
        + (import.Waived > 0 ? $"; {import.Waived} waived" : "")
        + import.Job switch
        {
            null => "; this process has no job of it",
            { IsRunning: true } job => $"; job {job.Id}: {ProgressOf(job)}",
            var job => $"; job {job.Id}: {job.Line}",
        }
        + (import.Hindrance is null ? "" : $". {import.Hindrance}");

    private static string ProgressOf(JobReport job)
    {
        long Count(string name) => job.Counters.GetValueOrDefault(name);
        string stage = job.Kind == "import free"
            ? $"freed {Count("versions freed")} versions with {Formats.Bytes(Count("bytes freed"))}"
            : job.Counters.ContainsKey("versions compared")
            ? $"compared {Count("versions compared")} versions"
            : job.Counters.ContainsKey("versions done")
                ? $"{Count("versions done")} of {Count("versions")} versions, "
                    + $"{Formats.Bytes(Count("bytes done"))} of {Formats.Bytes(Count("bytes"))}"
                    + (Count("seconds left") > 0 ? $", {TimeSpan.FromSeconds(Count("seconds left")):c} left" : "")
                : $"found {Count("versions")} versions";
        return stage + (Count("problems") > 0 ? $", {Count("problems")} problems" : "")
            + (Count("fallback") > 0 ? "; clients can switch" : "");
    }
}
