using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;

namespace Ambry.Control.Buckets;

/// <summary>`ambryctl cache`: the default Cache-Control of a bucket's prefixes.</summary>
internal static class CacheCommand
{
    private static readonly Option<string> Bucket = new("--bucket")
    {
        Description = "The bucket.",
        HelpName = "NAME",
        Required = true,
    };

    private static readonly Option<string> Prefix = new("--prefix")
    {
        Description = "The prefix of the keys; the whole bucket if left out. The longest prefix applies.",
        HelpName = "PREFIX",
    };

    private static readonly Argument<string> Value = new("VALUE") { Description = "Such as max-age=3600." };

    [TopLevelVerb("cache")]
    public static Command Create(ControlStreams io) =>
        new("cache", "The Cache-Control that anonymous readers get for objects that have none.")
        {
            Changing(io, new("set", "Set the default of a prefix.") { Value }, parsed => parsed.GetValue(Value)!),
            Changing(io, new("remove", "Remove the default of a prefix."), _ => ""),
            Listing(io),
        };

    private static Command Changing(ControlStreams io, Command command, Func<ParseResult, string> value)
    {
        foreach (Option option in (Option[])[Bucket, Prefix, AdminTarget.Admin, ClusterOptions.Token])
        {
            command.Options.Add(option);
        }

        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var request =
                new SetCacheDefaultRequest(parsed.GetValue(Bucket)!, parsed.GetValue(Prefix) ?? "", value(parsed));
            await target.PrintAsync(CacheApi.Set, request, token);
            io.Result.Set("bucket", request.Bucket);
            io.Result.Set("prefix", request.Prefix);
            return 0;
        });
        return command;
    }

    private static Command Listing(ControlStreams io)
    {
        var command = new Command("list", "List the defaults of a bucket.")
        {
            Bucket, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var (list, _) = await target.CallAsync(CacheApi.List, new(parsed.GetValue(Bucket)!), token);
            foreach (CacheDefaultLine line in list.Defaults)
            {
                io.Output.WriteLine($"{line.Prefix}*  {line.CacheControl}");
            }

            io.Result.Set("defaults", list.Defaults);
            return 0;
        });
        return command;
    }
}
