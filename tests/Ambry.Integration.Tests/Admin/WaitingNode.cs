using Ambry.Admin;
using Ambry.Admin.Jobs;
using Ambry.Configuration;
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

namespace Ambry.Integration.Tests.Admin;

/// <summary>An open node whose metadata store has not answered. It is a gateway if it has such a store.</summary>
internal sealed class WaitingNode(ProcessMetadata metadata) : INodeComponents
{
    public ClusterMapStore Maps => throw new NotSupportedException();

    public SharedClusterMap? SharedMap => null;

    public LocalNodes Local => throw new NotSupportedException();

    public ProcessMetadata MetadataStore => metadata;

    public SecretSeal Seal => throw new NotSupportedException();

    public AdminJobs Jobs => null!;

    public AccessLog? AccessLog => null;

    public WorkerRegistry Workers => throw new NotSupportedException();

    public IReadOnlyList<StorageNode> StorageNodes => [];

    public IReadOnlyList<FolderReport> Folders => [];

    public IReadOnlyList<string> DiskSetWarnings => [];

    public BlobRouter? Router => null;

    public AccessFollower? Access => null;

    public Scanners? Scanners => null;

    public InventoryWorker? Inventories => null;

    public Backup.Runs.FullBackupWorker? FullBackups => null;

    public ImportServices? Imports => null;

    public IAccountImport? AccountImport => null;

    public TargetHost? Targets => null;

    public SiteNode? Sites => null;

    public MetadataMaintenance? Maintenance => null;

    public bool ServesS3 => metadata.Place != MetadataPlace.None;

    public S3Gateway? S3 => null;

    public IamServices? Iam => null;

    public NodeKms? Kms => null;

    public LifecycleServices? Lifecycle => null;

    public ConsistencyJobs? Consistency => null;

    public string? Fault => null;

    public string? WriteFault => null;

    public IReadOnlyList<string> Warnings => [];

    public Task<CompactionRound?> TryCompactAsync(CancellationToken token) => throw new NotSupportedException();
}
