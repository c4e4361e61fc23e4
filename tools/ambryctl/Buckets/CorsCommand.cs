using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;

namespace Ambry.Control.Buckets;

/// <summary>
/// `ambryctl cors`: generates the CORS rules that a bucket needs. Any other rules are set through S3.
/// </summary>
internal static class CorsCommand
{
    private static readonly Option<string> Bucket = new("--bucket")
    {
        Description = "The bucket.",
        HelpName = "NAME",
        Required = true,
    };

    private static readonly Option<string[]> Origin = new("--origin")
    {
        Description = "The origin of the pages, as https://app.example or https://*.app.example; may be repeated.",
        HelpName = "ORIGIN",
        Required = true,
    };

    [TopLevelVerb("cors")]
    public static Command Create(ControlStreams io)
    {
        var command = new Command("cors", "Which web pages may use a bucket.");
        command.Subcommands.Add(AllowUploads(io));
        return command;
    }

    private static Command AllowUploads(ControlStreams io)
    {
        var command = new Command(
            "allow-uploads",
            "Let pages upload into a bucket, and read what it answers. They still need signed requests. Other rules of "
            + "the bucket stay.")
        {
            Bucket, Origin, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var request = new AllowUploadsRequest(parsed.GetValue(Bucket)!, parsed.GetValue(Origin)!);
            await target.PrintAsync(CorsApi.AllowUploads, request, token);
            io.Result.Set("bucket", request.Bucket);
            io.Result.Set("origins", request.Origins);
            return 0;
        });
        return command;
    }
}
