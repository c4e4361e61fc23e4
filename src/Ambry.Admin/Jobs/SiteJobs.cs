using System.Text;
using Ambry.Sites;
using Ambry.Sites.Checks;

namespace Ambry.Admin.Jobs;

/// <summary>The jobs that check a site against its peers. Neither resumes after a restart. Stateless.</summary>
internal sealed class SiteJobs(SiteNode sites)
{
    private const string VerifyKind = "site verify";
    private const string RepairKind = "site repair";

    public JobPlan Verify(string? peer, TimeSpan wait) =>
        new(VerifyKind, (job, token) => VerifyAsync(job, peer, wait, token)) { Claim = $"{VerifyKind} {peer}" };

    public JobPlan Repair(string? bucket, string prefix) =>
        new(RepairKind, (job, token) => RepairAsync(job, bucket, prefix, token)) { Claim = $"{RepairKind} {bucket}" };

    private static void List(AdminJob job, IEnumerable<Difference> differences)
    {
        foreach (Difference one in differences)
        {
            job.Find($"{one.Bucket}/{one.Key} version {one.VersionId}: {one.Kind}");
        }
    }

    private async Task<JobResult> VerifyAsync(AdminJob job, string? peer, TimeSpan wait, CancellationToken token)
    {
        Dictionary<string, long> different = [];
        var results = await sites.Verification.RunAsync(peer, wait, Count, token);
        foreach (PeerComparison result in results)
        {
            Count(result);
            foreach (string line in result.Others)
            {
                job.Find(line);
            }

            List(job, result.Listed);
        }

        string[] behind = [.. results.Where(one => !one.IsCaughtUp).Select(one => one.Peer)];
        return different.Values.Sum() == 0 ? new JobResult(IsClean: true, "the sites have the same versions")
            : results.Any(one => one.Others.Count > 0)
                ? new JobResult(IsClean: false, "the sites differ; see 'site status' at each")
            : behind.Length == 0 ? new JobResult(IsClean: false, "the sites differ; run 'site compare' at each")
            : new JobResult(
                IsClean: false,
                $"changes to or from {string.Join(", ", behind)} were still on their way; see 'site status'");

        void Count(PeerComparison result)
        {
            different[result.Peer] = result.Different;
            job.Count("versions here", result.Here);
            job.Count($"versions at {result.Peer}", result.There);
            job.Count("differences", different.Values.Sum());
        }
    }

    private async Task<JobResult> RepairAsync(AdminJob job, string? bucket, string prefix, CancellationToken token)
    {
        RepairResult end = await sites.Repair.RunAsync(bucket, Encoding.UTF8.GetBytes(prefix), Count, token);
        Count(end);
        List(job, end.Listed);
        return end.Unrepaired == 0
            ? new JobResult(IsClean: true, "every checked version is readable")
            : new JobResult(IsClean: false, "no peer has supplied the content of some versions");

        void Count(RepairResult result)
        {
            job.Count("checked", result.Checked);
            job.Count("checked bytes", result.CheckedBytes);
            job.Count("repaired", result.Repaired);
            job.Count("unrepaired", result.Unrepaired);
        }
    }
}
