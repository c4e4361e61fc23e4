using Ambry.Admin.Api;
using Ambry.Node.DiskSets;
using Ambry.Testing.Simulation;

namespace Ambry.Simulator.Store;

/// <summary>An operator's `ambryctl` for one world. It asks any process that serves.</summary>
internal sealed class StoreAdmin(SimWorld world)
{
    /// <summary>Longer than every back-off, lease and grace period that a repair waits for.</summary>
    private static readonly TimeSpan SettleLimit = TimeSpan.FromMinutes(8);

    /// <summary>These stay for a time after their cause, so that an operator sees them.</summary>
    private static readonly string[] Afterglow = ["serverErrors", "job", "metadataDisk", "accessLog", "corruption"];

    /// <summary>The kinds of findings that the run has caused on purpose, and that nothing mends.</summary>
    public List<string> Standing { get; } = [];

    /// <summary>The kinds of findings that may come and go.</summary>
    public List<string> Tolerated { get; } = [];

    public static string Describe(StatusSummary? status) => status is null
        ? "no status"
        : $"{status.Verdict}, {status.Tolerance?.Text} {status.Progress} "
            + string.Join("; ", status.Findings.Select(finding => $"{finding.Kind}: {finding.Problem}"));

    /// <summary>Returns null if no process answers, or the operation is refused.</summary>
    public async Task<TResponse?> TryCallAsync<TRequest, TResponse>(
        AdminOperation<TRequest, TResponse> operation, TRequest request, SimProcess? process = null)
        where TRequest : class
        where TResponse : class
    {
        try
        {
            if ((process ?? PickRunning()) is not { } asked)
            {
                return null;
            }

            AdminResult<TResponse> result = await asked.CallAsync(operation, request);
            StoreRun.Demand(result.Status != AdminStatus.Failed, $"{operation.Template} has failed.");
            if (result.Error is { } error)
            {
                world.Run.Write($"{operation.Template}: {error}");
            }

            return result.Value;
        }
        catch (ProcessEndedException)
        {
            return null;
        }
    }

    /// <summary>Asks for the status, and checks that it hides no standing problem.</summary>
    public async Task<StatusSummary?> AskAsync(SimProcess? process = null)
    {
        process ??= PickRunning();
        bool isOpen = process?.Node?.S3 is not null;
        StatusSummary? status = await TryCallAsync(StatusApi.Get, new NoRequest(), process);
        string[] kinds = [.. status?.Findings.Select(finding => finding.Kind) ?? []];
        world.Run.Note($"status {status?.Verdict} {status?.Tolerance?.State} {string.Join(' ', kinds)}");
        StoreRun.Demand(
            status is null || !isOpen || !Standing.Except(kinds).Any()
                || kinds.Intersect(["notChecked", "noLeader", "metadataUnknown"]).Any(),
            $"The status reports neither {string.Join(", ", Standing)} nor a missing check: {Describe(status)}");
        return status;
    }

    /// <summary>Waits until all replicas are in sync, nothing moves, and no finding has a present cause.</summary>
    public Task<StatusSummary> SettleAsync(params string[] accepted) =>
        UntilAsync(status => IsSettled(status, accepted), "settle");

    /// <summary>Asks every process, because each has a view of its own.</summary>
    public async Task AwaitWellAsync(params string[] accepted)
    {
        foreach (SimProcess process in world.Serving.ToList())
        {
            await UntilAsync(status => !ProblemsOf(status).Except(accepted).Any(), "become well", process);
        }
    }

    /// <param name="accepted">The kinds of findings that may stay.</param>
    public bool IsSettled(StatusSummary status, params string[] accepted) =>
        status is { Tolerance.InSync: true, Progress: null }
        && !ProblemsOf(status).Except([.. Afterglow, .. Tolerated, .. Standing, .. accepted]).Any();

    /// <exception cref="SimulationFault">The status does not get there.</exception>
    public async Task<StatusSummary> UntilAsync(Func<StatusSummary, bool> holds, string goal, SimProcess? asked = null)
    {
        TimeSpan began = world.Time.Elapsed;
        for (double pause = 0.5; ; pause = Math.Min(pause * 1.5, 30))
        {
            StatusSummary? status = await AskAsync(asked);
            if (status is not null && holds(status))
            {
                return status;
            }

            StoreRun.Demand(world.Time.Elapsed - began < SettleLimit, $"The store does not {goal}: {Describe(status)}");
            await world.WaitAsync(pause);
        }
    }

    /// <summary>Starts a job and waits for its end. Returns null if it is refused, or its process ends.</summary>
    public async Task<JobReport?> TryRunAsync<TRequest>(AdminOperation<TRequest, JobReport> operation, TRequest request)
        where TRequest : class
    {
        SimProcess? process = PickRunning();
        TimeSpan began = world.Time.Elapsed;
        JobReport? job = await TryCallAsync(operation, request, process);
        while (job is { IsRunning: true })
        {
            StoreRun.Demand(world.Time.Elapsed - began < SettleLimit, $"The job {job.Kind} does not end.");
            job = await TryCallAsync(JobApi.Get, new GetJobRequest(job.Id, "20s"), process);
        }

        if (job is not null)
        {
            var details = job.Counters.Where(one => one.Value != 0).Select(one => $"{one}").Concat(job.Findings);
            world.Run.Write($"job {job.Kind} {job.State}: {job.Line} {string.Join("; ", details)}");
        }

        return job;
    }

    /// <exception cref="SimulationFault">A store without faults does not finish the job.</exception>
    public async Task<JobReport> RunAsync<TRequest>(AdminOperation<TRequest, JobReport> operation, TRequest request)
        where TRequest : class
    {
        JobReport? job = null;
        for (int tries = 0; tries < 5 && job is not { IsClean: true }; tries++)
        {
            await world.WaitAsync(5 * tries);
            job = await TryRunAsync(operation, request);
        }

        return job is { IsClean: true } ? job : throw new SimulationFault($"{operation.Template} ends: {job?.Line}");
    }

    /// <summary>These tiny disks soon have as many cooled partitions as they may, and a retired one stays in.</summary>
    private static IEnumerable<string> ProblemsOf(StatusSummary status) =>
        from finding in status.Findings
        where finding.Kind != "tierLimit" && !finding.Problem.Contains(SetRules.Retired, StringComparison.Ordinal)
            && !finding.Problem.Contains(SetRules.RetiredAndEmpty, StringComparison.Ordinal)
        select finding.Kind;

    private SimProcess? PickRunning() =>
        world.Serving.Where(process => process.Clock.Running.IsCompleted).ToList() is [_, ..] running
            ? world.Pick(running)
            : null;
}
