using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The effect of a bucket's lifecycle rules. The rules are set through S3.</summary>
public static class LifecycleApi
{
    public const int DaysMax = 36_500;

    public static readonly AdminOperation<LifecycleReportRequest, LifecycleReport> GetReport = new(
        "GET /buckets/{bucket}/lifecycle",
        "ambry:GetLifecycleReport",
        OperatorRight.Read,
        "Returns the latest pass and the items that each rule has removed; gateways only.")
    {
        Page = "../lifecycle.md",
    };

    public static readonly AdminOperation<LifecycleDryRunRequest, JobReport> DryRun = new(
        "POST /buckets/{bucket}/lifecycle/dry-run",
        "ambry:TryLifecycle",
        OperatorRight.Operate,
        "Starts a job that counts the items that are due; gateways only.")
    {
        Malformed = AdminError.NotFound($"days must be a number from 0 to {DaysMax}"),
    };
}

public sealed record LifecycleReportRequest(string Bucket);

/// <param name="StartedAt">Null before the first pass.</param>
public sealed record LifecycleReport(
    DateTimeOffset? StartedAt, DateTimeOffset? FinishedAt, long Scanned, IReadOnlyList<LifecycleRemoval> Removed);

/// <param name="Pass">When the pass started.</param>
public sealed record LifecycleRemoval(DateTimeOffset Pass, string Rule, string Kind, long Count, long Bytes);

/// <param name="Days">How far the run looks ahead.</param>
/// <param name="Disabled">Whether disabled rules count as enabled.</param>
public sealed record LifecycleDryRunRequest(string Bucket, long Days, bool Disabled);

[JsonSerializable(typeof(LifecycleReportRequest))]
[JsonSerializable(typeof(LifecycleReport))]
[JsonSerializable(typeof(LifecycleDryRunRequest))]
internal sealed partial class LifecycleJson : JsonSerializerContext;
