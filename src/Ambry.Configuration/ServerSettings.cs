using System.Net;
using System.Text.Json;
using Ambry.Handles;
using Ambry.Log;
using Ambry.Network;
using Ambry.Protocol;
using Ambry.Replication;

namespace Ambry.Configuration;

/// <summary>Every key of the file that `ambry server --config` reads. Immutable.</summary>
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
        "The folder for the stored cluster map, the metadata store, and disks whose mount path is relative. Required.");

    public static readonly SettingsKey<string> ClusterMap = SettingsKeys.Text(
        "clusterMap",
        null,
        "a file",
        "The first cluster map. A newer copy in `dataDir` takes precedence. Required at the first start.");

    public static readonly SettingsKey<ListenAddress> Admin = SettingsKeys.Address(
        "admin",
        "The operators' listener. Required; beyond the loopback only with `adminToken` or `adminTokens`. Without "
        + "either it answers requests that name `localhost` or a loopback address as their host.");

    public static readonly SettingsKey<string> AdminToken = SettingsKeys.Text(
        "adminToken",
        null,
        "16 characters or more",
        "The token that operators send as `Authorization: Bearer …`. It has all rights. The environment variable "
        + "`AMBRY_ADMIN_TOKEN` takes precedence.");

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
        + "decrypt. A changed file is reloaded within seconds. The environment variable `AMBRY_KEY_RING` takes "
        + "precedence; the default is `keys` in `dataDir`.");

    public static readonly SettingsKey<ListenAddress> S3Listen = SettingsKeys.Address(
        "s3.listen", "The address of the S3 listener. For `gateway`.");

    public static readonly SettingsKey<string> S3Region = SettingsKeys.Text(
        "s3.region", "us-east-1", "a name", "Region that signatures must name.");

    public static readonly SettingsKey<IReadOnlyList<string>> S3Domains = SettingsKeys.TextList(
        "s3.domains", "host names", "Names whose sub-domains are buckets (virtual-host style).");

    public static readonly SettingsKey<IReadOnlyList<string>> S3CorsOrigins = SettingsKeys.TextList(
        "s3.corsOrigins", "origins or `*`", "Origins whose pages may use buckets without CORS rules of their own.");

    public static readonly SettingsKey<IReadOnlyList<IPNetwork>> S3TrustedProxies = SettingsKeys.Networks(
        "s3.trustedProxies",
        "Proxies whose `X-Forwarded-For` and `X-Forwarded-Proto` set `aws:SourceIp` and `aws:SecureTransport`.");

    public static readonly SettingsKey<TimeSpan> S3OldUrlLifeMax = SettingsKeys.Duration(
        "s3.oldUrlLifeMax",
        null,
        "0s",
        "3650d",
        "The longest life of a URL with signature version 2, which is boto3's default; `0s` disables version 2. "
        + "Without it there is no bound, and a life above a year is logged. "
        + "URLs of version 4 live for 7 days at most.");

    public static readonly SettingsKey<bool> S3RequestLog = SettingsKeys.Switch(
        "s3.requestLog",
        false,
        "Logs every request, without its bucket and key. The `logLevel` `debug` logs requests with both.");

    public static readonly SettingsKey<string> S3Certificate = SettingsKeys.Text(
        "s3Tls.certificate",
        null,
        "a PEM file",
        "Certificate of the S3 listener, followed by its chain. With it clients connect with TLS, over HTTP/1.1 or "
        + "HTTP/2. A replaced file is reloaded within seconds.");

    public static readonly SettingsKey<string> S3Key = SettingsKeys.Text(
        "s3Tls.key", null, "a PEM file", "Private key of that certificate.");

    public static readonly SettingsKey<int> S3LifecycleRate = SettingsKeys.Number(
        "s3.lifecycleRate",
            400, 0, 1_000_000, "The most items that lifecycle rules remove per second; 0 for no limit.");

    public static readonly SettingsKey<TimeSpan> S3LifecycleDay = SettingsKeys.Duration(
        "s3.lifecycleDay", "1d", "1s", "1d", "For test systems only: the length of a day in lifecycle rules.");

    public static readonly SettingsKey<TimeSpan> S3AbandonedUploadsAfter = SettingsKeys.Duration(
        "s3.abandonedUploadsAfter",
        "0s",
        "0s",
        "3650d",
        "A multipart upload without a new part for this long is aborted; `0s` for never, as AWS does without a "
        + "lifecycle rule.");

    public static readonly SettingsKey<ListenAddress> HandleListen = SettingsKeys.Address(
        "handle.listen", "The address of the handle API's listener. For `gateway`.");

    public static readonly SettingsKey<IReadOnlyList<HandleAccount>> HandleAccounts = new()
    {
        Name = "handle.accounts",
        Type = "list of accounts",
        Default = "[]",
        Range = "see [handle-api.md](handle-api.md)",
        Meaning = "Tenants of the handle API with their containers.",
        Absent = [],
        Parse = HandleAccountsReader.TryRead,
    };

    public static readonly SettingsKey<string> HandleKey = SettingsKeys.Text(
        "handle.key",
        null,
        "32 to 1,024 visible ASCII characters",
        "The key that authenticates clients of the handle API and signs its URLs. All gateways need the same one. "
        + "Without one it answers only requests that name `localhost` or a loopback address as their host.");

    public static readonly SettingsKey<IReadOnlyList<string>> HandleKeys = SettingsKeys.TextList(
        "handle.keys",
        "as `handle.key`",
        "More accepted keys. The first of `handle.key`, `handle.keys` and `handle.keyFile` signs, so distribute a new "
        + "key before you put it first.");

    public static readonly SettingsKey<string> HandleKeyFile = SettingsKeys.Text(
        "handle.keyFile",
        null,
        "a file with keys as `handle.key`, one a line",
        "A file with more keys, reloaded when it changes.");

    public static readonly SettingsKey<string> HandleCertificate = SettingsKeys.Text(
        "handleTls.certificate",
        null,
        "a PEM file",
        "Certificate of the handle API's listener, as `s3Tls.certificate` is that of the S3 listener.");

    public static readonly SettingsKey<string> HandleCertificateKey = SettingsKeys.Text(
        "handleTls.key", null, "a PEM file", "Private key of that certificate.");

    public static readonly SettingsKey<string> HandlePublicUrl = SettingsKeys.Text(
        "handle.publicUrl",
        null,
        "http(s)://HOST[:PORT]",
        "The prefix of signed URLs; left out, the Host that the client named.");

    public static readonly SettingsKey<IReadOnlyList<string>> HandleCorsOrigins = SettingsKeys.TextList(
        "handle.corsOrigins", "origins or `*`", "Origins whose pages may use the handle API.");

    public static readonly SettingsKey<TimeSpan> HandleCacheTtl = SettingsKeys.Duration(
        "handle.cacheTtl", "365d", "0s", "3650d", "How long caches may keep a cacheable blob.");

    public static readonly SettingsKey<TimeSpan> HandleSignedUrlTtl = SettingsKeys.Duration(
        "handle.signedUrlTtl", "5m", "1s", "1h", "How long a signed URL is valid by default.");

    public static readonly SettingsKey<TimeSpan> HandleChunkTtl = SettingsKeys.Duration(
        "handle.chunkTtl", "28d", "1h", "3650d", "How long a chunk is kept until it is stitched.");

    public static readonly SettingsKey<string> ClusterSecretFile = SettingsKeys.Text(
        "clusterSecret.file",
        null,
        "a file, for `ambry` alone to read",
        "The secret by which the processes of a cluster authenticate each other; `ambryctl cluster init` and `cluster "
        + "secret` create one. A process uses the first line and accepts every line. A changed file is reloaded "
        + "within seconds. The environment variable `AMBRY_CLUSTER_SECRET` takes precedence.");

    public static readonly SettingsKey<bool> ClusterSecretRequired = SettingsKeys.Switch(
        "clusterSecret.required",
        true,
        "Whether this process refuses peers without the secret. Use `false` while you add the secret to a running "
        + "cluster.");

    public static readonly SettingsKey<string> PeerCertificate = SettingsKeys.Text(
        "peerTls.certificate",
        null,
        "a PEM file",
        "Certificate of this process towards other nodes. With it all connections between nodes use mutual TLS. "
        + "Replaced files of `peerTls` are reloaded within seconds.");

    public static readonly SettingsKey<string> PeerKey = SettingsKeys.Text(
        "peerTls.key", null, "a PEM file", "Private key of that certificate.");

    public static readonly SettingsKey<string> PeerAuthority = SettingsKeys.Text(
        "peerTls.authority",
        null,
        "a PEM file",
        "Authority that the certificates of other nodes must come from. List both while you replace one.");

    public static readonly SettingsKey<string> PeerRefused = SettingsKeys.Text(
        "peerTls.refused",
        null,
        "a file",
        "Serial numbers of certificates that are refused, one a line. A changed file is reloaded within seconds, and "
        + "ends their connections.");

    public static readonly SettingsKey<IReadOnlyList<PeerRoute>> Routes = new()
    {
        Name = "routes",
        Type = "list of {\"to\", \"via\"}",
        Default = "[]",
        Range = "`HOST:PORT` each",
        Meaning = "Connections meant for the node `to` are made to `via`: tunnels between data centres, NAT.",
        Absent = [],
        Parse = (JsonElement element, out IReadOnlyList<PeerRoute>? value, out string fault) =>
        {
            fault = "must be a list of {\"to\": \"HOST:PORT\", \"via\": \"HOST:PORT\"}";
            return SettingsKeys.TryList(element, PeerRoutes.TryRead, out value);
        },
    };

    public static readonly SettingsKey<DurabilityMode> Durability = SettingsKeys.Choice(
        "durability",
        DurabilityMode.Group,
        "When a replica acknowledges a write: `group` after an fdatasync that concurrent writes share, `each` after "
        + "one of its own, `interval` from the page cache.");

    public static readonly SettingsKey<long> SegmentSize = SettingsKeys.Bytes(
        "segmentSize", "128MiB", "8MiB", "1GiB", "The unit in which a partition allocates and frees space.");

    public static readonly SettingsKey<bool> ReserveSpace = SettingsKeys.Switch(
        "reserveSpace",
        false,
        "Whether a new replica allocates its whole capacity, so that a full disk cannot stop it.");

    public static readonly SettingsKey<bool> CacheUploads = SettingsKeys.Switch(
        "cacheUploads",
        false,
        "Whether all writes go through the page cache, which makes first reads faster and uploads slower. Otherwise "
        + "content of 256 KiB or more bypasses it, and so do small writes while no client reads new objects.");

    public static readonly SettingsKey<TimeSpan> DeletedRetention = SettingsKeys.Duration(
        "deletedRetention", "7d", "0s", "3650d", "How long the space of deleted blobs is kept.");

    public static readonly SettingsKey<TimeSpan> DeletedRetentionMin = SettingsKeys.Duration(
        "deletedRetentionMin",
        "1m",
        "0s",
        "3650d",
        "The least that the retention of deleted S3 objects shrinks to as a disk fills. With the value of "
        + "`deletedRetention` it never shrinks.");

    public static readonly SettingsKey<long> CompactionRate = SettingsKeys.Bytes(
        "compactionRate", "10MiB", "0", null, "Bytes a second that compaction copies at most; 0 for no limit.");

    public static readonly SettingsKey<long> ScrubRate = SettingsKeys.Bytes(
        "scrubRate", "1MiB", "0", null, "Bytes a second of stored data that are verified; 0 verifies none.");

    public static readonly SettingsKey<bool> HardDelete = SettingsKeys.Switch(
        "hardDelete", false, "Whether deleted content is overwritten with zeros once its retention is over.");

    public static readonly SettingsKey<InterMode> ReplicationMode = SettingsKeys.Choice(
        "replication.between",
        InterMode.AllToAll,
        "Which replicas pull between data centres: `allToAll` all, `leaderBased` the leader of each data centre.");

    public static readonly SettingsKey<int> WorkersWithin = SettingsKeys.Number(
        "replication.workersWithin", 4, 1, 64, "Concurrent rounds with peers of the same data centre.");

    public static readonly SettingsKey<int> WorkersBetween = SettingsKeys.Number(
        "replication.workersBetween", 2, 1, 64, "Concurrent rounds with peers of other data centres.");

    public static readonly SettingsKey<long> RateWithin = SettingsKeys.Bytes(
        "replication.rateWithin", "0", "0", null, "Bytes a second pulled within the data centre; 0 for no limit.");

    public static readonly SettingsKey<long> RateBetween = SettingsKeys.Bytes(
        "replication.rateBetween", "0", "0", null, "Bytes a second pulled from other data centres; 0 for no limit.");

    public static readonly SettingsKey<int> MetadataShards = SettingsKeys.Number(
        "metadata.shards",
        16,
        1,
        1024,
        "Shards of the metadata store; fixed at its creation, and the same in all its first replicas. More shards "
        + "hold more objects. Each costs a thread and some 13 MB of memory beside `metadata.cache`, once it was "
        + "written to.");

    public static readonly SettingsKey<int> MetadataBucketShards = SettingsKeys.Number(
        "metadata.bucketWidth",
        0,
        0,
        1024,
        "How many shards a new bucket spans; 0 for all. Fewer make its listings cheaper, more let it be written "
        + "faster.");

    public static readonly SettingsKey<int> MetadataBucketsPerOwner = SettingsKeys.Number(
        "metadata.bucketsPerOwner",
        10_000,
        1,
        1_000_000,
        "How many buckets an owner may have, as an AWS account by default. Every process keeps all buckets in memory, "
        + "about 1 KB each. For `gateway`, the same in all of them.");

    public static readonly SettingsKey<long> MetadataDocumentsPerOwner = SettingsKeys.Bytes(
        "metadata.documentsPerOwner",
        "64MiB",
        "1MiB",
        null,
        "How long the CORS rules, tags and other documents of all buckets of an owner may be together. For `gateway`, "
        + "the same in all of them.");

    public static readonly SettingsKey<long> MetadataCache = SettingsKeys.Bytes(
        "metadata.cache",
        "40MiB",
        "0",
        null,
        "Memory for recently read keys, about 150 bytes each; each shard has 2 MiB at least. Others are read "
        + "from the disk, which costs a request some 50 microseconds of a processor, and a listing of 1,000 about a "
        + "millisecond.");

    public static readonly SettingsKey<TimeSpan> MetadataElectionTimeout = SettingsKeys.Duration(
        "metadata.electionTimeout",
        "1s",
        "1s",
        "30s",
        "How long metadata replicas wait for a heartbeat before they elect a new leader; the same in all of them and "
        + "in gateways. Fail-over takes up to three times as long. More suits slow networks and busy machines.");

    public static readonly SettingsKey<IReadOnlyList<DataNodeId>> MetadataMembers = new()
    {
        Name = "metadata.members",
        Type = "list of nodes",
        Range = "`HOST:PORT` each, as `node.host` and `node.port` there",
        Meaning =
            "The metadata replicas. A new replica (`metadata` with `node`) starts with this list, which must include "
            + "it; with an empty list it waits for `ambryctl mapping add-member`. After its first start it uses the "
            + "stored list. Other processes contact these replicas first: a gateway without `metadata` needs the "
            + "list, and a data node learns new cluster maps sooner. Without the key, a process with `gateway` and "
            + "`metadata` is the only replica.",
        Parse = (JsonElement element, out IReadOnlyList<DataNodeId>? value, out string fault) =>
        {
            fault = "must be a list of different \"HOST:PORT\"";
            return SettingsKeys.TryList(element, PeerRoutes.TryNode, out value)
                && value!.Distinct().Count() == value!.Count;
        },
    };

    public static readonly SettingsKey<long> RouterMemory = SettingsKeys.Bytes(
        "router.memory", "160MiB", "16MiB", null, "Memory for the content of all requests of a gateway.");

    public static readonly SettingsKey<TimeSpan> DrainLimit = SettingsKeys.Duration(
        "drainLimit", "30s", "1s", "1h", "How long running requests may continue after a stop.");

    public static readonly SettingsKey<LogVerbosity> LogLevel = SettingsKeys.Choice(
        "logLevel", LogVerbosity.Information, "The lowest level that is logged; `debug` logs every request.");

    public static readonly IReadOnlyList<SettingsKey> All =
    [
        Roles, NodeHost, NodePort, NodeListen, DataCenter, DataDir, ClusterMap, Admin, AdminToken, AdminTokens,
        AdminCertificate, AdminKey,
        S3Listen, S3Region, S3Domains, S3TrustedProxies,
        S3CorsOrigins, S3AbandonedUploadsAfter, S3OldUrlLifeMax, S3RequestLog, OwnershipSetting.Key,
        S3LifecycleRate, S3LifecycleDay, S3Certificate, S3Key,
        .. IdentitySettings.Keys, KeyRing, .. EncryptionSettings.Keys,
        HandleListen, HandleKey, HandleKeys, HandleKeyFile, HandleCertificate, HandleCertificateKey, HandleAccounts,
        HandlePublicUrl, HandleCorsOrigins, HandleCacheTtl, HandleSignedUrlTtl, HandleChunkTtl,
        ClusterSecretFile, ClusterSecretRequired, PeerCertificate, PeerKey, PeerAuthority, PeerRefused, Routes,
        .. PeerTimeouts.Keys,
        Durability, SegmentSize, ReserveSpace, CacheUploads, DeletedRetention, DeletedRetentionMin, CompactionRate,
        ScrubRate, HardDelete,
        ReplicationMode, WorkersWithin, WorkersBetween, RateWithin, RateBetween,
        MetadataShards, MetadataBucketShards, MetadataBucketsPerOwner, MetadataDocumentsPerOwner, MetadataCache,
        MetadataElectionTimeout, MetadataMembers, .. MaintenanceSettings.Keys, RouterMemory, DrainLimit, LogLevel,
    ];
}
