using System.Collections.Frozen;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Documents;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Scanning;
using Ambry.Gateway.Websites;
using Ambry.Objects;

namespace Ambry.Gateway;

/// <summary>The rules and caches of one gateway that its handlers and its in-process calls share. Immutable.</summary>
internal sealed class ObjectRules
{
    public ObjectRules(
        IObjectStore store,
        AccountBlocks accounts,
        BucketAccessCache buckets,
        GatewayOptions options,
        TimeProvider time)
    {
        (Access, Blocks) = (buckets, accounts);
        Encryption = new ObjectEncryption(store, options);
        Changes = new SettingChanges(Encryption.Document, buckets);
        Checks = new UploadChecks(store, Encryption, options.Scanners);
        Writer = new ObjectWriter(store, Encryption, Changes, Checks, time);
        CacheDefaults = new CacheDefaults(store);
        Documents = new Dictionary<BucketDocumentKind, BucketDocument>
        {
            [BucketDocumentKind.Cors] = Cors = new CorsDocument(store),
            [BucketDocumentKind.Encryption] = Encryption.Document,
            [BucketDocumentKind.Lifecycle] = Lifecycle = new LifecycleRulesDocument(store, options.LifecycleDay),
            [BucketDocumentKind.Logging] = Logging = new LoggingDocument(store, buckets),
            [BucketDocumentKind.Notification] = new NotificationDocument(store, options.Targets),
            [BucketDocumentKind.ObjectLock] = new ObjectLockDocument(store),
            [BucketDocumentKind.Ownership] = new OwnershipDocument(store),
            [BucketDocumentKind.Policy] = Policy = new PolicyDocument(store, accounts, time),
            [BucketDocumentKind.PublicAccessBlock] = new BlockDocument(store, time),
            [BucketDocumentKind.Replication] = Replication = new ReplicationDocument(store, options),
            [BucketDocumentKind.Tagging] = new TaggingDocument(store),
            [BucketDocumentKind.Versioning] = new VersioningDocument(store),
            [BucketDocumentKind.Website] = Website = new WebsiteDocument(store),
        }.ToFrozenDictionary();
    }

    public BucketAccessCache Access { get; }

    public AccountBlocks Blocks { get; }

    public ObjectEncryption Encryption { get; }

    public SettingChanges Changes { get; }

    public UploadChecks Checks { get; }

    public ObjectWriter Writer { get; }

    public FrozenDictionary<BucketDocumentKind, BucketDocument> Documents { get; }

    public CorsDocument Cors { get; }

    public LifecycleRulesDocument Lifecycle { get; }

    public PolicyDocument Policy { get; }

    public WebsiteDocument Website { get; }

    public CacheDefaults CacheDefaults { get; }

    public LoggingDocument Logging { get; }

    public ReplicationDocument Replication { get; }
}
