using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Activity;
using Ambry.Control.Cluster;

namespace Ambry.Control.Buckets;

/// <summary>`ambryctl find`: searches the current objects of a bucket.</summary>
internal static class FindCommand
{
    private const int SortedByDefault = 100;

    private static readonly Argument<string> Place = new("BUCKET/PREFIX")
    {
        Description = "The bucket, and optionally the start of the keys. A folder ends with a slash.",
    };

    private static readonly Option<string> Name =
        Text("--name", "TEXT", "A part of the key in any case, or a whole name with *, such as '*.jpg'.");

    private static readonly Option<string> MinSize = Text("--min-size", "SIZE", "At least this size, such as 1.5GiB.");
    private static readonly Option<string> MaxSize = Text("--max-size", "SIZE", "At most this size.");

    private static readonly Option<string> Since =
        Text("--since", "TIME", "Modified since an age such as 12h or 7d, or a time such as 2026-01-31T08:00 (UTC).");

    private static readonly Option<string> Until = Text("--until", "TIME", "Modified before this age or time.");
    private static readonly Option<string> Type = Text("--type", "TEXT", "A part of the content type, such as image/.");
    private static readonly Option<string[]> Tags = Pairs("--tag", "Has this tag. May be repeated.");
    private static readonly Option<string[]> Metadata = Pairs("--metadata", "Has this metadata. May be repeated.");
    private static readonly Option<bool> Shallow = new("--shallow") { Description = "Leave out the subfolders." };

    private static readonly Option<string> Sort = new Option<string>("--sort")
    {
        Description = $"Any order but by name prints at the end, and {SortedByDefault} objects without --limit.",
    }.AcceptOnlyFromAmong("name", "newest", "oldest", "largest", "smallest");

    private static readonly Option<int?> Limit =
        ActivityOptions.Number("--limit", "The most objects to print. All are counted.", FindApi.LimitMax);

    private static readonly Option<bool> Summary = new("--summary")
    {
        Description = "Print only the number and the size of the matches. Without conditions, a folder's size.",
    };

    [TopLevelVerb("find")]
    public static Command Create(ControlStreams io)
    {
        var command = new Command("find", "Search objects by name, size, time, type, tags and metadata.")
        {
            Place, Name, MinSize, MaxSize, Since, Until, Type, Tags, Metadata, Shallow, Sort, Limit, Summary,
            AdminTarget.Admin, ClusterOptions.Token, ActivityOptions.Json,
        };
        command.SetAction(async (parsed, token) =>
        {
            FindRequest request = ReadRequest(parsed, io.Time.GetUtcNow());
            using AdminTarget target = AdminTarget.Of(parsed, io);
            await using TextWriter? pipe = io.OpenPipe();
            TextWriter output = pipe is null ? io.Output : new PlainWriter(pipe);
            return await new FindRun(request, io, output, parsed.GetValue(ActivityOptions.Json))
                .RunAsync(async next => (await target.CallAsync(FindApi.Find, next, token)).Value);
        });
        return command;
    }

    private static Option<string> Text(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value };

    private static Option<string[]> Pairs(string name, string description) =>
        new(name) { Description = description, HelpName = "NAME[=VALUE]" };

    private static FindRequest ReadRequest(ParseResult parsed, DateTimeOffset now)
    {
        string place = parsed.GetValue(Place)!;
        string[] path = place[(place.StartsWith("s3://", StringComparison.Ordinal) ? 5 : 0)..].Split('/', 2);
        string? sort = parsed.GetValue(Sort) is not "name" and var order ? order : null;
        return path[0].Length == 0 ? throw new UsageException($"'{place}' does not begin with a bucket.") : new(path[0])
        {
            Prefix = path.ElementAtOrDefault(1),
            Shallow = parsed.GetValue(Shallow),
            Name = parsed.GetValue(Name),
            MinSize = parsed.GetValue(MinSize) is { } min ? FindArguments.ParseSize(min) : null,
            MaxSize = parsed.GetValue(MaxSize) is { } max ? FindArguments.ParseSize(max) : null,
            Since = parsed.GetValue(Since) is { } since ? FindArguments.ParseTime(since, now) : null,
            Until = parsed.GetValue(Until) is { } until ? FindArguments.ParseTime(until, now) : null,
            Type = parsed.GetValue(Type),
            Tag = parsed.GetValue(Tags),
            Metadata = parsed.GetValue(Metadata),
            Sort = sort,
            Limit = parsed.GetValue(Summary) ? 0 : parsed.GetValue(Limit) ?? (sort is null ? null : SortedByDefault),
        };
    }
}
