using System.CommandLine;
using System.Net;
using System.Text.Json;
using Ambry.Control.Cluster;
using Ambry.Control.Credentials;

namespace Ambry.Control.Buckets;

/// <summary>`ambryctl usage`: shows the usage and quotas of buckets and owners.</summary>
internal static class UsageCommand
{
    public static readonly Option<string> Bucket = new("--bucket") { Description = "The bucket.", HelpName = "NAME" };

    public static readonly Option<string> User = new("--user")
    {
        Description = "The owner: an id of `user list`, or root.",
        HelpName = "ID",
    };

    public static Command Create(ControlStreams io, string name)
    {
        var command = new Command(name, "Show bytes, objects and quotas. The first call counts the existing data.")
        {
            Bucket, User, AdminTarget.Admin, ClusterOptions.Token, KeyOptions.Json,
        };
        command.SetAction((parsed, token) => ShowAsync(parsed, io, token));
        return command;
    }

    /// <summary>Reads the report, after counting if necessary. Prints a failure and returns null.</summary>
    public static async Task<byte[]?> ReadAsync(AdminTarget target, ControlStreams io, CancellationToken token)
    {
        AdminAnswer answer = await target.Client.GetAsync(target.Address, "/usage", token);
        if (answer.Status != HttpStatusCode.Conflict)
        {
            return await target.TakeAsync(answer);
        }

        do
        {
            await io.Error.WriteLineAsync("counting the existing objects");
            answer = await target.Client.SendAsync(HttpMethod.Post, target.Address, "/usage/count", token);
        }
        while (answer.Status == HttpStatusCode.Accepted);
        return await target.TakeAsync(answer) is null
            ? null
            : await target.TrySendAsync(HttpMethod.Get, "/usage", token);
    }

    private static async Task<int> ShowAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        using AdminTarget target = AdminTarget.Of(parsed, io);
        if (await ReadAsync(target, io, token) is not { } body)
        {
            return ControlLine.Failed;
        }

        if (KeyOptions.Parse<Report>(body) is not { Buckets: not null, Owners: not null } report)
        {
            await target.FailAsync("its answer is no usage report");
            return ControlLine.Failed;
        }

        (string? bucket, string? user) = (parsed.GetValue(Bucket), parsed.GetValue(User));
        report = new Report([.. report.Buckets.Where(IsWanted)], [.. report.Owners.Where(IsWanted)]);
        if (bucket is not null && report.Buckets.Count == 0)
        {
            await target.FailAsync($"there is no bucket {bucket}");
            return ControlLine.Failed;
        }

        await (parsed.GetValue(KeyOptions.Json)
            ? io.Output.WriteLineAsync(JsonSerializer.Serialize(report, JsonSerializerOptions.Web))
            : ToTable(report).PrintAsync(io.Output));
        return 0;

        bool IsWanted(Line line) => (bucket is null || line.Bucket == bucket) && (user is null || line.Owner == user);
    }

    private static TextTable ToTable(Report report)
    {
        var table = new TextTable("OWNER", "BUCKET", "SIZE", "QUOTA", "OBJECTS", "QUOTA");
        foreach (Line line in report.Owners.Concat(report.Buckets).OrderBy(line => line.Owner, StringComparer.Ordinal))
        {
            table.Add(
                line.Owner,
                line.Bucket ?? "(all)",
                Formats.Bytes(line.Bytes),
                line.Quota.Bytes is { } bytes ? Formats.Bytes(bytes) : "-",
                Formats.Number(line.Objects),
                line.Quota.Objects is { } objects ? Formats.Number(objects) : "-");
        }

        return table;
    }

    private sealed record Report(IReadOnlyList<Line> Buckets, IReadOnlyList<Line> Owners);

    private sealed record Line(string? Bucket, string Owner, long Bytes, long Objects, Limits Quota);

    private readonly record struct Limits(long? Bytes, long? Objects);
}
