using System.CommandLine;
using System.Net;
using System.Text.Json;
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

    [TopLevelVerb]
    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "compact", "Give back the space of deleted objects now; prints what that did, as JSON.")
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
            using var answer = await http.PostAsync(new Uri("/compact", UriKind.Relative), content: null, token);
            string body = (await answer.Content.ReadAsStringAsync(token)).Trim();
            if (answer.StatusCode != HttpStatusCode.OK)
            {
                await io.Error.WriteLineAsync(answer.StatusCode == HttpStatusCode.Unauthorized
                    ? $"ambryctl: {AdminAnswer.WantsToken}"
                    : $"ambryctl: {body}");
                return ControlLine.Failed;
            }

            if (CountFailed(body) is not { } failed)
            {
                await io.Error.WriteLineAsync($"ambryctl: what answers at {admin} is no admin listener.");
                return ControlLine.Failed;
            }

            await io.Output.WriteLineAsync(body);
            return failed == 0 ? 0 : ControlLine.Failed;
        }
        catch (HttpRequestException fault)
        {
            await io.Error.WriteLineAsync($"ambryctl: not reachable at {admin}: {fault.Message}");
            return ControlLine.Failed;
        }
    }

    /// <summary>Null when the body is not a compaction result.</summary>
    private static int? CountFailed(string body)
    {
        try
        {
            using var round = JsonDocument.Parse(body);
            return round.RootElement is { ValueKind: JsonValueKind.Object } root
                && root.TryGetProperty("failed", out JsonElement failed)
                && failed.ValueKind == JsonValueKind.Number && failed.TryGetInt32(out int count)
                    ? count
                    : null;
        }
        catch (JsonException)
        {
            // Most likely an HTML page.
            return null;
        }
    }
}
