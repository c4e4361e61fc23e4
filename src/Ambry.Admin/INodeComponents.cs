using Ambry.Admin.Jobs;
using Ambry.Backup.Runs;
using Ambry.Feed;
using Ambry.Gateway;
using Ambry.Gateway.Scanning;
using Ambry.Identity.Iam;
using Ambry.Identity.Secrets;
using Ambry.Import;
using Ambry.Inventory;
using Ambry.Node.AccessLogs;
using Ambry.Node.Cluster;
using Ambry.Node.Credentials;
using Ambry.Node.DiskSets;
using Ambry.Node.Local;
using Ambry.Node.MetadataStore;
using Ambry.Objects.Lifecycle;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Ambry.Sites;

namespace Ambry.Admin;

/// <summary>The components of an open node. One is null while it starts, and where the node lacks its role.</summary>
internal interface INodeComponents
{
    ClusterMapStore Maps { get; }

    SharedClusterMap? SharedMap { get; }

    LocalNodes Local { get; }

    ProcessMetadata MetadataStore { get; }

    SecretSeal Seal { get; }

    AdminJobs Jobs { get; }

    WorkerRegistry Workers { get; }

    AccessLog? AccessLog { get; }

    /// <summary>All open storage nodes of the process. A disk of a set that is out of service has none.</summary>
    IReadOnlyList<StorageNode> StorageNodes { get; }

    /// <summary>All disks of this process's disk set; empty without one.</summary>
    IReadOnlyList<FolderReport> Folders { get; }

    /// <summary>Those of <see cref="Warnings"/> that are about the disk set.</summary>
    IReadOnlyList<string> DiskSetWarnings { get; }

    /// <summary>Null without a disk set.</summary>
    SetGrowth? Growth => null;

    MetadataMaintenance? Maintenance { get; }

    BlobRouter? Router { get; }

    /// <summary>Whether the node has an S3 gateway, which may still be starting.</summary>
    bool ServesS3 { get; }

    S3Gateway? S3 { get; }

    IamServices? Iam { get; }

    AccessFollower? Access { get; }

    NodeKms? Kms { get; }

    LifecycleServices? Lifecycle { get; }

    Scanners? Scanners { get; }

    InventoryWorker? Inventories { get; }

    FullBackupWorker? FullBackups { get; }

    ImportServices? Imports { get; }

    IAccountImport? AccountImport { get; }

    TargetHost? Targets { get; }

    SiteNode? Sites { get; }

    ConsistencyJobs? Consistency { get; }

    string? Fault { get; }

    string? WriteFault { get; }

    IReadOnlyList<string> Warnings { get; }

    Task<CompactionRound?> TryCompactAsync(CancellationToken token);
}
