using System.CommandLine;
using Ambry.Access.Records;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;

namespace Ambry.Control.Activity;

/// <summary>`ambryctl top`: the request rates of the busiest principals, buckets or other groups.</summary>
internal static class TopCommand
{
    private static readonly Option<string> By = new Option<string>("--by")
    {
        Description = "What a row stands for.",
        DefaultValueFactory = _ => AccessTotal.Groupings[0],
    }.AcceptOnlyFromAmong([.. AccessTotal.Groupings]);

    private static readonly Option<string> Sort = new Option<string>("--sort")
    {
        Description = "The order of the rows.",
        DefaultValueFactory = _ => "requests",
    }.AcceptOnlyFromAmong("requests", "errors", "bytes", "time");

    private static readonly Option<int?> Rows = ActivityOptions.Number("--rows", "Rows of a table; 20.", 2000);
    private static readonly Option<int?> Interval = ActivityOptions.Number("--interval", "Seconds per table; 2.", 10);

    private static readonly Option<int?> Count =
        ActivityOptions.Number("--count", "Stop after this many tables.", int.MaxValue);

    [TopLevelVerb("top")]
    public static Command Create(ControlStreams io)
    {
        Command command = ActivityOptions.CreateCommand(
            "top", "Print the busiest principals or buckets, until Ctrl-C.", By, Sort, Rows, Interval, Count);
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        using var gateways = new Gateways(parsed, io);
        var request = ActivityOptions.ReadFilter<TopRequest>(parsed) with { By = parsed.GetValue(By) };
        await PollAsync();
        for (long left = parsed.GetValue(Count) ?? long.MaxValue; left > 0; left--)
        {
            await Task.Delay(TimeSpan.FromSeconds(parsed.GetValue(Interval) ?? 2), io.Time, token);
            var pages = await PollAsync();
            double seconds = pages.Select(one => one.Page.Milliseconds).Append(1).Max() / 1000.0;
            List<AccessTotal> totals =
            [
                .. pages.SelectMany(one => one.Page.Totals)
                    .GroupBy(total => total.Name, (_, same) => same.Aggregate((sum, total) => sum.Add(total)))
                    .OrderByDescending(total => Weigh(total, parsed.GetValue(Sort)))
                    .Take(parsed.GetValue(Rows) ?? 20),
            ];
            if (parsed.GetValue(ActivityOptions.Json))
            {
                io.Output.WriteLine(Gateways.ToJson(new { time = io.Time.GetUtcNow(), seconds, totals }));
            }
            else
            {
                await PrintAsync(io, request.By!, totals, seconds);
            }

            await io.Output.FlushAsync(CancellationToken.None);
        }

        return 0;

        Task<List<(AdminTarget Target, TopPage Page)>> PollAsync() => gateways.PollAsync(
            ActivityApi.Top, cursor => request with { Cursor = cursor }, page => page.Cursor, token);
    }

    private static long Weigh(AccessTotal total, string? sort) => sort switch
    {
        "errors" => total.Errors,
        "bytes" => total.BytesIn + total.BytesOut,
        "time" => total.Microseconds,
        _ => total.Requests,
    };

    private static async Task PrintAsync(ControlStreams io, string by, List<AccessTotal> totals, double seconds)
    {
        var table = new TextTable("REQUESTS/S", "ERRORS/S", "IN/S", "OUT/S", "MEAN TIME", by.ToUpperInvariant());
        foreach (AccessTotal total in totals)
        {
            table.Add(
                $"{total.Requests / seconds:0.0}",
                $"{total.Errors / seconds:0.0}",
                Formats.Bytes((long)(total.BytesIn / seconds)),
                Formats.Bytes((long)(total.BytesOut / seconds)),
                $"{total.Microseconds / 1000.0 / total.Requests:0.0} ms",
                total.Name);
        }

        await io.Output.WriteLineAsync(Formats.Time(io.Time.GetUtcNow()));
        if (totals.Count == 0)
        {
            await io.Output.WriteLineAsync("no requests");
        }
        else
        {
            await table.PrintAsync(io.Output);
        }

        await io.Output.WriteLineAsync();
    }
}
