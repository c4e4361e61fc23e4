using System.Text.Json.Serialization;
using Ambry.Access;
using Ambry.Protocol;

namespace Ambry.Admin.Api;

/// <summary>The jobs and the background workers of a process.</summary>
public static class JobApi
{
    public static readonly AdminOperation<GetJobRequest, JobReport> Get = new(
        "GET /jobs",
        "ambry:ListJobs",
        OperatorRight.Read,
        "Returns a job, by default the one that started last; `wait`, at most 20s, waits for its end.")
    {
        Page = "jobs.md#jobs",
    };

    public static readonly AdminOperation<NoRequest, JobList> List = new(
        "GET /jobs/all",
        "ambry:ListJobs",
        OperatorRight.Read,
        "Lists the running and the last ended jobs, newest first, without their findings.");

    public static readonly AdminOperation<CancelJobRequest, TextLine> Cancel = new(
        "DELETE /jobs/{id}", "ambry:CancelJob", OperatorRight.Operate, "Cancels a job.");

    public static readonly AdminOperation<NoRequest, WorkerList> ListWorkers = new(
        "GET /workers",
        "ambry:ListWorkers",
        OperatorRight.Read,
        "Lists the background workers with their last run, last error and backlog.")
    {
        Page = "jobs.md#workers",
    };
}

/// <param name="Wait">A duration such as 5s.</param>
public sealed record GetJobRequest(string? Id, string? Wait = null);

public sealed record CancelJobRequest(string Id);

/// <summary>A job. An operation that starts one returns it with 202, or 409 while a job excludes it.</summary>
/// <param name="State">running, done, found, failed, cancelled or interrupted.</param>
/// <param name="FindingCount">All findings, including those that are not listed.</param>
public sealed record JobReport(
    string Id,
    string Kind,
    string State,
    DateTimeOffset StartedAt,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? EndedAt,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Line,
    IReadOnlyDictionary<string, long> Counters,
    int FindingCount,
    IReadOnlyList<string> Findings)
{
    public const string Running = "running";

    [JsonIgnore]
    public bool IsRunning => State == Running;

    /// <summary>Whether the job finished and found no problems.</summary>
    [JsonIgnore]
    public bool IsClean => State == "done";
}

public sealed record JobList(IReadOnlyList<JobReport> Jobs);

public sealed record WorkerList(IReadOnlyList<WorkerReport> Workers);

[JsonSerializable(typeof(GetJobRequest))]
[JsonSerializable(typeof(CancelJobRequest))]
[JsonSerializable(typeof(JobList))]
[JsonSerializable(typeof(WorkerList))]
internal sealed partial class JobJson : JsonSerializerContext;
