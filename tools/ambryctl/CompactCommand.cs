using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Ambry.Admin.Api;
using Ambry.Control.Access;
using Ambry.Control.Cluster;

namespace Ambry.Control;

/// <summary>
/// `ambryctl compact`: compacts all partitions of a node, waits, and prints the result. Exits with 0 when every
/// partition was compacted as far as possible.
/// </summary>
internal static class CompactCommand
{
    /// <summary>Far more than the lines of all partitions of a node.</summary>
    private const int AnswerBytesMax = 64 * 1024 * 1024;

    private static readonly Option<bool> Json = new("--json")
    {
        Description = "The result is JSON with or without this option.",
    };

    [TopLevelVerb("compact")]
    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "compact", "Give back the space of deleted objects now. Prints the result as JSON.")
        {
            AdminUrl.Admin, ClusterOptions.Token, Json,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        Uri admin = AdminUrl.AddressOf(parsed);

        // No timeout: a large disk takes hours. Ctrl-C also cancels the round.
        using HttpClient http = AdminUrl.Client(parsed, Timeout.InfiniteTimeSpan, AnswerBytesMax);
        try
        {
            var route = new Uri(StorageApi.Compact.Template, UriKind.Relative);
            using var answer = await http.PostAsync(route, content: null, token);
            string body = (await answer.Content.ReadAsStringAsync(token)).Trim();
            if (answer.StatusCode != HttpStatusCode.OK)
            {
                io.Error.WriteLine(answer.StatusCode == HttpStatusCode.Unauthorized
                    ? $"ambryctl: {AdminAnswer.WantsToken}"
                    : $"ambryctl: {body}");
                return ControlLine.Failed;
            }

            if (AdminJson.TryRead(Encoding.UTF8.GetBytes(body), typeof(CompactionReport)) is not CompactionReport round)
            {
                io.Error.WriteLine($"ambryctl: what answers at {admin} is no admin listener.");
                return ControlLine.Failed;
            }

            io.Output.WriteLine(body);
            if (round.Failed == 0)
            {
                return 0;
            }

            io.Error.WriteLine("ambryctl: compaction did not finish in "
                + $"{Formats.Count(round.Failed, "partition")}. For a full disk, see docs/operations/space.md.");
            return ControlLine.Failed;
        }
        catch (Exception fault) when (fault is HttpRequestException or SocketException)
        {
            io.Error.WriteLine($"ambryctl: not reachable at {admin}: {AdminLink.Explain(fault)}");
            return ControlLine.Failed;
        }
    }
}
