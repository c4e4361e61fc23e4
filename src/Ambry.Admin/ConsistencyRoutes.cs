using Ambry.Admin.Jobs;
using Ambry.Configuration;

namespace Ambry.Admin;

/// <summary>
/// POST /mapping/verify?bucket=…&amp;content=true, POST /mapping/orphans?delete=true&amp;minAge=2d&amp;giveUp=ID,ID and
/// POST /mapping/rebuild start jobs that compare keys with blobs.
/// </summary>
internal static class ConsistencyRoutes
{
    private const StringSplitOptions Trimmed = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;

    private const string NoGateway =
        "keys and blobs are compared by a process that serves S3: ask a gateway, when it is ready";

    /// <param name="consistency">Null until it is ready, and where no S3 is served.</param>
    /// <param name="jobs">Null until the process is open.</param>
    public static IEnumerable<AdminRoute> Create(Func<ConsistencyJobs?> consistency, Func<AdminJobs?> jobs)
    {
        yield return Starting("verify", (call, open) =>
            (open.Verify(call.Context.Request.Query["bucket"], IsTrue(call, "content")), ""));
        yield return Starting("orphans", ScanGarbage);
        yield return Starting("rebuild", (call, open) => (open.Rebuild(IsTrue(call, "dryRun")), ""));

        AdminRoute Starting(string kind, Func<AdminCall, ConsistencyJobs, (JobPlan? Plan, string Refusal)> work) =>
            JobRoutes.Starting($"/mapping/{kind}", jobs, call => consistency() is { } open
                ? work(call, open)
                : (null, NoGateway));
    }

    private static (JobPlan? Plan, string Refusal) ScanGarbage(AdminCall call, ConsistencyJobs open)
    {
        TimeSpan? minAge = null;
        if (call.Context.Request.Query["minAge"] is { Count: > 0 } given)
        {
            if (!Quantity.TryParseDuration(given.ToString(), out TimeSpan age) || age < TimeSpan.FromHours(1))
            {
                return (null, "minAge has to be a duration of an hour or more, such as 2d");
            }

            minAge = age;
        }

        var givenUp = new HashSet<Guid>();
        foreach (string item in call.Context.Request.Query["giveUp"].ToString().Split(',', Trimmed))
        {
            if (!Guid.TryParse(item, out Guid generation))
            {
                return (null, "giveUp has to be generations, as the answer without it names them");
            }

            givenUp.Add(generation);
        }

        return (open.ScanGarbage(IsTrue(call, "delete"), minAge, [.. givenUp]), "");
    }

    private static bool IsTrue(AdminCall call, string name) => call.Context.Request.Query[name] == "true";
}
