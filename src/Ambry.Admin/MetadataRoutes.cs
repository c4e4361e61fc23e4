using Ambry.Admin.Jobs;
using Ambry.Metadata;
using Ambry.Protocol;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// GET /mapping/status returns the state of Raft members and shards. POST /mapping/members/{node}/add, …/remove and
/// /mapping/balance start jobs.
/// </summary>
internal static class MetadataRoutes
{
    private const string NotReplicated = "the metadata store of this process has no members: it is not replicated";

    /// <param name="store">Returns null until the metadata store is available, or if there is none.</param>
    /// <param name="jobs">Returns null until the process is open.</param>
    public static IEnumerable<AdminRoute> Create(Func<ShardedMetadataStore?> store, Func<AdminJobs?> jobs)
    {
        IMetadataAdmin? Admin() => store() as IMetadataAdmin;
        yield return new AdminRoute("GET", "/mapping/status", call => StatusAsync(call, store(), Admin()));
        yield return Members("add", (admin, node, progress, token) => admin.AddMemberAsync(node, progress, token));
        yield return Members(
            "remove", (admin, node, progress, token) => admin.RemoveMemberAsync(node, progress, token));
        yield return JobRoutes.Starting("/mapping/balance", jobs, _ => Admin() is { } admin
            ? (Change("balance", (progress, token) => admin.BalanceLeadersAsync(progress, token)), "")
            : (null, NotReplicated));

        AdminRoute Members(string verb, MemberChange change) =>
            JobRoutes.Starting($"/mapping/members/{{}}/{verb}", jobs, call =>
            {
                if (Admin() is not { } admin)
                {
                    return (null, NotReplicated);
                }

                return Configuration.PeerRoutes.TryNode(call.Names[0], out DataNodeId node)
                    ? (Change($"{verb}-member", (progress, token) => change(admin, node, progress, token)), "")
                    : (null, "a member is HOST:PORT");
            });
    }

    /// <summary>Does not resume: the operator may have changed the members through another process meanwhile.</summary>
    private static JobPlan Change(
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

    private static async Task StatusAsync(AdminCall call, ShardedMetadataStore? store, IMetadataAdmin? admin)
    {
        if (store is null)
        {
            await call.LineAsync(
                StatusCodes.Status503ServiceUnavailable,
                "the metadata store has not answered yet, or there is none here");
        }
        else if (admin is not null)
        {
            MetadataOverview overview = await admin.StatusAsync(call.Token);
            await call.JsonAsync(StatusCodes.Status200OK, json => MetadataStatusText.Write(json, overview));
        }
        else
        {
            await call.JsonAsync(StatusCodes.Status200OK, json => MetadataStatusText.Write(json, store));
        }
    }

    private delegate ValueTask<MetadataChange> MemberChange(
        IMetadataAdmin admin, DataNodeId node, IProgress<MetadataProgress> progress, CancellationToken token);

    private sealed class ShardProgress(AdminJob job) : IProgress<MetadataProgress>
    {
        public void Report(MetadataProgress value)
        {
            job.Count("shards", value.Done);
            job.Count("shards of", value.Total);
        }
    }
}
