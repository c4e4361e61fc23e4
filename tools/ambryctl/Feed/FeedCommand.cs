using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Protocol;

namespace Ambry.Control.Feed;

/// <summary>`ambryctl feed`: reports and prints the change feed.</summary>
internal static class FeedCommand
{
    private static readonly Option<string> Bucket = new("--bucket") { Description = "Only this bucket." };

    private static readonly Option<string> Prefix = new("--prefix") { Description = "Only keys with this prefix." };

    private static readonly Option<FileInfo> Saved = new("--cursor-file")
    {
        Description = "Keep the cursor in this file. If the file exists, its cursor overrides --cursor and --since.",
        HelpName = "FILE",
    };

    private static readonly Option<bool> NoFollow = new("--no-follow") { Description = "Stop at the newest record." };

    private static readonly Option<bool> Lines = new("--json") { Description = "One JSON object per line." };

    [TopLevelVerb("feed")]
    public static Command Create(ControlStreams io) => new("feed", "Read the changes of all buckets.")
    {
        CreateStatus(io),
        FeedVerbs.Printing(io, new("enable", "Turn the feed on for good."), FeedApi.Enable, _ => new NoRequest()),
        CreateTail(io),
    };

    private static Command CreateStatus(ControlStreams io) => FeedVerbs.Calling(
        io,
        new("status", "Print the size of the feed and its newest cursor.") { FeedVerbs.Json },
        async (parsed, target, token) =>
        {
            (FeedReport feed, string json) = await target.CallAsync(FeedApi.GetStatus, new NoRequest(), token);
            io.Output.WriteLine(parsed.GetValue(FeedVerbs.Json) ? json : Describe(feed));
            return 0;
        });

    private static string Describe(FeedReport feed) => !feed.IsOn
        ? "the change feed is off; see 'ambryctl feed enable'"
        : $"the change feed is on: {Formats.Count(feed.Records, "record")}, "
            + $"{Formats.Bytes(feed.StoredBytes)} of {Formats.Bytes(feed.BytesMax)}\n"
            + $"retention  {TimeSpan.FromSeconds(feed.RetentionSeconds):c}\n"
            + $"oldest     {Formats.Time(feed.Oldest)}\n"
            + $"cursor     {(PlainText)feed.Cursor}";

    private static Command CreateTail(ControlStreams io) => FeedVerbs.Calling(
        io,
        new("tail", "Print changes as they happen, until Ctrl-C. Turns the feed on if it is off.")
        {
            Bucket, Prefix, FeedVerbs.Cursor, FeedVerbs.Since, Saved, NoFollow, Lines,
        },
        async (parsed, target, token) =>
        {
            (string? cursor, string? since) = FeedVerbs.ReadStart(parsed, io.Time);
            CursorFile? file = parsed.GetValue(Saved) is { } path ? new CursorFile(path.FullName) : null;
            string? saved = file?.Read();
            await using TextWriter? pipe = io.OpenPipe();
            var tail = new FeedTail(target, pipe is null ? io.Output : new PlainWriter(pipe), io.Time)
            {
                File = file,
                Follows = !parsed.GetValue(NoFollow),
                PrintsJson = parsed.GetValue(Lines),
            };
            var request = new FeedRequest
            {
                Bucket = parsed.GetValue(Bucket),
                Prefix = parsed.GetValue(Prefix),
                Cursor = saved ?? cursor,
                Since = saved is null ? since : null,
            };
            await tail.RunAsync(request, token);
            return 0;
        });
}
