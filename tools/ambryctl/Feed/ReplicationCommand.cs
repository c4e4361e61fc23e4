using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Protocol;

namespace Ambry.Control.Feed;

/// <summary>`ambryctl replication`: reports and restarts the replication of buckets to other stores.</summary>
internal static class ReplicationCommand
{
    private const int FailuresMax = 1000;

    private static readonly Argument<string> Bucket = new("BUCKET") { Description = "The source bucket." };

    private static readonly Argument<string> Target = new("TARGET") { Description = "A target of the type s3." };

    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Even if keys with a mere s3:* have written replicas, which are then refused.",
    };

    [TopLevelVerb("replication")]
    public static Command Create(ControlStreams io) => new("replication", "Follow the copying of buckets to targets.")
    {
        FeedVerbs.Calling(
            io,
            new("status", "Count a bucket's versions by status. Exit 1 if any has failed.") { Bucket, FeedVerbs.Json },
            async (parsed, target, token) =>
            {
                ReplicationPage sum = await CountAsync(parsed.GetValue(Bucket)!, target, io, token);
                io.Output.WriteLine(parsed.GetValue(FeedVerbs.Json) ? Formats.ToJson(sum) : Describe(sum));
                return sum.Failed > 0 ? ControlLine.Failed : 0;
            }),
        FeedVerbs.Printing(
            io,
            new("resync", "Scan the buckets of a target now, for failed versions and hidden keys.") { Target },
            TargetApi.Resync,
            parsed => new(parsed.GetValue(Target)!)),
        FeedVerbs.Printing(
            io,
            new("confirm", "Accept a bucket's rules, whose authors may lack the rights for them.") { Bucket, Force },
            TargetApi.ConfirmRules,
            parsed => new(parsed.GetValue(Bucket)!, parsed.GetValue(Force) ? true : null)),
    };

    private static async Task<ReplicationPage> CountAsync(
        string bucket, AdminTarget target, ControlStreams io, CancellationToken token)
    {
        var sum = new ReplicationPage(0, 0, 0, 0, 0, [], null);
        try
        {
            do
            {
                var (page, _) = await target.CallAsync(TargetApi.CountVersions, new(bucket, sum.Next), token);
                sum = new ReplicationPage(
                    sum.Completed + page.Completed,
                    sum.Pending + page.Pending,
                    sum.PendingBytes + page.PendingBytes,
                    sum.Failed + page.Failed,
                    sum.Replicas + page.Replicas,
                    [.. sum.Failures.Concat(page.Failures).Take(FailuresMax)],
                    page.Next)
                {
                    Uncovered = (sum.Uncovered + page.Uncovered) ?? sum.Uncovered ?? page.Uncovered,
                    Warnings = sum.Warnings is null ? page.Warnings : [.. sum.Warnings.Union(page.Warnings ?? [])],
                };
                io.Show($"so far {Summarize(sum)}");
            }
            while (sum.Next is not null);
            return sum;
        }
        finally
        {
            io.Show("");
        }
    }

    private static string Summarize(ReplicationPage sum) =>
        $"{sum.Completed} completed, {sum.Pending} pending ({Formats.Bytes(sum.PendingBytes)}), {sum.Failed} failed, "
        + Formats.Count(sum.Replicas, "replica");

    private static string Describe(ReplicationPage sum) => Summarize(sum)
        + string.Concat(sum.Failures.Select(one => one.Key is "" ? $"\nfailed: {(PlainText)one.Reason}"
            : $"\nfailed: {(PlainText)one.Key} version {(PlainText)one.VersionId}: {(PlainText)one.Reason}"))
        + (sum.Failed > sum.Failures.Count ? $"\nand {sum.Failed - sum.Failures.Count} more" : "")
        + (sum.Uncovered is { } count ? $"\nwarning: no rule sends {Formats.Count(count, "version")}" : "")
        + string.Concat((sum.Warnings ?? []).Select(warning => $"\nwarning: {(PlainText)warning}"));
}
