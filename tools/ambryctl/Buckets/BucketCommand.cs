using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Control.Credentials;

namespace Ambry.Control.Buckets;

/// <summary>`ambryctl bucket`: shows the buckets of all accounts. They are created and deleted through S3.</summary>
internal static class BucketCommand
{
    [TopLevelVerb("bucket")]
    public static Command Create(ControlStreams io)
    {
        var list = new Command("list", "Show each bucket with its owner, creation time and versioning.")
        {
            UsageCommand.User, AdminTarget.Admin, ClusterOptions.Token, KeyOptions.Json,
        };
        list.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var request = new ListBucketsRequest(parsed.GetValue(UsageCommand.User));
            (BucketList all, string json) = await target.CallAsync(BucketApi.List, request, token);
            var table = new TextTable("NAME", "OWNER", "CREATED", "VERSIONING");
            foreach (ListedBucket bucket in all.Buckets)
            {
                table.Add(bucket.Name, bucket.Account, Formats.Time(bucket.CreatedAt), bucket.Versioning);
            }

            if (parsed.GetValue(KeyOptions.Json))
            {
                io.Output.WriteLine(json);
            }
            else
            {
                await table.PrintAsync(io.Output);
            }

            return 0;
        });
        return new Command("bucket", "The buckets of all accounts.") { list, SlashesCommand.Create(io) };
    }
}
