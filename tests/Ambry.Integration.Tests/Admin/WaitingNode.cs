using Ambry.Admin;
using Ambry.Admin.Jobs;
using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Identity.Iam;
using Ambry.Identity.Secrets;
using Ambry.Node.AccessLogs;
using Ambry.Node.Cluster;
using Ambry.Node.Credentials;
using Ambry.Node.Fences;
using Ambry.Node.MetadataStore;
using Ambry.Objects.Lifecycle;
using Ambry.Protocol;
using Ambry.Server;

namespace Ambry.Integration.Tests.Admin;

/// <summary>An open node whose metadata store has not answered. It is a gateway if it has such a store.</summary>
internal sealed class WaitingNode(ProcessMetadata metadata) : INodeComponents
{
    public ClusterMapStore Maps => throw new NotSupportedException();

    public SharedClusterMap? SharedMap => null;

    public IProcessFence Fence => throw new NotSupportedException();

    public ProcessMetadata MetadataStore => metadata;

    public SecretSeal Seal => throw new NotSupportedException();

    public AdminJobs Jobs => null!;

    public AccessLog? AccessLog => null;

    public WorkerRegistry Workers => throw new NotSupportedException();

    public StorageNode? Storage => null;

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
