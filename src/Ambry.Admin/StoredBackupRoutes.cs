using Ambry.Admin.Jobs;
using Ambry.Objects.Backups;
using Ambry.Protocol;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// The backups on the data disks. GET /mapping/backups lists those of this store. POST /mapping/backups/take and
/// /mapping/backups/find start jobs; the latter also finds the backups of earlier stores. DELETE /mapping/backups/{id}
/// deletes one.
/// </summary>
internal static class StoredBackupRoutes
{
    private const string NotHere = "backups are kept by metadata replicas: ask one, when it is ready";

    /// <param name="backups">Null until the metadata store is available, and in a process with only data.</param>
    /// <param name="jobs">Null until the process is open.</param>
    public static IEnumerable<AdminRoute> Create(Func<BackupWorker?> backups, Func<AdminJobs?> jobs)
    {
        yield return new AdminRoute("GET", "/mapping/backups", call => AnswerAsync(call, backups(), ListAsync));
        yield return new AdminRoute("DELETE", "/mapping/backups/{}", call => AnswerAsync(call, backups(), DeleteAsync));
        yield return JobRoutes.Starting(
            "/mapping/backups/take", jobs, _ => (backups() is { } open ? new BackupJobs(open).Take() : null, NotHere));
        yield return JobRoutes.Starting(
            "/mapping/backups/find", jobs, _ => (backups() is { } open ? new BackupJobs(open).Find() : null, NotHere));
    }

    private static async Task AnswerAsync(
        AdminCall call, BackupWorker? backups, Func<AdminCall, BackupWorker, Task> answer)
    {
        try
        {
            await (backups is null
                ? call.LineAsync(StatusCodes.Status503ServiceUnavailable, NotHere)
                : answer(call, backups));
        }
        catch (IOException fault) when (!call.Context.Response.HasStarted)
        {
            await call.LineAsync(StatusCodes.Status503ServiceUnavailable, fault.Message);
        }
    }

    private static async Task ListAsync(AdminCall call, BackupWorker backups)
    {
        BackupCatalog catalog = await backups.ReadCatalogAsync(call.Token);
        await call.JsonAsync(StatusCodes.Status200OK, json =>
        {
            json.WriteNumber("intervalSeconds", (long)backups.Services.Interval.TotalSeconds);
            json.WriteNumber("keptMax", backups.Services.KeptMax);
            if (catalog.CurrentAt is { } currentAt)
            {
                json.WriteString("currentAt", currentAt);
            }

            json.WriteString("fault", catalog.Fault);
            json.WriteStartArray("backups");
            foreach (StoredBackup backup in catalog.Backups.Reverse())
            {
                json.WriteStartObject();
                json.WriteString("id", backup.Blob);
                json.WriteString("takenAt", backup.Label.TakenAt);
                json.WriteNumber("items", backup.Label.Items);
                json.WriteNumber("bytes", backup.SizeBytes);
                json.WriteEndObject();
            }

            json.WriteEndArray();
        });
    }

    private static async Task DeleteAsync(AdminCall call, BackupWorker backups) =>
        await (BlobId.TryParse(call.Names[0], out BlobId blob) && await backups.TryDeleteAsync(blob, call.Token)
            ? call.LineAsync(StatusCodes.Status200OK, "deleted")
            : call.NotFoundAsync("there is no such backup; see 'ambryctl mapping backups find'"));
}
