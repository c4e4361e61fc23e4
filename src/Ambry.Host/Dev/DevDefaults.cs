using Ambry.Configuration;
using Ambry.Metadata;
using Ambry.Node.Cluster;
using Ambry.Replication;
using Ambry.Router;

namespace Ambry.Host.Dev;

/// <summary>The options of `ambry dev` without flags: all roles, one folder, no peers. Pure.</summary>
internal static class DevDefaults
{
    /// <param name="folder">An absolute path.</param>
    public static ServerOptions For(string folder) => new()
    {
        IsDev = true,
        Roles = [NodeRole.Data, NodeRole.Gateway, NodeRole.Metadata],
        Node = DevLayout.Node,
        DataCenter = DevLayout.DataCenter,
        DataFolder = folder,
        Admin = new ListenAddress("127.0.0.1", 9001),
        AdminTokens = [],
        S3 = new S3Options(
            new ListenAddress("127.0.0.1", 9000), null, ServerSettings.S3Region.Absent!, [], [], LogsRequests: false)
        {
            OldUrlLifeMax = ServerSettings.S3OldUrlLifeMax.Absent,
        },
        Routes = [],
        Durability = ServerSettings.Durability.Absent,
        SegmentBytes = ServerSettings.SegmentSize.Absent,
        ReserveSpace = false,
        Storage = new StorageSettings(
            ServerSettings.DeletedRetention.Absent,
            ServerSettings.CompactionRate.Absent,
            ServerSettings.ScrubRate.Absent,
            HardDelete: false),
        Replication = new ReplicationOptions { WorkersWithin = 1, WorkersBetween = 1 },
        MetadataStore = new MetadataSettings(
            MetadataPlace.Local,
            [],
            new MetadataOptions().ShardCount,
            ServerSettings.MetadataBucketShards.Absent,
            MemoryBudget.OfProcess.DefaultOf(ServerSettings.MetadataCache),
            ServerSettings.MetadataElectionTimeout.Absent),

        // More than in a cluster, where connections to peers need memory too.
        RouterMemoryBytes = MemoryBudget.OfProcess.Scale(new RouterOptions().MemoryBudgetBytes),
        DrainLimit = ServerSettings.DrainLimit.Absent,
        LogLevel = LogVerbosity.Warning,
    };
}
