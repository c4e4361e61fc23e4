using System.CommandLine;
using System.Globalization;
using Ambry.Access.Records;
using Ambry.Admin.Api;

namespace Ambry.Control.Activity;

/// <summary>`ambryctl log`: searches the access logs, and prints the newest matches in the order of time.</summary>
internal static class LogCommand
{
    private static readonly Option<string> Since = new("--since")
    {
        Description = "Only after this: an age such as 30m, 12h or 7d, or a time such as 2026-01-31T08:00 (UTC).",
    };

    private static readonly Option<string> Until = new("--until") { Description = "Only before this age or time." };
    private static readonly Option<int?> Limit = ActivityOptions.Number("--limit", "The most lines; 100.", 1_000_000);

    [TopLevelVerb("log")]
    public static Command Create(ControlStreams io)
    {
        Command command = ActivityOptions.CreateCommand(
            "log", "Search the access log, for example for the deletion of a key.", Since, Until, Limit);
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        using var gateways = new Gateways(parsed, io);
        (int limit, int exitCode) = (parsed.GetValue(Limit) ?? 100, 0);
        var request = ActivityOptions.ReadFilter<LogSearchRequest>(parsed) with
        {
            Since = ReadTime(parsed, Since, io.Time),
            Until = ReadTime(parsed, Until, io.Time),
        };
        List<(AdminTarget Target, AccessRecord Record)> found = [];
        foreach (AdminTarget target in gateways.Targets)
        {
            try
            {
                found.AddRange((await SearchAsync(target, request, limit + 1, token)).Select(one => (target, one)));
            }
            catch (IOException fault)
            {
                io.Error.WriteLine($"ambryctl: {fault.Message}");
                exitCode = ControlLine.Failed;
            }
        }

        if (found.Count > limit)
        {
            io.Error.WriteLine("ambryctl: older records match too; raise --limit to see them");
        }

        foreach ((AdminTarget target, AccessRecord record) in found.OrderBy(line => line.Record.Time).TakeLast(limit))
        {
            await gateways.PrintAsync(target, record);
        }

        return exitCode;
    }

    private static async Task<List<AccessRecord>> SearchAsync(
        AdminTarget target, LogSearchRequest request, int limit, CancellationToken token)
    {
        List<AccessRecord> found = [];
        LogSearchPage? page = null;
        do
        {
            int rest = Math.Min(limit - found.Count, ActivityApi.LimitMax);
            request = request with { Cursor = page?.Cursor, Limit = rest };
            page = (await target.CallAsync(ActivityApi.Search, request, token)).Value;
            found.AddRange(page.Records);
        }
        while (page.Cursor is not null && found.Count < limit);

        if (page.Dropped > 0)
        {
            await target.FailAsync($"its log has lost {page.Dropped} records since it started");
        }

        if (found.Count == 0)
        {
            await target.FailAsync($"no record matches; its accessLog.mode is '{page.Mode}'");
        }

        return found;
    }

    private static DateTimeOffset? ReadTime(ParseResult parsed, Option<string> option, TimeProvider clock)
    {
        if (parsed.GetValue(option) is not { } text)
        {
            return null;
        }

        double unitSeconds = text.LastOrDefault() switch { 's' => 1, 'm' => 60, 'h' => 3600, 'd' => 86_400, _ => 0 };
        return unitSeconds > 0 && ushort.TryParse(text[..^1], out ushort count)
            ? clock.GetUtcNow().AddSeconds(-unitSeconds * count)
            : DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
                ? time
                : throw new UsageException($"{option.Name}: '{text}' is neither an age such as 12h nor a time.");
    }
}
