using Ambry.Backup.Runs;
using Ambry.Backup.Settings;
using Ambry.Backup.Targets;
using Ambry.Import;
using Ambry.Node;
using Ambry.Node.Workers;

namespace Ambry.Host.Components;

/// <summary>Runs a gateway's backups of the whole store.</summary>
internal static class BackupComponent
{
    private static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(2)).OrUntilWork();

    public static TargetOpener OpenerOf(NodeContext node) =>
        new(node.Options.Backup.Folders, node.Machine.Files, node.Options.Outbound, node.Time);

    /// <param name="imports">With its gateway.</param>
    public static FullBackupWorker Open(ComponentLifetime parts, S3ComponentSetup setup, ImportServices imports)
    {
        NodeContext node = setup.Node;
        var services = new BackupServices(
            imports.Metadata,
            setup.Router,
            setup.Seal!,
            OpenerOf(node).OpenAsync,
            setup.Home!,
            node.Ids,
            node.Time,
            node.Logs.CreateLogger("Ambry.Backup"))
        {
            IsShared = node.Options.SharesMetadata,
            ServesHandles = node.Options.Handle is not null,
            Root = () => setup.Root?.Invoke() is { } root ? new RootKeys(root.AccessKey, root.SecretKey) : null,
            WatchClients = imports.Gateway.Load.Watch,
        };
        FullBackupWorker worker = parts.Own(new FullBackupWorker(new BackupRunner(services)));
        parts.Drive("full backups", worker.RunOnceAsync, Interval, node.Time, node.WorkerLog);
        return worker;
    }
}
