using System.Net;
using System.Text.Json;
using Ambry.Handles;
using Ambry.Host.Admin;
using Ambry.Host.Encryption;
using Ambry.Host.Sessions;
using Ambry.Log;
using Ambry.Network;
using Ambry.Protocol;
using Ambry.Replication;

namespace Ambry.Host.Configuration;

/// <summary>Every key of the file that `ambry server --config` reads. Immutable.</summary>
internal static class ServerSettings
{
    public static readonly SettingsKey<IReadOnlyList<NodeRole>> Roles = SettingsKeys.ChoiceList<NodeRole>(
        "roles",
        "What this process does: `data` holds replicas, `gateway` answers clients, `metadata` holds the metadata "
        + "store from keys to blobs. A gateway with an S3 listener needs `metadata` beside it, or "
        + "`metadata.members`.");

    public static readonly SettingsKey<string> NodeHost = SettingsKeys.Text(
        "node.host",
        null,
        "as in the cluster map",
        "Host that names this node: in the cluster map, and among the members of the metadata store. Required for "
        + "`data`, and for `metadata` with `metadata.members`.");

    public static readonly SettingsKey<int> NodePort = SettingsKeys.Number(
        "node.port", null, 1, 65535, "Port that names this node, as `node.host` does. Required with it.");

    public static readonly SettingsKey<ListenAddress> NodeListen = SettingsKeys.Address(
        "node.listen",
        "Where peers connect, when that is not `node.host` and `node.port`: a host that is a name is listened for at "
        + "every address.");

    public static readonly SettingsKey<int> DataCenter = SettingsKeys.Number(
        "dataCenter", null, 0, 255, "Id of the data centre that this process is in. Required.");

    public static readonly SettingsKey<string> DataDir = SettingsKeys.Text(
        "dataDir",
        null,
        "a folder; made when missing",
        "Holds the kept cluster map, the metadata store, and disks whose mount path is relative. Required.");

    public static readonly SettingsKey<string> ClusterMap = SettingsKeys.Text(
        "clusterMap",
        null,
        "a file",
        "The first cluster map. Later the copy in `dataDir` counts when it is newer. Required at the first start.");

    public static readonly SettingsKey<ListenAddress> Admin = SettingsKeys.Address(
        "admin",
        "The operators' listener. Required; beyond the loopback only with `adminToken` or `adminTokens`. Without "
        + "either it answers requests that name `localhost` or a loopback address as their host.");

    public static readonly SettingsKey<string> AdminToken = SettingsKeys.Text(
        "adminToken",
        null,
        "16 characters or more",
        "What operators send as `Authorization: Bearer …`. It may do everything. The environment variable "
        + "`AMBRY_ADMIN_TOKEN` comes first.");

    public static readonly SettingsKey<IReadOnlyList<AdminTokenSetting>> AdminTokens = new()
    {
        Name = "adminTokens",
        Type = "list of tokens",
        Default = "[]",
        Range = $"`{AdminTokensReader.Form}` each",
        Meaning = "More tokens, each with what it may do: `metrics` reads `/metrics`, `read` all that holds no "
            + "secrets, `operate` does everything. A `file` has one a line, all of which are taken, and is read again "
            + "when it changes. The log calls their users by `name`.",
        Absent = [],
        Parse = AdminTokensReader.TryRead,
    };

    public static readonly SettingsKey<string> AdminCertificate = SettingsKeys.Text(
        "adminTls.certificate",
        null,
        "a PEM file",
        "Certificate of the operators' listener, with the chain to its authority behind it. With it operators and "
        + "probes connect with TLS. A replaced file is taken over within seconds.");

    public static readonly SettingsKey<string> AdminKey = SettingsKeys.Text(
        "adminTls.key", null, "a PEM file", "Private key of that certificate.");

    public static readonly SettingsKey<string> KeyRing = SettingsKeys.Text(
        "keyRing",
        null,
        "a file",
        "Keys that seal access keys and master keys in the metadata store, the same for every process of a cluster: 64 "
        + "hexadecimal digits each, as `openssl rand -hex 32` makes; the first one seals, all open. A changed file is "
        + "taken over within seconds. The environment variable `AMBRY_KEY_RING` comes first, `keys` in `dataDir` "
        + "last.");

    public static readonly SettingsKey<ListenAddress> S3Listen = SettingsKeys.Address(
        "s3.listen", "Where S3 clients connect. For `gateway`.");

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
        "366d",
        "0s",
        "3650d",
        "How far ahead the end of a URL may lie that was signed with version 2, as boto3 signs by default; "
        + "`0s` takes no signature of version 2. URLs of version 4 live for 7 days at most.");

    public static readonly SettingsKey<bool> S3RequestLog = SettingsKeys.Switch(
        "s3.requestLog",
        false,
        "Whether every request leaves a line in the log, without the names of buckets and keys. With `logLevel` at "
        + "`debug` each does, with them.");

    public static readonly SettingsKey<string> S3Certificate = SettingsKeys.Text(
        "s3Tls.certificate",
        null,
        "a PEM file",
        "Certificate of the S3 listener, with the chain to its authority behind it. With it clients connect with TLS, "
        + "over HTTP/1.1 or HTTP/2. A replaced file is taken over within seconds.");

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
        "After how long without a new part a multipart upload is aborted, and its parts give their space back; `0s` "
        + "for never, as AWS does without a lifecycle rule.");

    public static readonly SettingsKey<ListenAddress> HandleListen = SettingsKeys.Address(
        "handle.listen", "Where clients of the handle API connect. For `gateway`.");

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
        "What clients of the handle API show, and what its URLs are signed with: the same in every process that serves "
        + "it. Without one it answers only requests that name `localhost` or a loopback address as their host.");

    public static readonly SettingsKey<IReadOnlyList<string>> HandleKeys = SettingsKeys.TextList(
        "handle.keys",
        "as `handle.key`",
        "More keys. All are taken; the first of `handle.key`, `handle.keys` and `handle.keyFile` signs. So a new key "
        + "is made known everywhere before it signs.");

    public static readonly SettingsKey<string> HandleKeyFile = SettingsKeys.Text(
        "handle.keyFile",
        null,
        "a file with keys as `handle.key`, one a line",
        "More keys; read again when it changes.");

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
        "handle.chunkTtl", "28d", "1h", "3650d", "How long a chunk waits for being stitched.");

    public static readonly SettingsKey<string> ClusterSecretFile = SettingsKeys.Text(
        "clusterSecret.file",
        null,
        "a file, for `ambry` alone to read",
        "The secret that processes of the cluster prove to each other that they belong; `ambryctl cluster init` and "
        + "`cluster secret` make one. Of several lines the first one proves and each is taken. A changed file is taken "
        + "over within seconds. The environment variable `AMBRY_CLUSTER_SECRET` comes first.");

    public static readonly SettingsKey<bool> ClusterSecretRequired = SettingsKeys.Switch(
        "clusterSecret.required",
        true,
        "Whether this process speaks with nobody who does not prove to have the secret. `false` is for the time in "
        + "which the processes of a running cluster get it.");

    public static readonly SettingsKey<string> PeerCertificate = SettingsKeys.Text(
        "peerTls.certificate",
        null,
        "a PEM file",
        "Certificate of this process towards other nodes. With it all connections between nodes use mutual TLS. "
        + "Replaced files of `peerTls` are taken over within seconds.");

    public static readonly SettingsKey<string> PeerKey = SettingsKeys.Text(
        "peerTls.key", null, "a PEM file", "Private key of that certificate.");

    public static readonly SettingsKey<string> PeerAuthority = SettingsKeys.Text(
        "peerTls.authority",
        null,
        "a PEM file",
        "Authority that the certificates of other nodes must come from; both while one is exchanged.");

    public static readonly SettingsKey<string> PeerRefused = SettingsKeys.Text(
        "peerTls.refused",
        null,
        "a file",
        "Serial numbers of certificates that are refused, one a line. A changed file is taken over within seconds, and "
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
        "When a replica answers a write: `group` after an fdatasync that concurrent writes share, `each` after one of "
        + "its own, `interval` from the page cache.");

    public static readonly SettingsKey<long> SegmentSize = SettingsKeys.Bytes(
        "segmentSize", "128MiB", "8MiB", "1GiB", "Space that each partition takes, and gives back, at a time.");

    public static readonly SettingsKey<bool> ReserveSpace = SettingsKeys.Switch(
        "reserveSpace",
        false,
        "Whether every replica takes the space of its whole capacity when it is made, and never fails for want of it.");

    public static readonly SettingsKey<TimeSpan> DeletedRetention = SettingsKeys.Duration(
        "deletedRetention", "7d", "0s", "3650d", "How long the space of deleted blobs is kept.");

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
        "replication.workersWithin", 4, 1, 64, "Rounds at once with peers of the same data centre.");

    public static readonly SettingsKey<int> WorkersBetween = SettingsKeys.Number(
        "replication.workersBetween", 2, 1, 64, "Rounds at once with peers of other data centres.");

    public static readonly SettingsKey<long> RateWithin = SettingsKeys.Bytes(
        "replication.rateWithin", "0", "0", null, "Bytes a second pulled within the data centre; 0 for no limit.");

    public static readonly SettingsKey<long> RateBetween = SettingsKeys.Bytes(
        "replication.rateBetween", "0", "0", null, "Bytes a second pulled from other data centres; 0 for no limit.");

    public static readonly SettingsKey<int> MetadataShards = SettingsKeys.Number(
        "metadata.shards",
        16,
        1,
        1024,
        "Shards of the metadata store; fixed when the metadata store is made, the same in all its first members. More "
        + "hold more objects, each costs a thread and some 13 MB of memory beside `metadata.cache`, once it was "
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
        "How long members of the metadata store wait for a heartbeat before they elect another one; the same in "
        + "all of them and in gateways. Fail-over takes up to three times as long. More suits slow networks and busy "
        + "machines.");

    public static readonly SettingsKey<IReadOnlyList<DataNodeId>> MetadataMembers = new()
    {
        Name = "metadata.members",
        Type = "list of nodes",
        Range = "`HOST:PORT` each, as `node.host` and `node.port` there",
        Meaning =
            "Members of the replicated metadata store. For a member that is new (`metadata` with `node`) these are the "
            + "ones it begins with, itself among them, and an empty list makes it wait for `ambryctl mapping "
            + "add-member`; a member that has begun remembers. For other processes these are the members to ask first, "
            + "which name the others: a gateway without `metadata` needs some, a data node learns new cluster maps "
            + "sooner. Left out beside `gateway` and `metadata`, the metadata store has this process only.",
        Parse = (JsonElement element, out IReadOnlyList<DataNodeId>? value, out string fault) =>
        {
            fault = "must be a list of different \"HOST:PORT\"";
            return SettingsKeys.TryList(element, PeerRoutes.TryNode, out value)
                && value!.Distinct().Count() == value!.Count;
        },
    };

    public static readonly SettingsKey<long> RouterMemory = SettingsKeys.Bytes(
        "router.memory", "160MiB", "16MiB", null, "Content that all requests of a gateway hold at once.");

    public static readonly SettingsKey<TimeSpan> DrainLimit = SettingsKeys.Duration(
        "drainLimit", "30s", "1s", "1h", "How long requests under way may go on after a stop.");

    public static readonly SettingsKey<LogVerbosity> LogLevel = SettingsKeys.Choice(
        "logLevel", LogVerbosity.Information, "The lowest level that is logged; `debug` logs every request.");

    public static readonly IReadOnlyList<SettingsKey> All =
    [
        Roles, NodeHost, NodePort, NodeListen, DataCenter, DataDir, ClusterMap, Admin, AdminToken, AdminTokens,
        AdminCertificate, AdminKey, KeyRing, .. EncryptionSettings.Keys,
        S3Listen, S3Region, S3Domains, S3TrustedProxies,
        S3CorsOrigins, S3AbandonedUploadsAfter, S3OldUrlLifeMax, S3RequestLog,
        S3LifecycleRate, S3LifecycleDay, S3Certificate, S3Key, .. IdentitySettings.Keys,
        HandleListen, HandleKey, HandleKeys, HandleKeyFile, HandleCertificate, HandleCertificateKey, HandleAccounts,
        HandlePublicUrl, HandleCorsOrigins, HandleCacheTtl, HandleSignedUrlTtl, HandleChunkTtl,
        ClusterSecretFile, ClusterSecretRequired, PeerCertificate, PeerKey, PeerAuthority, PeerRefused, Routes,
        Durability, SegmentSize, ReserveSpace, DeletedRetention, CompactionRate, ScrubRate, HardDelete,
        ReplicationMode, WorkersWithin, WorkersBetween, RateWithin, RateBetween,
        MetadataShards, MetadataBucketShards, MetadataBucketsPerOwner, MetadataDocumentsPerOwner, MetadataCache,
        MetadataElectionTimeout, MetadataMembers, RouterMemory, DrainLimit, LogLevel,
    ];
}
