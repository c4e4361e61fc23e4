using System.CommandLine;
using System.Net.Sockets;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control;

/// <summary>
/// `ambryctl health`: reports whether the node is live and ready, or why not; --wait waits until it is.
/// </summary>
internal static class HealthCommand
{
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(5);

    /// <summary>A response is one line.</summary>
    private const int AnswerBytesMax = 1024 * 1024;

    private static readonly Option<int> Wait = new("--wait")
    {
        Description = "Wait up to this long for the node to become ready.",
        HelpName = "SECONDS",
        DefaultValueFactory = _ => 0,
    };

    [TopLevelVerb]
    public static Command Create(ControlStreams io)
    {
        var command = new Command("health", "Check whether a node is ready; exit 0 when it is, 1 when not.")
        {
            AdminUrl.Admin, ClusterOptions.Token, Wait,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, TimeSpan.FromSeconds(parsed.GetValue(Wait)), io, token));
        return command;
    }

    private static async Task<int> RunAsync(
        ParseResult parsed, TimeSpan wait, ControlStreams io, CancellationToken token)
    {
        using HttpClient http = AdminUrl.Client(parsed, RequestLimit, AnswerBytesMax);
        long start = io.Time.GetTimestamp();
        while (true)
        {
            var (ready, line) = await AskAsync(http, token);
            if (ready || io.Time.GetElapsedTime(start) >= wait)
            {
                io.Result.Set("status", line.ToString());
                await (ready ? io.Output : io.Error).WriteLineAsync($"{line}");
                return ready ? 0 : 1;
            }

            await Task.Delay(PollPause, io.Time, token);
        }
    }

    private static async Task<(bool Ready, PlainText Line)> AskAsync(HttpClient http, CancellationToken token)
    {
        try
        {
            using var answer = await http.GetAsync(new Uri(HealthApi.Ready.Template, UriKind.Relative), token);
            return (answer.IsSuccessStatusCode, (await answer.Content.ReadAsStringAsync(token)).Trim());
        }
        catch (Exception fault) when (fault is HttpRequestException or SocketException)
        {
            return (false, $"not reachable at {http.BaseAddress}: {fault.Message}");
        }
        catch (TaskCanceledException) when (!token.IsCancellationRequested)
        {
            return (false, $"no answer from {http.BaseAddress} within {RequestLimit.TotalSeconds:F0} s");
        }
    }
}
