using System.CommandLine;
using Ambry.Admin.Api;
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

    [TopLevelVerb("quota")]
    public static Command Create(ControlStreams io)
    {
        var set = new Command("set", "Replace a quota. A limit that is left out is lifted.")
        {
            UsageCommand.Bucket, UsageCommand.User, Bytes, Objects, AdminTarget.Admin, ClusterOptions.Token,
        };
        set.SetAction((parsed, token) => (parsed.GetValue(Bytes), parsed.GetValue(Objects)) switch
        {
            (null, null) => throw new UsageException("give --bytes, --objects or both"),
            var (bytes, objects) => ChangeAsync(
                parsed, io, QuotaApi.SetForBucket, QuotaApi.SetForAccount, name => new(name, bytes, objects), token),
        });
        var remove = new Command("remove", "Remove a quota.")
        {
            UsageCommand.Bucket, UsageCommand.User, AdminTarget.Admin, ClusterOptions.Token,
        };
        remove.SetAction((parsed, token) => ChangeAsync(
            parsed, io, QuotaApi.RemoveForBucket, QuotaApi.RemoveForAccount, name => new(name), token));
        return new Command("quota", "Hard limits for a bucket, or for all buckets of an owner.")
        {
            set, remove, UsageCommand.Create(io, "show"),
        };
    }

    private static async Task<int> ChangeAsync<TRequest>(
        ParseResult parsed,
        ControlStreams io,
        AdminOperation<TRequest, TextLine> forBucket,
        AdminOperation<TRequest, TextLine> forAccount,
        Func<string, TRequest> request,
        CancellationToken token)
        where TRequest : class
    {
        (string kind, string name) = (parsed.GetValue(UsageCommand.Bucket), parsed.GetValue(UsageCommand.User)) switch
        {
            ({ Length: > 0 } bucket, null) => ("bucket", bucket),
            (null, { Length: > 0 } user) => ("user", user),
            _ => throw new UsageException("give either --bucket or --user"),
        };
        using AdminTarget target = AdminTarget.Of(parsed, io);
        await UsageCommand.ReadAsync(target, io, token);
        await target.PrintAsync(kind == "bucket" ? forBucket : forAccount, request(name), token);
        io.Result.Set(kind, name);
        return 0;
    }
}
