using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>Backups of the whole store in a folder or another S3 store.</summary>
public static class FullBackupApi
{
    public const string EveryDefault = "24h";

    public const string KeepDefault = "7d,4w,12m";

    public static readonly AdminOperation<NoRequest, FullBackupList> List = new(
        "GET /backups",
        "ambry:GetBackupStatus",
        OperatorRight.Read,
        "Lists the backups of the whole store with their kept runs, progress and failures; gateways only.")
    {
        Page = "backup.md",
    };

    public static readonly AdminOperation<NoRequest, TextLine> CreateKey = new(
        "POST /backup-key",
        "ambry:AddBackup",
        OperatorRight.Operate,
        "Returns a new key for a backup, and stores nothing.");

    public static readonly AdminOperation<AddBackupRequest, TextLine> Add = new(
        "POST /backups/{name}",
        "ambry:AddBackup",
        OperatorRight.Operate,
        "Checks and marks the target, and adds a backup or replaces its options; gateways only.")
    {
        BodyBytesMax = 1024 * 1024,
        Timeout = TimeSpan.FromMinutes(5),
    };

    public static readonly AdminOperation<RunBackupRequest, JobReport> Run = new(
        "POST /backups/{name}/run",
        "ambry:RunBackup",
        OperatorRight.Operate,
        "Starts a job that backs up now, after the run that is in progress.");

    public static readonly AdminOperation<FullBackupRequest, JobReport> Verify = new(
        "POST /backups/{name}/verify",
        "ambry:VerifyBackup",
        OperatorRight.Operate,
        "Starts a job that reads and checks everything at the target.");

    public static readonly AdminOperation<ForgetRunsRequest, JobReport> Forget = new(
        "POST /backups/{name}/forget",
        "ambry:ForgetBackup",
        OperatorRight.Operate,
        "Starts a job that deletes runs from the target.");

    public static readonly AdminOperation<FullBackupRequest, TextLine> Remove = new(
        "DELETE /backups/{name}",
        "ambry:RemoveBackup",
        OperatorRight.Operate,
        "Ends a backup and deletes its secrets here. Its files stay at the target.");
}

public sealed record FullBackupRequest(string Name);

/// <param name="Compact">Stores anew every pack that has content of versions that are gone.</param>
public sealed record RunBackupRequest(string Name, bool Compact = false);

/// <param name="Runs">Their numbers, separated by commas.</param>
public sealed record ForgetRunsRequest(string Name, string Runs);

/// <param name="Target">The URL of a bucket with a prefix, or the absolute path of a folder on the server.</param>
/// <param name="Key">An age identity.</param>
public sealed record AddBackupRequest(string Name, string Target, string Key)
{
    public string? AccessKey { get; init; }

    public string? SecretKey { get; init; }

    /// <summary>PEM certificates that replace the system's roots for this target.</summary>
    public string? Authority { get; init; }

    /// <summary>A duration such as 24h; 0s for no schedule.</summary>
    public string? Every { get; init; }

    /// <summary>How many days, weeks and months keep a run, such as 7d,4w,12m.</summary>
    public string? Keep { get; init; }

    /// <summary>How long the target's object lock protects each run, such as 30d; 0s for no lock.</summary>
    public string? Lock { get; init; }

    /// <summary>Bytes per second, such as 20MiB.</summary>
    public string? Bandwidth { get; init; }

    /// <summary>What may be left out: handles.</summary>
    public IReadOnlyList<string>? Waive { get; init; }

    /// <summary>Continues the runs that another store, or this one before a rollback, has left at the target.</summary>
    public bool TakeOver { get; init; }

    public override string ToString() => $"backup {Name}";
}

public sealed record FullBackupList(IReadOnlyList<FullBackupLine> Backups);

/// <param name="EverySeconds">0 without a schedule.</param>
/// <param name="Runs">Those that the target keeps, newest first.</param>
/// <param name="Problems">What the status reports about this backup.</param>
public sealed record FullBackupLine(
    string Name,
    string Target,
    long EverySeconds,
    string Keep,
    IReadOnlyList<KeptRunLine> Runs,
    IReadOnlyList<string> Problems)
{
    public long? LockSeconds { get; init; }

    public long? BytesPerSecond { get; init; }

    /// <summary>The moment of the newest good run; null if there is none.</summary>
    public DateTimeOffset? GoodAt { get; init; }

    /// <summary>Null unless a run is in progress, or was interrupted and will continue.</summary>
    public RunProgressLine? Running { get; init; }

    /// <summary>Why the last run or the last check failed; null if neither did.</summary>
    public string? Failure { get; init; }

    public DateTimeOffset? FailedAt { get; init; }
}

/// <param name="Result">good, inexact, incomplete or damaged.</param>
/// <param name="Bytes">The stored size of its versions.</param>
public sealed record KeptRunLine(long Run, DateTimeOffset Moment, string Result, long Versions, long Bytes)
{
    /// <summary>True for a run that a take-over exempts from the retention; otherwise null.</summary>
    public bool? IsInherited { get; init; }
}

/// <param name="Versions">Those that the run has passed, of <paramref name="TotalVersions"/>.</param>
public sealed record RunProgressLine(
    long Run, DateTimeOffset StartedAt, long Versions, long TotalVersions, long CopiedBytes);

[JsonSerializable(typeof(FullBackupRequest))]
[JsonSerializable(typeof(RunBackupRequest))]
[JsonSerializable(typeof(ForgetRunsRequest))]
[JsonSerializable(typeof(AddBackupRequest))]
[JsonSerializable(typeof(FullBackupList))]
internal sealed partial class FullBackupJson : JsonSerializerContext;
