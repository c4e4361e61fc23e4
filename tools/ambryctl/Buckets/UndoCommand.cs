using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Control.MetadataStore;
using Ambry.Protocol;

namespace Ambry.Control.Buckets;

/// <summary>`ambryctl undo`: lists, restores and erases deleted and overwritten objects.</summary>
internal static class UndoCommand
{
    private const string TimeHelp = "a duration before now such as 2h, or a time such as 2027-01-31T12:00:00Z";

    private static readonly Argument<string> Place = new("PATH") { Description = "BUCKET or BUCKET/PREFIX." };
    private static readonly Argument<string> Bucket = new("BUCKET") { Description = "The bucket." };

    private static readonly Argument<string?> Erased = new("PATH")
    {
        Description = Place.Description,
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Argument<string?> Retention = new("DURATION")
    {
        Description = "Such as 1h or 30d, or default for the store's. Without it, the present one is printed.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string> Since = Text("--since", "TIME", $"Only deletions since then: {TimeHelp}.");
    private static readonly Option<string> At = Text("--at", "TIME", $"The objects as they were then: {TimeHelp}.");
    private static readonly Option<string> Id = Text("--id", "ID", "One object of `undo list`; PATH is its whole key.");
    private static readonly Option<string> To = Text("--to", "PATH", "Restore to this bucket, or bucket and prefix.");
    private static readonly Option<bool> DeleteNewer = Flag("--delete-newer", "With --at, delete the newer keys.");
    private static readonly Option<bool> Acls = Flag("--acls", "Also give the objects their ACLs back.");
    private static readonly Option<bool> DryRun = Flag("--dry-run", "Only show what would change.");
    private static readonly Option<bool> All = Flag("--all", "Erase in all buckets, and compact to return the space.");
    private static readonly Option<bool> Overwrite = Flag("--overwrite", "Also overwrite the content on every disk.");
    private static readonly Option<bool> Yes = Flag("--yes", "Confirm that the objects can never be restored.");

    [TopLevelVerb("undo")]
    public static Command Create(ControlStreams io) => new("undo", "Restore deleted and overwritten objects.")
    {
        Verb(new("list", "List the deleted and overwritten objects that are kept.") { Place, Since }, io, ListAsync),
        JobVerbs.Verb(
            io, "restore", "Bring deleted objects back. With --at or --id, also overwritten ones.", UndoApi.Restore,
            ToRestore, Place, Since, At, Id, To, DeleteNewer, Acls, DryRun),
        Verb(new("buckets", "List the deleted buckets."), io, ListBucketsAsync),
        JobVerbs.Verb(
            io, "restore-bucket", "Bring a deleted bucket back with its objects.", UndoApi.RestoreBucket,
            ToBucketRestore, Bucket, Since, At, Acls, DryRun),
        Verb(new("retain", "Print or set how long a bucket keeps them.") { Bucket, Retention }, io, RetainAsync),
        JobVerbs.Verb(
            io, "erase", "Give up deleted objects for good. Live objects stay.", UndoApi.Erase,
            ToErase, Erased, Id, All, Overwrite, DryRun, Yes),
        Verb(new("status", "Print how much is kept, and how far back undo reaches."), io, ShowAsync),
        Verb(new("enable", "Turn undo on, once every process is upgraded. It bars a downgrade."), io, EnableAsync),
    };

    public static IEnumerable<string> Describe(SpaceReport space)
    {
        yield return $"Without redundancy, about {Formats.Bytes(space.LiveBytes)} are live or overhead, "
            + $"{Formats.Bytes(space.KeptBytes)} are kept for undo, and {Formats.Bytes(space.CompactableBytes)} wait "
            + "for compaction. A disk that was refilled or away skews these until its next compaction.";
        yield return space switch
        {
            { ReachesBackTo: { } time } =>
                $"Undo reaches back to {Formats.Time(space.Shortened?.OthersReachBackTo ?? time)}, and keeps "
                + $"{Formats.Count(space.KeptObjects, "object")} for up to {ToText(space.RetentionSeconds)}.",
            { Undo: "paused" } => "Undo is paused until every metadata replica answers and has room.",
            { RetentionSeconds: 0 } => "Undo is off, because deletedRetention is 0s.",
            _ => "Undo is off; `ambryctl undo enable` turns it on.",
        };
        if (space.Shortened is var (buckets, count, _))
        {
            yield return $"But {Formats.Count(count, "bucket")} lost objects before the end of the retention: "
                + string.Join(", ", buckets.Select(one => $"{one.Bucket} until {Formats.Time(one.ReachesBackTo)}"))
                + (count > buckets.Count ? ", and more." : ".");
        }

        if (space.AffordableSeconds is { } seconds)
        {
            yield return $"The store is filling up, so the buckets that keep most may keep only {ToText(seconds)}.";
        }

        if (space.KeptBytes > 0)
        {
            yield return "The kept bytes are object sizes: a deleted copy counts as kept, not as live, although it "
                + "shares its content.";
            yield return space.IsHeldBySnapshots == true
                ? "Snapshots of the file system hold that content too, so erasing it would return no space."
                : "`ambryctl undo erase --all` gives the space back, except for such content.";
        }

        static string ToText(long seconds) => seconds switch
        {
            > 0 when seconds % 86_400 == 0 => Formats.Count(seconds / 86_400, "day"),
            > 0 when seconds % 3600 == 0 => Formats.Count(seconds / 3600, "hour"),
            > 0 when seconds % 60 == 0 => Formats.Count(seconds / 60, "minute"),
            _ => Formats.Count(seconds, "second"),
        };
    }

    private static Option<string> Text(string name, string value, string about) =>
        new(name) { Description = about, HelpName = value };

    private static Option<bool> Flag(string name, string about) => new(name) { Description = about };

    private static Command Verb(
        Command command, ControlStreams io, Func<ParseResult, ControlStreams, AdminTarget, CancellationToken, Task> run)
    {
        command.Options.Add(AdminTarget.Admin);
        command.Options.Add(ClusterOptions.Token);
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            await run(parsed, io, target, token);
            return 0;
        });
        return command;
    }

    private static string Bare(string path) => path.StartsWith("s3://", StringComparison.Ordinal) ? path[5..] : path;

    private static (string Bucket, string? Prefix) Split(string path) => Bare(path).Split('/', 2) switch
    {
        ["", ..] => throw new UsageException("a path begins with its bucket, as in photos/2027/"),
        var parts => (parts[0], parts.ElementAtOrDefault(1)),
    };

    private static string BucketOf(ParseResult parsed) => Split(parsed.GetValue(Bucket)!) is (var name, null or "")
        ? name
        : throw new UsageException("name a bucket without a prefix");

    private static RestoreDeletedRequest ToRestore(ParseResult parsed, Faults _)
    {
        var (bucket, prefix) = Split(parsed.GetValue(Place)!);
        return new(bucket, prefix, parsed.GetValue(Id), parsed.GetValue(Since), parsed.GetValue(At))
        {
            To = parsed.GetValue(To) is { } to ? Bare(to) : null,
            DeleteNewer = parsed.GetValue(DeleteNewer),
            Acls = parsed.GetValue(Acls) ? true : null,
            DryRun = parsed.GetValue(DryRun),
        };
    }

    private static RestoreBucketRequest ToBucketRestore(ParseResult parsed, Faults _) =>
        new(BucketOf(parsed), parsed.GetValue(Since), parsed.GetValue(At), parsed.GetValue(DryRun))
        {
            Acls = parsed.GetValue(Acls) ? true : null,
        };

    private static EraseRequest ToErase(ParseResult parsed, Faults faults)
    {
        if (!parsed.GetValue(Yes) && !parsed.GetValue(DryRun))
        {
            faults.Add("erased objects can never be restored; try --dry-run, and confirm with --yes.");
        }

        (string? bucket, string? prefix) = parsed.GetValue(Erased) is { } path ? Split(path) : default;
        return new(bucket, prefix, parsed.GetValue(Id), parsed.GetValue(All), parsed.GetValue(Overwrite))
        {
            DryRun = parsed.GetValue(DryRun),
        };
    }

    private static async Task ListAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token)
    {
        var (bucket, prefix) = Split(parsed.GetValue(Place)!);
        var (request, count) = (new ListDeletedRequest(bucket, prefix, parsed.GetValue(Since)), 0L);
        DeletedList page;
        do
        {
            page = (await target.CallAsync(UndoApi.List, request, token)).Value;
            io.Result.Append("objects", io.Result.IsRequested ? page.Objects : []);
            var table = new TextTable("WHEN", "WHAT", "BY", "SIZE", "ID", "KEY");
            foreach (var (key, id, size, at, by, isOverwritten, current) in page.Objects)
            {
                string what = (isOverwritten ? "overwritten" : "deleted") + (current == "same" ? ", restored" : "");
                table.Add(Formats.Time(at), what, $"{(PlainText)by}", Formats.Bytes(size), id, $"{(PlainText)key}");
            }

            if (page.Objects.Count > 0)
            {
                await table.PrintAsync(io.Output);
            }

            (request, count) = (request with { Marker = page.NextMarker }, count + page.Objects.Count);
        }
        while (page.NextMarker is not null);

        io.Result.Set("horizon", page.Horizon);
        io.Output.WriteLine(
            $"{Formats.Count(count, "object")}; the list is complete since {Formats.Time(page.Horizon)}"
            + (page.IsVersioned ? "\nFor objects behind delete markers, see `undo restore --dry-run`." : ""));
        io.Result.Set("earlierBuckets", page.EarlierBuckets ?? []);
        foreach (string earlier in page.EarlierBuckets ?? [])
        {
            io.Output.WriteLine($"An earlier bucket of this name was deleted; see `undo list {earlier}`.");
        }
    }

    private static async Task ListBucketsAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token)
    {
        var buckets = (await target.CallAsync(UndoApi.ListBuckets, new(), token)).Value.Buckets;
        io.Result.Set("buckets", buckets);
        var table = new TextTable("BUCKET", "ACCOUNT", "DELETED", "BY", "OBJECTS", "KEPT");
        foreach (var (name, id, account, at, by, objects, bytes) in buckets)
        {
            table.Add($"{name}@{id}", account, Formats.Time(at), by, Formats.Number(objects), Formats.Bytes(bytes));
        }

        await table.PrintAsync(io.Output);
    }

    private static async Task ShowAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token)
    {
        SpaceReport space = (await target.CallAsync(UndoApi.GetSpace, new(), token)).Value;
        io.Result.Set("space", space);
        io.Output.WriteLine(string.Join('\n', Describe(space)));
    }

    private static Task RetainAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token) =>
        target.PrintAsync(UndoApi.Retain, new(BucketOf(parsed), parsed.GetValue(Retention)), token);

    private static Task EnableAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token) =>
        target.PrintAsync(UndoApi.Enable, new(), token);
}
