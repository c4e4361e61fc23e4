using System.Net;
using Ambry.Feed;
using Ambry.Gateway.Scanning;
using Ambry.Log;
using Ambry.Network;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Router;

namespace Ambry.Configuration;

/// <summary>The validated options of a process. Immutable; contains secrets, so it is never logged.</summary>
internal sealed record ServerOptions
{
    /// <summary>The dialect of the command line, which decides only spellings and defaults.</summary>
    public ServerMode Mode { get; init; }

    /// <summary>The folders of a machine have a cluster secret, also when it starts without its URLs.</summary>
    public NodePlan Plan => NodePlan.Of(Mode, DiskSet is not null, Line is not null || ClusterSecret is not null);

    /// <summary>Whether other processes use the same metadata store, so that background work needs leases.</summary>
    public bool SharesMetadata => Plan.HasPeers && MetadataStore.Place != MetadataPlace.Local;

    /// <summary>Null unless this is `ambry server DIR`, which is `ambry dev` with MinIO's settings.</summary>
    public MinioOptions? Minio { get; init; }

    /// <summary>Null unless the process hosts one node per folder. <see cref="DataFolder"/> is the first.</summary>
    public DiskSetOptions? DiskSet { get; init; }

    /// <summary>Null unless URLs make the process a machine of a cluster. It then has a disk set.</summary>
    public LineOptions? Line { get; init; }

    /// <summary>The networks from which machines may join a cluster from URLs; empty for the default rule.</summary>
    public IReadOnlyList<IPNetwork> JoinFrom { get; init; } = [];

    /// <summary>Looks up the variables that hold the root keys and the key ring.</summary>
    public required Func<string, string?> Variables { get; init; }

    public required IReadOnlyList<NodeRole> Roles { get; init; }

    /// <summary>This node's id in the cluster map and among the Raft members; null when it has none.</summary>
    public DataNodeId? Node { get; init; }

    /// <summary>Where peers connect; null without a <see cref="Node"/> or without peers.</summary>
    public ListenAddress? PeerListen { get; init; }

    public required DataCenterId DataCenter { get; init; }

    public required string DataFolder { get; init; }

    /// <summary>The data folder, or all folders of the disk set.</summary>
    public IReadOnlyList<string> Folders => DiskSet?.Folders ?? [DataFolder];

    public AcceptedLoss AcceptedLoss { get; init; }

    public string? FirstClusterMap { get; init; }

    public required ListenAddress Admin { get; init; }

    /// <summary>Null when operators connect without TLS.</summary>
    public TlsFiles? AdminTls { get; init; }

    public ConsoleSettings Console { get; init; } = new();

    /// <summary>Empty on a loopback listener that treats every local caller as an operator.</summary>
    public required IReadOnlyList<AdminTokenSetting> AdminTokens { get; init; }

    /// <summary>The file with the key ring; null when none is named.</summary>
    public string? KeyRing { get; init; }

    public EncryptionSettings Encryption { get; init; } = new();

    /// <summary>Null when this process serves no S3 clients.</summary>
    public S3Options? S3 { get; init; }

    public IdentitySettings Identity { get; init; } = new();

    public ScanOptions Scan { get; init; } = ScanOptions.None;

    public WebsiteSettings Website { get; init; } = new();

    public ImportSettings Import { get; init; } = new([], 0, false);

    public BackupSettings Backup { get; init; } = new([]);

    /// <summary>The drives of MinIO in which a single server's folders lie; mostly none.</summary>
    public IReadOnlyList<string> MinioDrives =>
        Minio is null || Line is not null ? [] : [.. Folders.Select(MinioFolder.DriveOf).OfType<string>()
            .Where(drive => DiskSet?.Tiers.IsFast(drive) != true || Path.Exists($"{drive}/{MinioFolder.OfMinio}"))];

    public OutboundNetwork Outbound { get; init; } = OutboundNetwork.Direct;

    public FeedOptions Feed { get; init; } = new();

    public SiteSettings Site { get; init; } = new();

    /// <summary>Null when this process does not serve the handle API.</summary>
    public HandleOptions? Handle { get; init; }

    /// <summary>Null when this process authenticates only by <see cref="PeerTls"/>, or not at all.</summary>
    public ClusterSecretSettings? ClusterSecret { get; init; }

    /// <summary>Null when connections between nodes are plain.</summary>
    public PeerTlsFiles? PeerTls { get; init; }

    /// <summary>Whether nodes use TLS with certificates that follow from the cluster secret.</summary>
    public bool DerivesPeerTls { get; init; }

    /// <summary>Returns the host at which a node was last found, which the map may not have yet; or null.</summary>
    public Func<DataNodeId, string?> FindHost { get; init; } = _ => null;

    /// <summary>Null unless the folders are those of a fork. Known once they are locked.</summary>
    public StoreFork? Fork { get; init; }

    public required IReadOnlyList<PeerRoute> Routes { get; init; }

    public required DurabilityMode Durability { get; init; }

    public bool CachesUploads { get; init; }

    public required long SegmentBytes { get; init; }

    public required bool ReserveSpace { get; init; }

    public required StorageSettings Storage { get; init; }

    public required ReplicationOptions Replication { get; init; }

    public required MetadataSettings MetadataStore { get; init; }

    public MaintenanceSettings Maintenance { get; init; } = new();

    public AccessLogSettings AccessLog { get; init; } = new();

    public required RouterOptions Router { get; init; }

    public required TimeSpan DrainLimit { get; init; }

    public required LogVerbosity LogLevel { get; init; }

    /// <summary>The user that root changes to; 0 for none.</summary>
    public int RunAs { get; init; }

    public string? AddressFile { get; init; }

    /// <summary>See <see cref="SettingsReader.NameOf"/>.</summary>
    public required Func<SettingsKey, string> NameOf { get; init; }

    public long RouterMemoryBytes => Router.MemoryBudgetBytes;

    /// <summary>Whether unauthenticated peers are served.</summary>
    public bool AllowsUnauthenticated =>
        PeerListen is not null && PeerTls is null && ClusterSecret is not { IsRequired: true };

    public bool Has(NodeRole role) => Roles.Contains(role);

    /// <summary>The folder of one of this node's disks.</summary>
    public string FolderOf(string mountPath) =>
        Path.GetFullPath(Plan.HasOwnMap ? mountPath : mountPath.TrimStart('/'), DataFolder);

    /// <summary>A record would print its secrets.</summary>
    public override string ToString() => nameof(ServerOptions);
}

/// <summary>PEM files of mutual TLS between nodes.</summary>
internal sealed record PeerTlsFiles(string Certificate, string Key, string Authority)
{
    /// <summary>The list of revoked certificate serial numbers; null for none.</summary>
    public string? Refused { get; init; }
}
