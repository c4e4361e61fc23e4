using Ambry.Admin.Api;
using Ambry.Admin.Status;
using Ambry.Feed;
using Ambry.Feed.Failures;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Import;
using Ambry.Metadata;

namespace Ambry.Admin.Jobs;

/// <summary>Accepts what stayed behind at MinIO, and sends the held deletions. It may be repeated.</summary>
internal sealed class MoveConfirmation(ImportServices services, TargetHost host)
{
    private const string Kind = "import confirm";
    private const int FindingsMax = 20;

    public JobPlan Plan => new(Kind, RunAsync) { Claim = Kind };

    /// <summary>The findings for the status.</summary>
    public static async Task<IEnumerable<StatusFinding>> AskAsync(INodeComponents node, CancellationToken token)
    {
        string[] open = node is { Imports: { } imports, Targets: { } targets }
            ? await new MoveConfirmation(imports, targets).ListOpenAsync(token)
            : [];
        return open.Take(FindingsMax).Select(line => Findings.Attention(
            "move",
            line,
            "Review `ambryctl import status`. Once you stay with this store, run `ambryctl import confirm --yes`.",
            "minio-settings.md#confirm-the-move"));
    }

    /// <summary>The sentences that the job would settle.</summary>
    public async Task<string[]> ListOpenAsync(CancellationToken token)
    {
        List<string> buckets = await ListHoldingAsync(token);
        string[] held = buckets is []
            ? []
            : [$"The replication of the {Findings.Name("bucket", buckets)} came from MinIO, and holds its deletions"];
        return [.. held, .. (await services.Leftovers.ListOpenAsync(token)).Select(one => one.Line)];
    }

    /// <summary>All buckets of a site replication share one target, so the rules decide.</summary>
    private async Task<List<string>> ListHoldingAsync(CancellationToken token)
    {
        var holding = (await ListTargetsAsync(token)).Where(one => one.Minio!.HoldsDeletions == true).ToList();
        List<string> names = [];
        foreach (BucketRecord bucket in holding is [] ? [] : await services.Metadata.ListBucketsAsync(token))
        {
            if (await ReplicatedBucket.FindAsync(services.Metadata, bucket, token) is { } source
                && holding.Exists(target => source.Names(target.Name)))
            {
                names.Add(bucket.Name);
            }
        }

        return names;
    }

    private async Task<IEnumerable<TargetDefinition>> ListTargetsAsync(CancellationToken token) => !host.Feed.IsOn
        ? []
        : (await host.Services.Catalog.ListAsync(token)).Where(one => one.Minio?.HoldsDeletions is not null);

    private async Task<JobResult> RunAsync(AdminJob job, CancellationToken token)
    {
        (await services.Leftovers.ListOpenAsync(token)).ForEach(one => job.Find($"accepted: {one.Line}"));
        await services.Leftovers.AcceptAsync(token);
        (long sent, long failed) = (0, 0);
        foreach (TargetDefinition target in await ListTargetsAsync(token))
        {
            await HeldDeletions.ReleaseAsync(host, target, Count, token);
        }

        return new JobResult(
            failed == 0,
            "the move is confirmed" + (failed == 0 ? "" : $", but {failed} deletions have failed; run it again"));

        void Count(FailedItem item)
        {
            if (item.State == ItemState.Delivered)
            {
                job.Count("deletions sent", ++sent);
                return;
            }

            job.Count(ImportCounters.Problems, ++failed);
            job.Find($"problem: {item.Bucket}/{item.Key}: {item.Cause}");
        }
    }
}
