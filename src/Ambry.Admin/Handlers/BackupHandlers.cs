using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Metadata;
using Ambry.Objects.Backups;
using Ambry.Protocol;

namespace Ambry.Admin.Handlers;

internal static class BackupHandlers
{
    private const string NotHere = "backups are kept by metadata replicas: ask one, when it is ready";

    public static readonly AdminHandler Stream = AdminHandler.Immediate(BackupApi.Stream, (call, _) =>
    {
        var store = (IMetadataBackup)MetadataHandlers.StoreOf(call);
        var busy = new AdminException(AdminError.Conflict("a backup is being read from here already"));

        // HEAD gets the answer of GET, but starts no download.
        return call.Process.BackupGate.CurrentCount == 0 ? throw busy : new Download(async (target, token) =>
        {
            if (!await call.Process.BackupGate.WaitAsync(TimeSpan.Zero, token))
            {
                throw busy;
            }

            try
            {
                await store.BackupAsync(target, name: null, token);
            }
            finally
            {
                call.Process.BackupGate.Release();
            }
        });
    });

    public static readonly AdminHandler List = AdminHandler.Of(BackupApi.List, async (call, _) =>
    {
        BackupWorker backups = BackupsOf(call, AdminStatus.Unavailable);
        BackupCatalog catalog = await backups.ReadCatalogAsync(call.Token);
        return new BackupList(
            (long)backups.Services.Interval.TotalSeconds,
            backups.Services.KeptMax,
            catalog.CurrentAt,
            catalog.Fault,
            [.. catalog.Backups.Reverse().Select(ToListed)]);
    });

    public static readonly AdminHandler Take = JobHandlers.Starting(
        BackupApi.Take, (call, _) => new BackupJobs(BackupsOf(call, AdminStatus.NotFound)).Take());

    public static readonly AdminHandler Find = JobHandlers.Starting(
        BackupApi.Find, (call, _) => new BackupJobs(BackupsOf(call, AdminStatus.NotFound)).Find());

    public static readonly AdminHandler Delete = AdminHandler.Of(BackupApi.Delete, async (call, request) =>
    {
        BackupWorker backups = BackupsOf(call, AdminStatus.Unavailable);
        return BlobId.TryParse(request.Id, out BlobId blob) && await backups.TryDeleteAsync(blob, call.Token)
            ? new TextLine("deleted")
            : AdminError.NotFound("there is no such backup; see 'ambryctl mapping backups find'");
    });

    private static BackupWorker BackupsOf(AdminContext call, AdminStatus absent) =>
        call.Process.OfStore(node => node.Maintenance?.Backups, new AdminError(absent, NotHere));

    private static ListedBackup ToListed(StoredBackup backup) =>
        new(backup.Blob, backup.Label.TakenAt, backup.Label.Items, backup.SizeBytes);
}
