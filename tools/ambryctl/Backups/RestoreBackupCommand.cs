using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Access;
using Ambry.Control.Cluster;
using Ambry.Control.MetadataStore;
using static Ambry.Control.Backups.BackupOptions;

namespace Ambry.Control.Backups;

/// <summary>`ambryctl backup restore`.</summary>
internal static class RestoreBackupCommand
{
    private static readonly Argument<string> From = new("BACKUP")
    {
        Description = "The name of a backup; or with --key, https://HOST/BUCKET[/PREFIX] or a folder on the server.",
    };

    private static readonly Argument<string?> Scope = new("BUCKET/PREFIX")
    {
        Description = "The bucket or prefix to restore.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<bool> All =
        Switch("--all", "Restore all buckets, users and settings into a new store.");

    private static readonly Option<string> At =
        Text("--at", "TIME", "Take the last backup up to this time, such as 2027-01-31T12:00Z. By default the newest.");

    private static readonly Option<string> To =
        Text("--to", "BUCKET", "Restore into this new bucket, which only the root's own keys can read.");

    private static readonly Option<bool> Fallback =
        Switch("--fallback", "With --all: serve from the backup what is not restored yet.");

    private static readonly Option<bool> WithKeys =
        Switch("--with-keys", "Add the master keys that the versions need, also those that were deleted here.");

    private static readonly Option<bool> DryRun = Switch("--dry-run", "Print the plan, and change nothing.");

    private static readonly Option<bool> Detach = Switch("--detach", "Do not wait for the end; see 'ambryctl jobs'.");

    private static readonly Option<bool> Json = Switch("--json", "Print the result as one JSON object.");

    public static Command Create(ControlStreams io)
    {
        var command = new Command("restore", "Restore from a backup, and overwrite nothing. Exit 1 if any fails.")
        {
            From, Scope, All, At, To, Fallback, WithKeys, DryRun, Key, AccessKey, SecretKey, TargetCa, Detach, Json,
            AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            if (parsed.GetValue(All) == parsed.GetValue(Scope) is not null)
            {
                throw new UsageException("give either BUCKET[/PREFIX] or --all.");
            }

            RestoreBackupRequest request = ToRequest(parsed);
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var watch = new JobWatch(target, io, parsed.GetValue(Json)) { Progress = ProgressOf };
            return await watch.RunAsync(BackupRestoreApi.Start, request, parsed.GetValue(Detach), token);
        });
        return command;
    }

    private static Option<bool> Switch(string name, string description) => new(name) { Description = description };

    private static RestoreBackupRequest ToRequest(ParseResult parsed) => new(parsed.GetValue(From)!)
    {
        Path = parsed.GetValue(Scope),
        All = parsed.GetValue(All),
        Key = ReadKey(parsed),
        AccessKey = parsed.GetValue(AccessKey),
        SecretKey = GivenSecret.Read(parsed.GetValue(SecretKey), Console.In),
        Authority = ReadAuthority(parsed),
        At = parsed.GetValue(At),
        To = parsed.GetValue(To),
        Fallback = parsed.GetValue(Fallback),
        WithKeys = parsed.GetValue(WithKeys),
        DryRun = parsed.GetValue(DryRun),
    };

    private static string ProgressOf(JobReport job)
    {
        long Count(string name) => job.Counters.GetValueOrDefault(name);
        return $"{Count("versions done")} of {Count("versions")} versions, {Formats.Bytes(Count("bytes done"))}"
            + (Count("bytes") > 0 ? $" of {Formats.Bytes(Count("bytes"))}" : "")
            + (Count("problems") > 0 ? $", {Count("problems")} problems" : "")
            + (Count("fallback") > 0 ? "; clients can connect" : "");
    }
}
