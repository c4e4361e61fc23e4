using System.Net;
using System.Text.Json;
using Ambry.Log;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Configuration;

/// <summary>
/// The keys of the process as a whole, and the list of all keys. A type that declares keys also reads them into its
/// component's options. Immutable.
/// </summary>
internal static class ServerSettings
{
    public static readonly SettingsKey<IReadOnlyList<NodeRole>> Roles = SettingsKeys.ChoiceList<NodeRole>(
        "roles",
        "The roles of this process: `data` stores replicas, `gateway` serves clients, and `metadata` holds the "
        + "metadata store. A gateway with an S3 listener needs `metadata` beside it, or `metadata.members`.");

    public static readonly SettingsKey<string> NodeHost = SettingsKeys.Text(
        "node.host",
        null,
        "as in the cluster map",
        "Host that names this node: in the cluster map, and among the metadata replicas. Required for `data`, and for "
        + "`metadata` with `metadata.members`.");

    public static readonly SettingsKey<int> NodePort = SettingsKeys.Number(
        "node.port", null, 1, 65535, "Port that names this node, as `node.host` does. Required with it.");

    public static readonly SettingsKey<ListenAddress> NodeListen = SettingsKeys.Address(
        "node.listen",
        "The peer listener, if it differs from `node.host` and `node.port`. With a host name it listens on every "
        + "address.");

    public static readonly SettingsKey<int> DataCenter = SettingsKeys.Number(
        "dataCenter", null, 0, 255, "Id of the data centre that this process is in. Required.");

    public static readonly SettingsKey<string> DataDir = SettingsKeys.Text(
        "dataDir",
        null,
        "a folder; made when missing",
        "The folder that holds the store. A cluster with its own map requires it, for the stored map, the metadata "
        + "store, and disks whose mount path is relative.") with
    {
        Flag = "--data",
    };

    public static readonly SettingsKey<string> ClusterMap = SettingsKeys.Text(
        "clusterMap",
        null,
        "a file",
        "The first cluster map. A newer copy in `dataDir` takes precedence. Required at the first start.");

    public static readonly SettingsKey<ListenAddress> Admin = SettingsKeys.Address(
        "admin",
        "The operators' listener. A cluster requires it, and beyond the loopback `adminToken` or `adminTokens`. "
        + "Without either it answers requests that name `localhost` or a loopback address as their host.");

    public static readonly SettingsKey<string> AdminToken = SettingsKeys.Text(
        "adminToken",
        null,
        "16 characters or more",
        "The token that operators send as `Authorization: Bearer …`. It has all rights.") with
    {
        IsSecret = true,
    };

    public static readonly SettingsKey<IReadOnlyList<AdminTokenSetting>> AdminTokens = new()
    {
        Name = "adminTokens",
        Type = "list of tokens",
        Default = "[]",
        Range = $"`{AdminTokensReader.Form}` each",
        Meaning = "More tokens, each with a right: `metrics` reads `/metrics`, `read` reads everything but secrets, "
            + "and `operate` has all rights. A `file` has one token per line and is reloaded when it changes. The log "
            + "identifies a token by its `name`.",
        Absent = [],
        IsSecret = true,
        Parse = AdminTokensReader.TryRead,
    };

    public static readonly SettingsKey<string> AdminCertificate = SettingsKeys.Text(
        "adminTls.certificate",
        null,
        "a PEM file",
        "Certificate of the operators' listener, followed by its chain. With it operators and probes connect with "
        + "TLS. A replaced file is reloaded within seconds.");

    public static readonly SettingsKey<string> AdminKey = SettingsKeys.Text(
        "adminTls.key", null, "a PEM file", "Private key of that certificate.");

    public static readonly SettingsKey<string> KeyRing = SettingsKeys.Text(
        "keyRing",
        null,
        "a file",
        "Keys that seal access keys and master keys in the metadata store, the same for every process of a cluster: "
        + "64 hexadecimal digits each, as `openssl rand -hex 32` prints them. The first key encrypts, and all keys "
        + "decrypt. A changed file is reloaded within seconds. The environment variable `AMBRY_KEY_RING` holds the "
        + "keys themselves and takes precedence; the default is `keys` in `dataDir`.") with
    {
        Variable = "AMBRY_KEY_RING_FILE",
    };

    public static readonly SettingsKey<DurabilityMode> Durability = SettingsKeys.Choice(
        "durability",
        DurabilityMode.Group,
        "When a replica acknowledges a write: `group` after an fdatasync that concurrent writes share, `each` after "
        + "one of its own, `interval` from the page cache.") with
    {
        Parse = (JsonElement element, out DurabilityMode mode, out string fault) =>
        {
            fault = "must be one of group, interval, each";
            return Enum.TryParse($"{element}", ignoreCase: true, out mode) && Enum.IsDefined(mode);
        },
        FlagFault = text => $"must be group, each or interval, not '{text}'",
    };

    public static readonly SettingsKey<long> SegmentSize = SettingsKeys.Bytes(
        "segmentSize",
        "128MiB",
        "8MiB",
        "1GiB",
        "The unit in which a partition allocates and frees space. Its first segments are smaller, and so are those of "
        + "a [small disk](operations/space.md#a-store-starts-small). Unless it is set, a large disk has larger ones.");

    public static readonly SettingsKey<bool> ReserveSpace = SettingsKeys.Switch(
        "reserveSpace",
        false,
        "Whether a new replica allocates its whole capacity, so that a full disk cannot stop it.");

    public static readonly SettingsKey<bool> CacheUploads = SettingsKeys.Switch(
        "cacheUploads",
        false,
        "Whether all writes go through the page cache, which makes first reads faster and uploads slower. Otherwise "
        + "content of 256 KiB or more bypasses it in a disk set or a cluster, under load or with little memory, and so "
        + "do small writes while no client reads new objects.");

    public static readonly SettingsKey<long> RouterMemory = SettingsKeys.Bytes(
        "router.memory", "160MiB", "16MiB", null, "Memory for the content of all requests of a gateway.");

    public static readonly SettingsKey<long> CodeFrom = SettingsKeys.Bytes(
        "router.codeFrom",
        "128KiB",
        "0",
        "4MiB",
        "The size from which blobs prefer erasure-coded partitions. Smaller ones prefer replicated partitions.");

    public static readonly SettingsKey<TimeSpan> DrainLimit = SettingsKeys.Duration(
        "drainLimit", "30s", "1s", "1h", "How long running requests may continue after a stop.");

    public static readonly SettingsKey<LogVerbosity> LogLevel = SettingsKeys.Choice(
        "logLevel", LogVerbosity.Information, "The lowest level that is logged; `debug` logs every request.");

    public static readonly SettingsKey<int> RunAs = SettingsKeys.Number(
        "runAs",
        null,
        1,
        int.MaxValue,
        "A process that starts as root in the group of this number gives `dataDir` to the user of this number, and "
        + "becomes that user. It stays root, with a warning, if that user could not use the store or its files.");

    public static readonly SettingsKey<string> AddressFile = SettingsKeys.Text(
        "addressFile", null, "a file", "Receives the URL of the S3 listener at the start, for a local health check.");

    public static IReadOnlyList<SettingsKey> All => field ??= SettingsKeys.DeclaredIn(
        typeof(ServerSettings),
        typeof(S3Settings),
        typeof(OwnershipSetting),
        typeof(IdentitySettings),
        typeof(LdapSettings),
        typeof(WebsiteSettings),
        typeof(OutboundSettings),
        typeof(ImportSettings),
        typeof(BackupSettings),
        typeof(FeedSettings),
        typeof(SiteSettings),
        typeof(ConsoleSettings),
        typeof(EncryptionSettings),
        typeof(DiskSetOptions),
        typeof(TierSettings),
        typeof(StorageSettings),
        typeof(MetadataSettings),
        typeof(MaintenanceSettings),
        typeof(AccessLogSettings),
        typeof(HandleSettings),
        typeof(ScanSettings),
        typeof(PeerSettings),
        typeof(PeerTimeouts));

    /// <summary>The options are usable only if the reader has no errors afterwards.</summary>
    public static ServerOptions Read(SettingsReader settings)
    {
        bool isCluster = settings.Mode == ServerMode.Cluster;
        IReadOnlyList<NodeRole> roles = settings.Require(Roles, "what this process does")!;
        var metadata = MetadataSettings.Read(settings, roles.Contains(NodeRole.Metadata));
        TlsFiles? adminTls = settings.GetTls(AdminCertificate, AdminKey);
        ListenAddress admin = settings.RequireListener(Admin, adminTls, "where health is asked for");
        DataNodeId? node = IsNode(roles, metadata.Place) ? RequireNode(settings) : null;
        S3Options? s3 = S3Settings.Read(settings);
        return new ServerOptions
        {
            Mode = settings.Mode,
            Minio = settings.Get(ModeSettings.Minio),
            DiskSet = DiskSetOptions.Read(settings),
            Line = settings.Get(ModeSettings.Line),
            JoinFrom = settings.Get(DiskSetOptions.JoinFromKey)!,
            Variables = settings.Get(ModeSettings.Variables)!,
            AcceptedLoss = settings.Get(ModeSettings.Loss),
            NameOf = settings.NameOf,
            Roles = roles,
            Node = node,
            PeerListen = isCluster && node is { } id ? settings.Get(NodeListen) ?? ToListen(id) : null,
            DataCenter = new((byte)settings.Require(DataCenter, "the id of a data centre of the cluster map")),
            DataFolder = settings.RequirePath(DataDir, "where this process keeps its files"),
            FirstClusterMap = settings.GetPath(ClusterMap),
            Admin = admin,
            AdminTls = adminTls,
            Console = ConsoleSettings.Read(settings),
            AdminTokens = ReadAdminTokens(settings, isCluster ? admin : null), // A single server generates its token.
            KeyRing = settings.GetPath(KeyRing),
            Encryption = EncryptionSettings.Read(settings),
            S3 = s3,
            Import = ImportSettings.Read(settings),
            Backup = BackupSettings.Read(settings),
            Outbound = OutboundSettings.Read(settings),
            Feed = FeedSettings.Read(settings),
            Site = SiteSettings.Read(settings),
            Identity = IdentitySettings.Read(settings, isCluster ? null : s3?.Tls),
            Website = WebsiteSettings.Read(settings),
            Scan = ScanSettings.Read(settings),
            Handle = HandleSettings.Read(settings),
            ClusterSecret = isCluster ? PeerSettings.ReadSecret(settings) : null,
            PeerTls = isCluster ? PeerSettings.ReadTls(settings) : null,
            Routes = settings.Get(PeerSettings.Routes)!,
            Durability = settings.Get(Durability),
            CachesUploads = settings.Get(CacheUploads),
            SegmentBytes = settings.Get(SegmentSize),
            ReserveSpace = settings.Get(ReserveSpace),
            Storage = StorageSettings.Read(settings),
            Replication = PeerSettings.ReadReplication(settings),
            Maintenance = MaintenanceSettings.Read(settings),
            AccessLog = AccessLogSettings.Read(settings),
            MetadataStore = metadata,
            Router = ReadRouter(settings),
            DrainLimit = settings.Get(DrainLimit),
            LogLevel = settings.Get(LogLevel),
            RunAs = settings.Get(RunAs),
            AddressFile = settings.GetPath(AddressFile),
        };
    }

    private static bool IsNode(IReadOnlyList<NodeRole> roles, MetadataPlace place) =>
        roles.Contains(NodeRole.Data) || place == MetadataPlace.Member;

    private static DataNodeId RequireNode(SettingsReader settings)
    {
        const string why = "it names this node for its peers";
        return new DataNodeId(settings.Require(NodeHost, why) ?? "", settings.Require(NodePort, why));
    }

    private static RouterOptions ReadRouter(SettingsReader settings) => new()
    {
        MemoryBudgetBytes = settings.Get(RouterMemory),
        CodeFromBytes = (int)settings.Get(CodeFrom),
        Scale = ModeSettings.MemoryOf(settings).Growth,
    };

    /// <summary>Binds an IP address as given. A host name may resolve to any address.</summary>
    public static ListenAddress ToListen(DataNodeId node) =>
        new(IPAddress.TryParse(node.Host, out _) || node.Host == "localhost" ? node.Host : "*", node.Port);

    /// <param name="admin">Null if no address needs a token.</param>
    private static IReadOnlyList<AdminTokenSetting> ReadAdminTokens(SettingsReader settings, ListenAddress? admin)
    {
        string? first = settings.Get(AdminToken);
        IReadOnlyList<AdminTokenSetting> others = settings.Get(AdminTokens)!;
        bool isRefused = settings.IsRefused(AdminToken.Name) || settings.IsRefused(AdminTokens.Name);
        if (Configuration.AdminToken.FaultOf(first, others.Count > 0 || isRefused ? null : admin) is { } fault)
        {
            settings.AddFault(AdminToken.Name, fault);
        }

        foreach (string wrong in AdminTokensReader.FaultsOf(others, hasFirst: first is not null || isRefused))
        {
            settings.AddFault(AdminTokens.Name, wrong);
        }

        AdminTokenSetting[] own = first is null ? [] : [AdminTokenSetting.First(first)];
        return [.. own, .. others.Select(token => token with { File = settings.ToPath(AdminTokens, token.File) })];
    }
}
