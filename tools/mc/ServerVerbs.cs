using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Ambry.S3.Minio;

namespace Ambry.Mc;

/// <summary>The state and the settings of a server, through MinIO's admin API.</summary>
internal static partial class ServerVerbs
{
    public static readonly Verb[] All =
    [
        new("admin info", "ALIAS", DescribeAsync),
        new("admin config set", "ALIAS NAME KEY=VALUE...", run => ChangeAsync(run, "PUT set-config-kv")),
        new("admin config reset", "ALIAS NAME [KEY...]", run => ChangeAsync(run, "DELETE del-config-kv")),
        new("admin config get", "ALIAS NAME", ShowAsync),
        new("admin service restart", "ALIAS", RestartAsync) { Flags = "wait|w" },
    ];

    private static async Task DescribeAsync(Invocation run)
    {
        JsonNode? info = JsonNode.Parse(await AdminVerbs.SendAsync(run, "GET info", []));
        JsonNode? backend = info?["backend"];
        run.Report(
            new { info },
            [
                .. (info?["servers"] as JsonArray ?? []).OfType<JsonObject>().SelectMany(Describe),
                $"{info?["usage"]?["size"] ?? 0} B Used, {Count(info?["buckets"]?["count"], "Bucket")}, "
                    + Count(info?["objects"]?["count"], "Object"),
                $"{Count(backend?["onlineDisks"], "drive")} online, {Count(backend?["offlineDisks"], "drive")} "
                    + $"offline, EC:{backend?["standardSCParity"] ?? 0}",
            ]);
    }

    private static string[] Describe(JsonObject server)
    {
        (JsonArray drives, JsonObject peers) =
            (server["drives"] as JsonArray ?? [], server["network"] as JsonObject ?? []);
        return
        [
            $"●  {server["endpoint"]}",
            $"   Uptime: {($"{server["state"]}" == "online" ? Count(server["uptime"], "second") : "offline")}",
            $"   Version: {server["version"]}",
            $"   Network: {peers.Count(peer => $"{peer.Value}" == "online")}/{peers.Count} OK",
            $"   Drives: {drives.Count(drive => $"{drive?["state"]}" == "ok")}/{drives.Count} OK",
            "",
        ];
    }

    private static string Count(JsonNode? count, string noun) => $"{count ?? 0} {noun}{($"{count}" == "1" ? "" : "s")}";

    private static async Task ChangeAsync(Invocation run, string route)
    {
        byte[] text = Encoding.UTF8.GetBytes(string.Join(' ', run.Arguments.Skip(1)));
        using HttpResponseMessage response = await run.Server(run.Arguments[0]).S3.OpenAsync(
            AdminVerbs.RequestOf(route, MinioPayload.Seal(AdminVerbs.CredentialOf(run), text)), default);
        run.Report(new { }, "Successfully applied new settings.");
        if (ObjectVerbs.HeaderOf(response, "x-minio-config-applied") != "true")
        {
            run.Report(null, $"Please restart your server 'mc admin service restart {run.Arguments[0]}'.");
        }
    }

    private static async Task ShowAsync(Invocation run)
    {
        byte[] box = await AdminVerbs.SendAsync(run, "GET get-config-kv", [], ("key", run.Arguments[1]));
        string[] lines = Encoding.UTF8.GetString(await AdminVerbs.UnsealAsync(run, box))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var config =
            from line in lines
            where !line.StartsWith("# MINIO_", StringComparison.Ordinal)
            let name = line.TrimStart('#', ' ').Split(' ')[0].Split(':', 2)
            let kv = Pair().Matches(line)
                .Select(pair => new { key = pair.Groups[1].Value, value = pair.Groups[2].Value.Trim('"') })
            select new { subSystem = name[0], target = name.ElementAtOrDefault(1), kv };
        run.Report(new { config }, lines);
    }

    private static async Task RestartAsync(Invocation run)
    {
        const int Done = 2;
        Target server = run.Server(run.Arguments[0]);
        long began = TimeProvider.System.GetTimestamp();
        byte[] answer = await AdminVerbs.SendAsync(run, "POST service", [], ("action", "restart"), ("type", "2"));
        JsonNode? result = answer is [] ? null : JsonNode.Parse(answer);
        long restartDuration = Elapsed();
        if ((result?["results"] as JsonArray)?.FirstOrDefault(one => $"{one?["err"]}" != "") is { } failed)
        {
            throw new CommandException($"{failed["host"]} was not restarted: {failed["err"]}");
        }

        if (run.Has("wait"))
        {
            await AliasVerbs.WaitAsync(run, server.Alias, new Alias(server.S3.Endpoint, null), waits: true);
        }

        long timeTaken = Elapsed();
        long waitingDuration = timeTaken - restartDuration;
        run.Report(
            new { serverURL = server.Alias, result, restartDuration, waitingDuration, timeTaken, state = Done },
            $"Restart command successfully sent to `{server.Alias}`.");

        long Elapsed() => (long)TimeProvider.System.GetElapsedTime(began).TotalNanoseconds;
    }

    [GeneratedRegex(""" (\w+)=("[^"]*"|\S*)""")]
    private static partial Regex Pair();
}
