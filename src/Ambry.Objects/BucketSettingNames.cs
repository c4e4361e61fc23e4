namespace Ambry.Objects;

/// <summary>
/// The names of bucket settings. The store interprets only the values of <see cref="Versioning"/> and
/// <see cref="Owner"/>. A name is never reused.
/// </summary>
public static class BucketSettingNames
{
    /// <summary>The text Enabled or Suspended; absent for a bucket that never had versioning.</summary>
    public const string Versioning = Metadata.BucketSettings.Versioning;

    /// <summary>The canonical id of the bucket's owner, if that is no longer its creator.</summary>
    public const string Owner = Metadata.BucketSettings.Owner;

    /// <summary>The CORS rules, as the XML document that S3 returns.</summary>
    public const string Cors = "cors";

    /// <summary>The lifecycle rules, as S3's XML document with one more element.</summary>
    public const string Lifecycle = "lifecycle";

    /// <summary>The default encryption, as the XML document that S3 returns.</summary>
    public const string Encryption = Metadata.BucketSettings.Encryption;

    /// <summary>The tags of the bucket, as the XML document that S3 returns.</summary>
    public const string Tagging = "tagging";

    /// <summary>
    /// The ownership controls, as the XML document that S3 returns. Absent for the default; empty when they were
    /// removed.
    /// </summary>
    public const string Ownership = "ownership";

    /// <summary>The bucket policy, with the unique ids of the principals that it names.</summary>
    public const string Policy = "policy";

    public const string PublicAccessBlock = "public-access-block";

    /// <summary>When RestrictPublicBuckets was last lifted. Accounts have this setting too.</summary>
    public const string BlockLifted = "block-lifted";

    /// <summary>The bucket's ACL; absent for a private bucket.</summary>
    public const string Acl = "acl";

    /// <summary>The target of the server access log, as the XML document that S3 returns.</summary>
    public const string Logging = "logging";

    /// <summary>The website configuration, as the XML document that S3 returns.</summary>
    public const string Website = "website";

    /// <summary>The default Cache-Control by prefix, as a JSON object.</summary>
    public const string CacheDefaults = "cache-defaults";

    /// <summary>The text fast or slow; see <see cref="ObjectPlacement"/>.</summary>
    public const string Tier = "tier";

    /// <summary>The rule of the upload check, as a JSON object.</summary>
    public const string Scan = "scan";

    /// <summary>The replication rules, as S3's XML document with the version numbers at which each one began.</summary>
    public const string Replication = "replication";

    /// <summary>The callers, one on each line, whose unconfirmed replicas a rule has not sent on.</summary>
    public const string ReplicaWriters = "replica-writers";

    /// <summary>Followed by the number of a site that has replication rules with an author for the bucket.</summary>
    public const string ReplicatedAtPrefix = "replicated-at/";

    /// <summary>Followed by a digest of an inventory's id. The value is the XML document that S3 returns.</summary>
    public const string InventoryPrefix = "inventory/";

    /// <summary>The name of the bucket's incomplete import. Lifecycle rules wait while it is there.</summary>
    public const string Import = "import";

    /// <summary>The id of the fall-back, while the bucket falls back to its import's source.</summary>
    public const string Fallback = "fallback";

    /// <summary>Present if the bucket may have versions with a source's ids.</summary>
    public const string Imported = Metadata.BucketSettings.Imported;

    /// <summary>The text minio or other; see <see cref="BucketSource"/>.</summary>
    public const string ImportSource = "import-source";

    /// <summary>Present once a backup was restored into it, so an imported version may be a client's.</summary>
    public const string Restored = "restored";

    /// <summary>Present if requests for "/a" mean the key "a", as at MinIO.</summary>
    public const string DropSlashes = "drop-slashes";

    /// <summary>Present once a site has found content in it that release 0.4.0 misread from MinIO's drives.</summary>
    public const string Misread = "misread";

    /// <summary>The number, in decimal digits, of the only site that accepts the bucket's writes.</summary>
    public const string WritingSite = "writing-site";

    /// <summary>Present if a read that misses does not ask the other sites.</summary>
    public const string LocalReads = "local-reads";
}
