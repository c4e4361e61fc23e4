using System.Net;
using Ambry.Gateway.AccessLogs;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Events;
using Ambry.Objects;
using Ambry.Objects.Undo;
using Ambry.S3.Auth;
using Ambry.S3.Xml;

namespace Ambry.Gateway;

/// <summary>Settings of the S3 gateway. Immutable.</summary>
public sealed record GatewayOptions
{
    /// <summary>The default owner: a canonical id in AWS's format, 64 hex digits.</summary>
    public const string DefaultOwnerId = "a3b1c9e07f2d4856b1e0c7d2f9a84365a3b1c9e07f2d4856b1e0c7d2f9a84365";

    /// <summary>The account id of the default owner.</summary>
    public const string DefaultAccountId = "000000000000";

    /// <summary>The only region that clients may sign for. The default matches that of the SDKs.</summary>
    public string Region { get; init; } = "us-east-1";

    /// <summary>
    /// Host names under which "bucket.domain" names a bucket, without ports; none means path style only.
    /// </summary>
    public IReadOnlyList<string> Domains { get; init; } = [];

    /// <summary>Canonical id of the root owner, who has access to every bucket.</summary>
    public string OwnerId { get; init; } = DefaultOwnerId;

    /// <summary>The root owner's 12-digit account id, as used in x-amz-expected-bucket-owner.</summary>
    public string AccountId { get; init; } = DefaultAccountId;

    /// <summary>The address that events name. It never comes from a request, because consumers call it.</summary>
    public string PublicUrl { get; init; } = "";

    /// <summary>Shown in Owner elements.</summary>
    public string OwnerDisplayName { get; init; } = "root";

    /// <summary>The peers whose X-Forwarded-For and X-Forwarded-Proto headers describe the client.</summary>
    public IReadOnlyList<IPNetwork> TrustedProxies { get; init; } = [];

    /// <summary>Whether all policies see an unlisted proxy's client, and not only those from MinIO.</summary>
    public bool AllPoliciesCheckForwarded { get; init; }

    /// <summary>The object ownership of a bucket that is created without one.</summary>
    public OwnershipControls DefaultOwnership { get; init; } = OwnershipControls.Default;

    public CorsOptions Cors { get; init; } = new();

    public SignatureOptions Signatures { get; init; } = new();

    /// <summary>
    /// Whether ListBuckets, GetBucketLocation and CreateBucket may be signed for any region. MinIO's clients send them
    /// before they know the region. GetBucketLocation and HeadBucket then report <see cref="Region"/> also for a bucket
    /// that was created under another, because clients sign for the reported region.
    /// </summary>
    public bool AllowsRegionDiscovery { get; init; }

    /// <summary>Whether requests that MinIO takes and AWS refuses are served; docs/minio.md lists them.</summary>
    public bool IsLenient { get; init; }

    /// <summary>Whether the first request with MinIO's default key logs the variables that would allow it.</summary>
    public bool ExplainsDefaultKey { get; init; }

    /// <summary>
    /// Whether every request is logged at Information, without bucket and key. At Debug every request is logged with
    /// both.
    /// </summary>
    public bool LogsRequests { get; init; }

    /// <summary>Null records nothing.</summary>
    public IAccessSink? AccessLog { get; init; }

    /// <summary>How many buckets, and how many accounts, have traffic metrics of their own.</summary>
    public int MetricNamesMax { get; init; } = 200;

    /// <summary>How long the lines of a bucket's server access log wait for more.</summary>
    public TimeSpan BucketLogInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The undelivered lines of all buckets. One log object has up to an eighth of it.</summary>
    public long BucketLogBytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>The rows of one data file of an inventory report, which are in memory together.</summary>
    public int InventoryFileRowsMax { get; init; } = 50_000;

    /// <summary>Null refuses inventories in Parquet.</summary>
    public Inventory.ParquetEncoder? WriteParquet { get; init; }

    /// <summary>The length of a day in lifecycle rules; shorter only on test systems.</summary>
    public TimeSpan LifecycleDay { get; init; } = TimeSpan.FromDays(1);

    /// <summary>The master keys of SSE-S3 and SSE-KMS; null refuses both.</summary>
    public IKeyService? Keys { get; init; }

    /// <summary>Null refuses notifications, replication and listening.</summary>
    public ITargetDirectory? Targets { get; init; }

    /// <summary>Null refuses the versions of MinIO's replication.</summary>
    public ReplicaWrites? Replicas { get; init; }

    /// <summary>The objects without an import's fall-back; null if the gateway's store has none.</summary>
    public IObjectStore? LocalObjects { get; init; }

    /// <summary>Makes the lease of a name among all gateways; null if no other one uses the store.</summary>
    public Func<string, WorkLease>? Leases { get; init; }

    /// <summary>Null for a store that keeps no deleted objects.</summary>
    public ObjectUndo? Undo { get; init; }

    /// <summary>Null for a store that cannot join a group of sites.</summary>
    public IPeerSites? Sites { get; init; }

    /// <summary>The root key of the configuration, which no rollback can outdate.</summary>
    public string? RootAccessKey { get; init; }

    /// <summary>Null refuses the uploads to buckets with an upload check.</summary>
    public Scanning.Scanners? Scanners { get; init; }

    /// <summary>Null limits no rate.</summary>
    public Limits.RateLimits? RateLimits { get; init; }

    public bool AllowsCustomerKeysWithoutTls { get; init; }

    /// <summary>Whether new content gets SSE-S3 unless its request or its bucket names an encryption.</summary>
    public bool EncryptsAll { get; init; }

    /// <summary>Maximum total size of header names and values; twice AWS's 8 KB, for presigning proxies.</summary>
    public int HeaderBytesMax { get; init; } = 16 * 1024;

    /// <summary>Maximum total size of x-amz-meta-* names and values; AWS's limit.</summary>
    public int UserMetadataBytesMax { get; init; } = 2 * 1024;

    /// <summary>The cache of bucket policies and ACLs, without the compiled statements.</summary>
    public long AccessCacheBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>The documents and socket buffers of running requests. One caller gets half.</summary>
    public long RequestBytesMax { get; init; } = 256 * 1024 * 1024;

    /// <summary>The running uploads. One caller gets half, which is less than the router's queues hold.</summary>
    public int UploadsMax { get; init; } = 2_000;

    /// <summary>One caller's running calls of IAM, STS, MinIO's admin API and the console.</summary>
    public int CallsOfCallerMax { get; init; } = 16;

    /// <summary>The longest DeleteObjects document: it holds at most 1,000 keys of 1,024 bytes.</summary>
    public int DeleteDocumentBytesMax { get; init; } = 2 * 1024 * 1024;

    /// <summary>The longest CompleteMultipartUpload document: 10,000 parts with every checksum.</summary>
    public int CompleteDocumentBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>The longest of the other request documents.</summary>
    public int SmallDocumentBytesMax { get; init; } = 64 * 1024;

    /// <summary>A body slower than this, after the grace period, ends as RequestTimeout.</summary>
    public double BodyBytesPerSecondMin { get; init; } = 240;

    public TimeSpan BodyRateGracePeriod { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// An unread body up to this length is drained after an error, so that the connection can be kept.
    /// </summary>
    public long DrainBytesMax { get; init; } = 64 * 1024;

    /// <summary>Whether the store has fast disks now, so that a storage class decides where content lies.</summary>
    public Func<bool> HasTiers { get; init; } = () => false;
}
