using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>Backups of the metadata store: as a download, and on the data disks.</summary>
public static class BackupApi
{
    public static readonly AdminOperation<NoRequest, Download> Stream = new(
        "GET /mapping/backup",
        "ambry:BackUpMapping",
        OperatorRight.Operate,
        "Streams a backup, one at a time. A failure aborts the response.")
    {
        Page = "backup.md",
        ContentType = "application/octet-stream",

        // The server disconnects a stalled client much sooner.
        Timeout = TimeSpan.FromHours(24),
    };

    public static readonly AdminOperation<NoRequest, BackupList> List = new(
        "GET /mapping/backups",
        "ambry:ListBackups",
        OperatorRight.Read,
        "Lists this store's backups on the data disks, newest first.")
    {
        Page = "backup.md#automatic-backups",
    };

    public static readonly AdminOperation<NoRequest, JobReport> Take = new(
        "POST /mapping/backups/take",
        "ambry:BackUpMapping",
        OperatorRight.Operate,
        "Starts a job that takes a backup on the data disks.");

    public static readonly AdminOperation<NoRequest, JobReport> Find = new(
        "POST /mapping/backups/find",
        "ambry:FindBackups",
        OperatorRight.Operate,
        "Starts a job that finds all backups, also those of earlier stores.");

    public static readonly AdminOperation<DeleteBackupRequest, TextLine> Delete = new(
        "DELETE /mapping/backups/{id}", "ambry:DeleteBackup", OperatorRight.Operate, "Deletes a backup.");
}

/// <param name="IntervalSeconds">0 when this process takes no automatic backups.</param>
/// <param name="CurrentAt">When the newest backup last equalled the store.</param>
/// <param name="Fault">Why the last attempt failed; null if it did not.</param>
public sealed record BackupList(
    long IntervalSeconds,
    int KeptMax,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? CurrentAt,
    string? Fault,
    IReadOnlyList<ListedBackup> Backups);

public sealed record ListedBackup(string Id, DateTimeOffset TakenAt, long Items, long Bytes);

public sealed record DeleteBackupRequest(string Id);

[JsonSerializable(typeof(BackupList))]
[JsonSerializable(typeof(DeleteBackupRequest))]
internal sealed partial class BackupJson : JsonSerializerContext;
