using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>Imports from another S3 store or from a folder.</summary>
public static class ImportApi
{
    public const int ParallelDefault = 32;

    public const int ParallelMax = 256;

    public static readonly AdminOperation<StartImportRequest, JobReport> Start = new(
        "POST /imports",
        "ambry:StartImport",
        OperatorRight.Operate,
        "Checks the source's keys, and starts a job that plans, copies and compares; gateways only.")
    {
        Page = "import.md",
        BodyBytesMax = 1024 * 1024,
    };

    public static readonly AdminOperation<NoRequest, ImportList> List = new(
        "GET /imports",
        "ambry:ListImports",
        OperatorRight.Read,
        "Lists the imports that are not complete; gateways only.");

    public static readonly AdminOperation<FinishImportRequest, JobReport> Finish = new(
        "POST /imports/{name}/finish",
        "ambry:FinishImport",
        OperatorRight.Operate,
        "Starts a job that compares, and ends the import and its fall-back unless something is missing.");

    public static readonly AdminOperation<NoRequest, JobReport> Free = new(
        "POST /imports/free",
        "ambry:FreeImportedDrives",
        OperatorRight.Operate,
        "Starts a job that removes MinIO's files from the server's drives, each after its copy is compared.")
    {
        Page = "minio-drives.md",
    };

    public static readonly AdminOperation<NoRequest, JobReport> Confirm = new(
        "POST /imports/confirm",
        "ambry:ConfirmImport",
        OperatorRight.Operate,
        "Starts a job that accepts what stayed behind at MinIO, and lets imported rules replicate deletions.")
    {
        Page = "minio-settings.md",
    };
}

/// <param name="Force">Ends the import without a comparison, and gives up whatever is missing.</param>
public sealed record FinishImportRequest(string Name, bool Force = false);

public sealed record ImportList(IReadOnlyList<ImportLine> Imports)
{
    /// <summary>Whether the server has started on drives that have MinIO's files.</summary>
    public bool? IsOnDrives { get; init; }

    /// <summary>A sentence for each thing that waits for the confirmation of the move.</summary>
    public IReadOnlyList<string>? Unconfirmed { get; init; }
}

/// <param name="FallbackSince">Null unless its buckets fall back to the source.</param>
/// <param name="Job">Its newest job in this process, without the findings.</param>
public sealed record ImportLine(
    string Name, string From, IReadOnlyList<string> Buckets, DateTimeOffset? FallbackSince, JobReport? Job)
{
    /// <summary>Of its last job that has ended, in any process.</summary>
    public long? Problems { get; init; }

    /// <summary>The differences that this job has accepted.</summary>
    public long? Waived { get; init; }

    /// <summary>Why it stands still, and what to do.</summary>
    public string? Hindrance { get; init; }
}

[JsonSerializable(typeof(StartImportRequest))]
[JsonSerializable(typeof(FinishImportRequest))]
[JsonSerializable(typeof(ImportList))]
internal sealed partial class ImportJson : JsonSerializerContext;
