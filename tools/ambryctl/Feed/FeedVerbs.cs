using System.CommandLine;
using System.Globalization;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.Feed;

/// <summary>The options and steps that `feed`, `target` and `replication` share.</summary>
internal static class FeedVerbs
{
    public static readonly Option<bool> Json = new("--json") { Description = "Print the result as one JSON object." };

    public static readonly Option<string> Cursor = new("--cursor")
    {
        Description = "Start after this cursor; 'oldest' starts at the oldest record.",
        HelpName = "CURSOR",
    };

    public static readonly Option<string> Since = new("--since")
    {
        Description = "Start at this time, such as 2030-01-31T08:00:00Z, or this long ago, such as 90s, 10m, 2h or 1d.",
        HelpName = "TIME",
    };

    /// <summary>Completes a command whose only result is the server's line.</summary>
    public static Command Printing<TRequest>(
        ControlStreams io,
        Command command,
        AdminOperation<TRequest, TextLine> operation,
        Func<ParseResult, TRequest> toRequest)
        where TRequest : class => Calling(io, command, async (parsed, target, token) =>
        {
            string line = (await target.CallAsync(operation, toRequest(parsed), token)).Text;
            io.Result.Set("message", line);
            io.Output.WriteLine($"{(PlainText)line}");
            return 0;
        });

    /// <summary>Completes a command that asks one admin listener.</summary>
    public static Command Calling(
        ControlStreams io, Command command, Func<ParseResult, AdminTarget, CancellationToken, Task<int>> run)
    {
        command.Options.Add(AdminTarget.Admin);
        command.Options.Add(ClusterOptions.Token);
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            return await run(parsed, target, token);
        });
        return command;
    }

    /// <summary>Returns at most one of the two, and the time in ISO 8601. A time without a zone is UTC.</summary>
    /// <exception cref="UsageException">Both are given, or the time is malformed.</exception>
    public static (string? Cursor, string? Since) ReadStart(ParseResult parsed, TimeProvider time) =>
        (parsed.GetValue(Cursor), parsed.GetValue(Since)) switch
        {
            (var cursor, null) => (cursor, null),
            (null, { } since) => (null, Formats.Time(ToTime(since, time.GetUtcNow()))),
            _ => throw new UsageException("give either --cursor or --since."),
        };

    private static DateTimeOffset ToTime(string text, DateTimeOffset now)
    {
        long unitSeconds = text.LastOrDefault() switch { 's' => 1, 'm' => 60, 'h' => 3600, 'd' => 86_400, _ => 0 };
        if (unitSeconds > 0 && uint.TryParse(text[..^1], NumberStyles.None, null, out uint count))
        {
            return now.AddSeconds(-Math.Min(count * unitSeconds, now.ToUnixTimeSeconds()));
        }

        // The parser alone would take "1.5" for a day of this year.
        return text is [_, _, _, _, '-', ..]
            && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
                ? time
                : throw new UsageException("--since must be a time such as 2030-01-31T08:00:00Z, or like 10m.");
    }
}
