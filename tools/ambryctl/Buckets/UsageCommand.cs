using System.CommandLine;
using System.Net;
using System.Text.Json;
using Ambry.Admin.Api;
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

    [TopLevelVerb("usage")]
    public static Command Create(ControlStreams io) => Create(io, "usage");

    public static Command Create(ControlStreams io, string name)
    {
        var command = new Command(name, "Show bytes, objects and quotas. The first call counts the existing data.")
        {
            Bucket, User, AdminTarget.Admin, ClusterOptions.Token, KeyOptions.Json,
        };
        command.SetAction((parsed, token) => ShowAsync(parsed, io, token));
        return command;
    }

    /// <summary>Reads the report, after counting if necessary.</summary>
    public static async Task<UsageList> ReadAsync(AdminTarget target, ControlStreams io, CancellationToken token)
    {
        AdminAnswer answer = await target.Client.SendAsync(target.Address, QuotaApi.GetUsage, new NoRequest(), token);
        if (answer.Status != HttpStatusCode.Conflict)
        {
            return target.Read(QuotaApi.GetUsage, answer);
        }

        do
        {
            io.Error.WriteLine("counting the existing objects");
            answer = await target.Client.SendAsync(target.Address, QuotaApi.CountUsage, new NoRequest(), token);
            target.Read(QuotaApi.CountUsage, answer);
        }
        while (answer.Status == HttpStatusCode.Accepted);
        return (await target.CallAsync(QuotaApi.GetUsage, new NoRequest(), token)).Value;
    }

    private static async Task<int> ShowAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        using AdminTarget target = AdminTarget.Of(parsed, io);
        UsageList report = await ReadAsync(target, io, token);
        (string? bucket, string? user) = (parsed.GetValue(Bucket), parsed.GetValue(User));
        report = new UsageList([.. report.Buckets.Where(IsWanted)], [.. report.Accounts.Where(IsWanted)]);
        if (bucket is not null && report.Buckets.Count == 0)
        {
            await target.FailAsync($"there is no bucket {bucket}");
            return ControlLine.Failed;
        }

        if (parsed.GetValue(KeyOptions.Json))
        {
            io.Output.WriteLine(JsonSerializer.Serialize(report, AdminJson.Of(typeof(UsageList))));
        }
        else
        {
            await ToTable(report).PrintAsync(io.Output);
        }

        return 0;

        bool IsWanted(ListedUsage line) =>
            (bucket is null || line.Bucket == bucket) && (user is null || line.Account == user);
    }

    private static TextTable ToTable(UsageList report)
    {
        var table = new TextTable("OWNER", "BUCKET", "SIZE", "QUOTA", "OBJECTS", "QUOTA");
        var lines = report.Accounts.Concat(report.Buckets);
        foreach (ListedUsage line in lines.OrderBy(line => line.Account, StringComparer.Ordinal))
        {
            table.Add(
                line.Account,
                line.Bucket ?? "(all)",
                Formats.Bytes(line.Bytes),
                line.Quota.Bytes is { } bytes ? Formats.Bytes(bytes) : "-",
                Formats.Number(line.Objects),
                line.Quota.Objects is { } objects ? Formats.Number(objects) : "-");
        }

        return table;
    }
}
