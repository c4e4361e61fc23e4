using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;

namespace Ambry.Control.Buckets;

/// <summary>`ambryctl bucket slashes`: shows or sets how a bucket treats a leading slash.</summary>
internal static class SlashesCommand
{
    private static readonly Argument<string> Bucket = new("BUCKET") { Description = "The bucket." };

    private static readonly Argument<string?> Choice = new("CHOICE")
    {
        Description = "drop takes /a for the key a, as MinIO does. keep takes them for two keys, as AWS does.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command("slashes", "Show or set whether a bucket drops the leading slashes of keys.")
        {
            Bucket, Choice, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            string bucket = parsed.GetValue(Bucket)!;
            (BucketSlashes now, _) = parsed.GetValue(Choice) is { } choice
                ? await target.CallAsync(SlashApi.Set, new(bucket, choice), token)
                : await target.CallAsync(SlashApi.Get, new(bucket), token);
            io.Output.WriteLine($"{now.Bucket} {now.Slashes}s leading slashes");
            io.Result.Set("bucket", now.Bucket);
            io.Result.Set("slashes", now.Slashes);
            return 0;
        });
        return command;
    }
}
