using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>Restores from a backup of the whole store.</summary>
public static class BackupRestoreApi
{
    public static readonly AdminOperation<RestoreBackupRequest, JobReport> Start = new(
        "POST /backup-restore",
        "ambry:RestoreBackup",
        OperatorRight.Operate,
        "Starts a job that restores a bucket or a prefix, or a whole backup into a new store; gateways only.")
    {
        Page = "backup.md",
        BodyBytesMax = 1024 * 1024,
        Timeout = TimeSpan.FromMinutes(5),
    };
}

/// <param name="From">The name of a backup of this store, or the URL or the absolute path of a target.</param>
public sealed record RestoreBackupRequest(string From)
{
    /// <summary>BUCKET or BUCKET/PREFIX.</summary>
    public string? Path { get; init; }

    /// <summary>Restores all buckets, users and settings, into a new store.</summary>
    public bool All { get; init; }

    /// <summary>The age identity, for a URL or a path.</summary>
    public string? Key { get; init; }

    public string? AccessKey { get; init; }

    public string? SecretKey { get; init; }

    /// <summary>PEM certificates that replace the system's roots for this target.</summary>
    public string? Authority { get; init; }

    /// <summary>Takes the last backup up to this time, such as 2027-01-31T12:00Z.</summary>
    public string? At { get; init; }

    /// <summary>A new bucket that takes the versions instead.</summary>
    public string? To { get; init; }

    /// <summary>Serves from the backup what is not restored yet.</summary>
    public bool Fallback { get; init; }

    /// <summary>Adds the master keys that the versions need.</summary>
    public bool WithKeys { get; init; }

    public bool DryRun { get; init; }

    public override string ToString() => "restore of a backup";
}

[JsonSerializable(typeof(RestoreBackupRequest))]
internal sealed partial class BackupRestoreJson : JsonSerializerContext;
