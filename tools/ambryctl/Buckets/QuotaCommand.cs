using System.CommandLine;
using System.Text.Json;
using Ambry.Control.Cluster;

namespace Ambry.Control.Buckets;

/// <summary>`ambryctl quota`: sets, removes and shows the limits of buckets and owners.</summary>
internal static class QuotaCommand
{
    private static readonly Option<string> Bytes = new("--bytes")
    {
        Description = "The most bytes of all versions and unfinished uploads, such as 500GiB.",
        HelpName = "SIZE",
    };

    private static readonly Option<string> Objects = new("--objects")
    {
        Description = "The most object versions.",
        HelpName = "COUNT",
    };

    public static Command Create(ControlStreams io)
    {
        var set = new Command("set", "Replace a quota. A limit that is left out is lifted.")
        {
            UsageCommand.Bucket, UsageCommand.User, Bytes, Objects, AdminTarget.Admin, ClusterOptions.Token,
        };
        set.SetAction((parsed, token) => ChangeAsync(parsed, io, ReadLimits(parsed), token));
        var remove = new Command("remove", "Remove a quota.")
        {
            UsageCommand.Bucket, UsageCommand.User, AdminTarget.Admin, ClusterOptions.Token,
        };
        remove.SetAction((parsed, token) => ChangeAsync(parsed, io, limits: null, token));
        return new Command("quota", "Hard limits for a bucket, or for all buckets of an owner.")
        {
            set, remove, UsageCommand.Create(io, "show"),
        };
    }

    private static byte[] ReadLimits(ParseResult parsed)
    {
        var limits = new { bytes = parsed.GetValue(Bytes), objects = parsed.GetValue(Objects) };
        return limits is { bytes: null, objects: null }
            ? throw new UsageException("give --bytes, --objects or both")
            : JsonSerializer.SerializeToUtf8Bytes(limits);
    }

    private static async Task<int> ChangeAsync(
        ParseResult parsed, ControlStreams io, byte[]? limits, CancellationToken token)
    {
        (string kind, string name) = (parsed.GetValue(UsageCommand.Bucket), parsed.GetValue(UsageCommand.User)) switch
        {
            ({ Length: > 0 } bucket, null) => ("bucket", bucket),
            (null, { Length: > 0 } user) => ("user", user),
            _ => throw new UsageException("give either --bucket or --user"),
        };
        using AdminTarget target = AdminTarget.Of(parsed, io);
        if (await UsageCommand.ReadAsync(target, io, token) is null)
        {
            return ControlLine.Failed;
        }

        string path = $"/{kind}s/{Uri.EscapeDataString(name)}/quota";
        AdminAnswer answer = limits is null
            ? await target.Client.SendAsync(HttpMethod.Delete, target.Address, path, token)
            : await target.Client.PostAsync(target.Address, path, limits, token);
        if (await target.TakeAsync(answer) is null)
        {
            return ControlLine.Failed;
        }

        io.Result.Set(kind, name);
        await io.Output.WriteLineAsync(answer.Text);
        return 0;
    }
}
