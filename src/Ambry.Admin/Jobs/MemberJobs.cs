using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Admin.Jobs;

/// <summary>
/// The jobs that change the Raft members or their leaders. They exclude each other. None resumes, because the operator
/// may have changed the members through another process meanwhile.
/// </summary>
internal sealed class MemberJobs(IMetadataAdmin admin)
{
    public JobPlan Add(DataNodeId node) =>
        Plan("add-member", (progress, token) => admin.AddMemberAsync(node, progress, token));

    public JobPlan Remove(DataNodeId node) =>
        Plan("remove-member", (progress, token) => admin.RemoveMemberAsync(node, progress, token));

    public JobPlan Place(int? replicas, IReadOnlyList<DataNodeId> added) => Plan("place", async (progress, token) =>
        await admin.Placements.PlaceAsync(replicas, added, token) is { } refusal
            ? new MetadataChange([], refusal)
            : await admin.Placements.SettleAsync(progress, token));

    public JobPlan Balance() => Plan("balance", admin.BalanceLeadersAsync);

    private static JobPlan Plan(
        string kind, Func<IProgress<MetadataProgress>, CancellationToken, ValueTask<MetadataChange>> change)
    {
        return new JobPlan(kind, RunAsync) { Claim = "members" };

        async Task<JobResult> RunAsync(AdminJob job, CancellationToken token)
        {
            MetadataChange done = await change(new ShardProgress(job), token);
            return done.Failure is { } failure
                ? throw new IOException(failure)
                : new JobResult(IsClean: true, $"{done.DoneShards.Count} shards");
        }
    }

    private sealed class ShardProgress(AdminJob job) : IProgress<MetadataProgress>
    {
        public void Report(MetadataProgress value)
        {
            job.Count("shards", value.Done);
            job.Count("shards of", value.Total);
        }
    }
}
