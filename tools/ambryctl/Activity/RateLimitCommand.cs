using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Admin.Api.Operations;
using Ambry.Control.Cluster;

namespace Ambry.Control.Activity;

/// <summary>`ambryctl rate-limit`: sets, removes and lists rate limits.</summary>
internal static class RateLimitCommand
{
    private static readonly Option<string>[] Scopes =
    [
        Text("--key", "KEY", "An access key, with the sessions that it starts."),
        Text("--user", "NAME", "A user of the root account, or ACCOUNT/USER, with all its keys and sessions."),
        Text("--account", "ID", "An account with all its users."),
        Text("--bucket", "NAME", "A bucket, for all callers together."),
    ];

    private static readonly Option<string> Requests = Text("--requests", "COUNT", "Requests a second.");
    private static readonly Option<string> Upload = Text("--upload", "SIZE", "Uploaded bytes a second, such as 10MiB.");
    private static readonly Option<string> Download = Text("--download", "SIZE", "Downloaded bytes a second.");

    [TopLevelVerb("rate-limit")]
    public static Command Create(ControlStreams io) =>
        new("rate-limit", "Limits on requests and bytes a second, at each gateway.")
        {
            Change(
                io,
                new("set", "Replace a rate limit. A rate that is left out is lifted.") { Requests, Upload, Download },
                RateLimitApi.Set,
                ReadRates),
            Change(io, new("remove", "Remove a rate limit."), RateLimitApi.Remove, (_, scope, of) => new(scope, of)),
            List(io),
        };

    private static Option<string> Text(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description };

    private static SetRateLimitRequest ReadRates(ParseResult parsed, string scope, string name) =>
        (parsed.GetValue(Requests), parsed.GetValue(Upload), parsed.GetValue(Download)) switch
        {
            (null, null, null) => throw new UsageException("give --requests, --upload or --download"),
            var (requests, upload, download) => new(scope, name, requests, upload, download),
        };

    private static Command Change<TRequest>(
        ControlStreams io,
        Command command,
        AdminOperation<TRequest, TextLine> operation,
        Func<ParseResult, string, string, TRequest> read)
        where TRequest : class
    {
        Array.ForEach<Option>([.. Scopes, AdminTarget.Admin, ClusterOptions.Token], command.Add);
        command.SetAction(async (parsed, token) =>
        {
            (string scope, string name) = Array.FindAll(Scopes, one => parsed.GetValue(one) is not null) is [var only]
                ? (only.Name.TrimStart('-'), parsed.GetValue(only)!)
                : throw new UsageException("give one of --key, --user, --account and --bucket");
            TRequest request = read(parsed, scope, name);
            using AdminTarget target = AdminTarget.Of(parsed, io);
            await target.PrintAsync(operation, request, token);
            io.Result.Set("scope", scope);
            io.Result.Set("name", name);
            return 0;
        });
        return command;
    }

    private static Command List(ControlStreams io)
    {
        var command = new Command("list", "List the rate limits.") { AdminTarget.Admin, ClusterOptions.Token };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var (list, _) = await target.CallAsync(RateLimitApi.List, new(), token);
            var table = new TextTable("SCOPE", "NAME", "REQUESTS/S", "UPLOAD/S", "DOWNLOAD/S");
            foreach (ListedRateLimit one in list.Limits)
            {
                string name = one.Exists ? one.Name : $"{one.Name} (gone)";
                table.Add(one.Scope, name, $"{(object?)one.Requests ?? "-"}", Show(one.Upload), Show(one.Download));
            }

            if (list.Limits.Count > 0)
            {
                await table.PrintAsync(io.Output);
            }
            else
            {
                io.Output.WriteLine("No rate limits.");
            }

            io.Result.Set("limits", list.Limits);
            return 0;
        });
        return command;
    }

    private static string Show(long? bytes) => bytes is { } rate ? Formats.Bytes(rate) : "-";
}
