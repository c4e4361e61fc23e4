using Ambry.Backup.Restore;
using Ambry.Backup.Runs;
using Ambry.Backup.Settings;
using Ambry.Backup.Targets;
using Ambry.Configuration;
using Ambry.Gateway.Events;
using Ambry.Import;
using Ambry.Node;
using Ambry.Node.Workers;

namespace Ambry.Host.Components;

/// <summary>Runs a gateway's backups of the whole store.</summary>
internal static class BackupComponent
{
    private static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(2)).OrUntilWork();

    public static TargetOpener OpenerOf(NodeContext node) =>
        new(node.Options.Backup.Folders, node.Machine.Files, node.Options.Outbound, node.Time)
        {
            DataFolders = node.Options.Folders,
            Refusal = node.Options.Fork is null ? null : Configuration.StoreFork.Refusal,
        };

    /// <param name="imports">With its gateway.</param>
    public static FullBackupWorker Open(
        ComponentLifetime parts, S3ComponentSetup setup, ImportServices imports, ITargetDirectory targets)
    {
        NodeContext node = setup.Node;
        TargetOpener opener = OpenerOf(node);
        var restores = new BackupRestores(
            imports, targets, setup.Seal!, (address, token) => opener.OpenAsync(address, TargetUse.Read, 0, token));
        imports.Restores = restores;
        var services = new BackupServices(
            imports.Metadata,
            setup.Router,
            setup.Seal!,
            opener.OpenAsync,
            setup.Home!,
            node.Ids,
            node.Time,
            node.Logs.CreateLogger("Ambry.Backup"))
        {
            IsShared = node.Options.SharesMetadata,
            ServesHandles = node.Options.Handle is not null,
            Root = () => setup.Root?.Invoke() is { } root ? new RootKeys(root.AccessKey, root.SecretKey) : null,
            Tune = options => options.Within(MemoryBudget.OfProcess.HeapBytes),
            ListRestoredAsync = restores.ListPinnedAsync,
            FindDoubtAsync = async token =>
                await imports.Misreads.RefreshAsync(token) is (_, { HasEnded: false } or { Wrong: > 0 })
                    ? "objects that release 0.4.0 may have misread are not repaired yet; see 'ambryctl status'"
                    : null,
            WatchClients = imports.Gateway.Load.Watch,
        };
        FullBackupWorker worker = parts.Own(new FullBackupWorker(new BackupRunner(services)));
        restores.OwnBackups = worker.Runner.Catalog;
        parts.Drive("full backups", worker.RunOnceAsync, Interval, node.Time, node.WorkerLog);
        return worker;
    }
}
