using System.CommandLine;
using Ambry.Admin.Api;

namespace Ambry.Control.Activity;

/// <summary>`ambryctl trace`: prints requests as they finish.</summary>
internal static class TraceCommand
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private static readonly Option<int?> Count =
        ActivityOptions.Number("--count", "Stop after this many lines.", int.MaxValue);

    [TopLevelVerb("trace")]
    public static Command Create(ControlStreams io)
    {
        Command command = ActivityOptions.CreateCommand("trace", "Print requests as they finish, until Ctrl-C.", Count);
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        using var gateways = new Gateways(parsed, io);
        var request = ActivityOptions.ReadFilter<TraceRequest>(parsed);
        long left = parsed.GetValue(Count) ?? long.MaxValue;
        while (true)
        {
            var pages = await gateways.PollAsync(
                ActivityApi.Trace, cursor => request with { Cursor = cursor }, page => page.Cursor, token);
            var lines = pages.SelectMany(one => one.Page.Records, (one, record) => (one.Target, Record: record));
            foreach (var (target, record) in lines.OrderBy(line => line.Record.Time))
            {
                await gateways.PrintAsync(target, record);
                if (--left == 0)
                {
                    return 0;
                }
            }

            await io.Output.FlushAsync(CancellationToken.None);
            foreach (var (target, page) in pages.Where(one => one.Page.Skipped > 0))
            {
                await target.FailAsync($"{page.Skipped} requests were skipped; narrow the filter");
            }

            await Task.Delay(PollInterval, io.Time, token);
        }
    }
}
