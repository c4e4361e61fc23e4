using System.Collections.Frozen;

namespace Ambry.Access.Policies;

/// <summary>The kind of resource that an action applies to.</summary>
internal enum S3Scope
{
    Account,
    Bucket,
    Object,
}

/// <param name="Name">In lower case, with its prefix.</param>
/// <param name="Index">The position in <see cref="S3Actions.All"/>.</param>
internal sealed record S3Action(string Name, S3Scope Scope, int Index);

/// <summary>The actions of S3, including those whose operations this store does not implement. Immutable.</summary>
internal static class S3Actions
{
    private const string OfAccount =
        "ListAllMyBuckets GetAccountPublicAccessBlock ListenNotification PutAccountPublicAccessBlock";

    /// <summary>Each of these has a Get and a Put action.</summary>
    private const string BucketSettings = """
        AccelerateConfiguration AnalyticsConfiguration BucketAbac BucketAcl BucketCORS BucketLogging BucketNotification
        BucketObjectLockConfiguration BucketOwnershipControls BucketPolicy BucketPublicAccessBlock BucketRequestPayment
        BucketTagging BucketVersioning BucketWebsite EncryptionConfiguration IntelligentTieringConfiguration
        InventoryConfiguration LifecycleConfiguration MetricsConfiguration ReplicationConfiguration
        BucketDefaultStorageClass
        """;

    private const string OfBucket = """
        CreateBucket CreateBucketMetadataTableConfiguration DeleteBucket DeleteBucketMetadataTableConfiguration
        DeleteBucketPolicy DeleteBucketWebsite GetBucketLocation GetBucketMetadataTableConfiguration
        GetBucketPolicyStatus ListBucket ListBucketMultipartUploads ListBucketVersions ListTagsForResource
        PauseReplication TagResource UntagResource UpdateBucketMetadataAnnotationTableConfiguration
        UpdateBucketMetadataInventoryTableConfiguration UpdateBucketMetadataJournalTableConfiguration
        ListenBucketNotification ForceDeleteBucket
        """;

    private const string OfObject = """
        AbortMultipartUpload BypassGovernanceRetention DeleteObject DeleteObjectAnnotation DeleteObjectTagging
        DeleteObjectVersion DeleteObjectVersionTagging GetObject GetObjectAcl GetObjectAnnotation GetObjectAttributes
        GetObjectLegalHold GetObjectRetention GetObjectTagging GetObjectTorrent GetObjectVersion GetObjectVersionAcl
        GetObjectVersionAttributes GetObjectVersionForReplication GetObjectVersionTagging GetObjectVersionTorrent
        InitiateReplication ListMultipartUploadParts ListObjectAnnotations ObjectOwnerOverrideToBucketOwner PutObject
        PutObjectAcl PutObjectAnnotation PutObjectLegalHold PutObjectRetention PutObjectTagging PutObjectVersionAcl
        PutObjectVersionTagging ReplicateDelete ReplicateObject ReplicateTags RestoreObject UpdateObjectEncryption
        GetIncompleteUpload
        """;

    public static readonly IReadOnlyList<S3Action> All = Number(
        (S3Scope.Account, Split("s3:", OfAccount)),
        (S3Scope.Bucket, Split("s3:get", BucketSettings)),
        (S3Scope.Bucket, Split("s3:put", BucketSettings)),
        (S3Scope.Bucket, Split("s3:", OfBucket)),
        (S3Scope.Object, Split("s3:", OfObject)));

    private static readonly FrozenDictionary<string, S3Action> ByName =
        All.ToFrozenDictionary(action => action.Name, StringComparer.OrdinalIgnoreCase);

    public static S3Action? Find(string name) => ByName.TryGetValue(name, out var action) ? action : null;

    /// <summary>Splits a list at white space into prefixed lower-case names.</summary>
    public static IEnumerable<string> Split(string prefix, string names) =>
        names.Split().Where(name => name.Length > 0).Select(name => prefix + name.ToLowerInvariant());

    private static S3Action[] Number(params (S3Scope Scope, IEnumerable<string> Names)[] groups) =>
    [
        .. groups
            .SelectMany(group => group.Names, (group, name) => (Name: name, group.Scope))
            .Select((action, index) => new S3Action(action.Name, action.Scope, index)),
    ];
}
