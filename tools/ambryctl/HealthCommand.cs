using System.CommandLine;
using System.Net.Sockets;
using System.Text;
using Ambry.Admin.Api;
using Ambry.Control.Access;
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
    private const int StatusBytesMax = 64 * 1024 * 1024;

    private static readonly Option<int> Wait = new("--wait")
    {
        Description = "Wait up to this long for the node to become ready.",
        HelpName = "SECONDS",
        DefaultValueFactory = _ => 0,
    };

    private static readonly Option<string> Survives = new Option<string>("--survives")
    {
        Description = "Also require that one more disk, or machine, may fail. This needs the right to read.",
    }.AcceptOnlyFromAmong("disk", "machine");

    [TopLevelVerb("health")]
    public static Command Create(ControlStreams io)
    {
        var command = new Command("health", "Check whether a server is ready. Exit 0 when it is, 1 when not.")
        {
            AdminUrl.Admin, ClusterOptions.Token, Wait, Survives,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, TimeSpan.FromSeconds(parsed.GetValue(Wait)), io, token));
        return command;
    }

    private static async Task<int> RunAsync(
        ParseResult parsed, TimeSpan wait, ControlStreams io, CancellationToken token)
    {
        using HttpClient http = parsed.GetValue(Survives) is null
            ? AdminUrl.Client(parsed, RequestLimit, AnswerBytesMax)
            : AdminUrl.Client(parsed, 3 * RequestLimit, StatusBytesMax);
        long start = io.Time.GetTimestamp();
        while (true)
        {
            var (ready, line) = await AskAsync(http, token);
            if (ready && parsed.GetValue(Survives) is { } domain)
            {
                (ready, line) = await AskToleranceAsync(http, domain, token);
            }

            if (ready || io.Time.GetElapsedTime(start) >= wait)
            {
                io.Result.Set("status", line.ToString());
                (ready ? io.Output : io.Error).WriteLine($"{line}");
                return ready ? 0 : 1;
            }

            await Task.Delay(PollPause, io.Time, token);
        }
    }

    private static async Task<(bool Ready, PlainText Line)> AskToleranceAsync(
        HttpClient http, string domain, CancellationToken token)
    {
        (bool isAnswered, string text) = await GetAsync(http, StatusApi.Get.Template, token);
        if (!isAnswered)
        {
            return (false, text);
        }

        if (AdminJson.TryRead(Encoding.UTF8.GetBytes(text), typeof(StatusSummary))
            is not StatusSummary { Tolerance: { } tolerance } status)
        {
            return (false, "the server is of a release that does not report its fault tolerance");
        }

        if ((domain == "disk" ? tolerance.Disks : tolerance.Machines) > 0)
        {
            return (true, tolerance.Text);
        }

        string work = status.Progress is { } progress ? $" In progress: {ProgressWatch.Describe(progress)}." : "";
        string cause = status.Findings is [var first, ..]
            ? $" {FindingText.SubjectOf(first, status)}: {first.Problem} "
                + "`ambryctl status` has all findings, and their remedies."
            : "";
        return (false, tolerance.Text + work + cause);
    }

    private static async Task<(bool Ready, PlainText Line)> AskAsync(HttpClient http, CancellationToken token) =>
        await GetAsync(http, HealthApi.Ready.Template, token);

    private static async Task<(bool IsSuccess, string Text)> GetAsync(
        HttpClient http, string path, CancellationToken token)
    {
        try
        {
            using var answer = await http.GetAsync(new Uri(path, UriKind.Relative), token);
            return (answer.IsSuccessStatusCode, (await answer.Content.ReadAsStringAsync(token)).Trim());
        }
        catch (Exception fault) when (fault is HttpRequestException or SocketException)
        {
            return (false, $"not reachable at {http.BaseAddress}: {AdminLink.Explain(fault)}");
        }
        catch (TaskCanceledException) when (!token.IsCancellationRequested)
        {
            return (false, $"no answer from {http.BaseAddress} within {http.Timeout.TotalSeconds:F0} s");
        }
    }
}
