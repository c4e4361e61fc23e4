using Ambry.S3.Acls;
using Ambry.S3.Locks;

namespace Ambry.S3.Operations;

/// <summary>
/// The permissions of each operation, following AWS's service authorization reference. Resources named only in the
/// body, such as the keys of DeleteObjects, are authorized by the code that reads it. Immutable.
/// </summary>
internal static class S3Asks
{
    private static readonly S3Ask Read = new("s3:GetObject") { OfVersion = "s3:GetObjectVersion" };

    private static readonly S3Ask Source = Read with { IsOfSource = true };

    private static readonly S3Ask[] Put = [new("s3:PutObject")];

    private static readonly S3Ask[] Writes =
    [
        .. Put,
        new("s3:PutObjectAcl") { When = AclHeaders.Shares },
        new("s3:PutObjectTagging") { When = headers => !string.IsNullOrWhiteSpace(headers["x-amz-tagging"]) },
        new("s3:PutObjectRetention") { When = headers => headers["x-amz-object-lock-mode"] is not null },
        new("s3:PutObjectLegalHold") { When = headers => headers["x-amz-object-lock-legal-hold"] is not null },
    ];

    private static readonly S3Ask Bypass = new("s3:BypassGovernanceRetention")
    {
        When = LockValues.WantsBypass,
    };

    private static readonly S3Ask[] Deletion =
        [new("s3:DeleteObject") { OfVersion = "s3:DeleteObjectVersion" }, Bypass];

    private static readonly S3Ask[] Creation =
    [
        new("s3:CreateBucket"),
        new("s3:PutBucketAcl") { When = AclHeaders.Shares },
        new("s3:PutBucketOwnershipControls") { When = headers => headers["x-amz-object-ownership"] is not null },
        new("s3:PutBucketObjectLockConfiguration") { When = LockValues.WantsBucketLock },
        new("s3:PutBucketVersioning") { When = LockValues.WantsBucketLock },
    ];

    private static readonly Dictionary<S3OperationKind, S3Ask[]> Table = new()
    {
        [S3OperationKind.AbortMultipartUpload] = [new("s3:AbortMultipartUpload")],
        [S3OperationKind.CompleteMultipartUpload] = Put,
        [S3OperationKind.CopyObject] = [.. Writes, Source],
        [S3OperationKind.CorsPreflight] = [],
        [S3OperationKind.CreateBucket] = Creation,
        [S3OperationKind.CreateBucketMetadataConfiguration] = [new("s3:CreateBucketMetadataTableConfiguration")],
        [S3OperationKind.CreateBucketMetadataTableConfiguration] = [new("s3:CreateBucketMetadataTableConfiguration")],
        [S3OperationKind.CreateMultipartUpload] = Writes,
        [S3OperationKind.CreateSession] = [new("s3express:CreateSession")],
        [S3OperationKind.DeleteAccountPublicAccessBlock] = [new("s3:PutAccountPublicAccessBlock")],
        [S3OperationKind.DeleteBucket] = [new("s3:DeleteBucket")],
        [S3OperationKind.DeleteBucketAnalyticsConfiguration] = [new("s3:PutAnalyticsConfiguration")],
        [S3OperationKind.DeleteBucketCors] = [new("s3:PutBucketCORS")],
        [S3OperationKind.DeleteBucketEncryption] = [new("s3:PutEncryptionConfiguration")],
        [S3OperationKind.DeleteBucketIntelligentTieringConfiguration] = [new("s3:PutIntelligentTieringConfiguration")],
        [S3OperationKind.DeleteBucketInventoryConfiguration] = [new("s3:PutInventoryConfiguration")],
        [S3OperationKind.DeleteBucketLifecycle] = [new("s3:PutLifecycleConfiguration")],
        [S3OperationKind.DeleteBucketMetadataConfiguration] = [new("s3:DeleteBucketMetadataTableConfiguration")],
        [S3OperationKind.DeleteBucketMetadataTableConfiguration] = [new("s3:DeleteBucketMetadataTableConfiguration")],
        [S3OperationKind.DeleteBucketMetricsConfiguration] = [new("s3:PutMetricsConfiguration")],
        [S3OperationKind.DeleteBucketOwnershipControls] = [new("s3:PutBucketOwnershipControls")],
        [S3OperationKind.DeleteBucketPolicy] = [new("s3:DeleteBucketPolicy")],
        [S3OperationKind.DeleteBucketReplication] = [new("s3:PutReplicationConfiguration")],
        [S3OperationKind.DeleteBucketTagging] = [new("s3:PutBucketTagging")],
        [S3OperationKind.DeleteBucketWebsite] = [new("s3:DeleteBucketWebsite")],
        [S3OperationKind.DeleteObject] = Deletion,
        [S3OperationKind.DeleteObjectAnnotation] = [new("s3:DeleteObjectAnnotation")],
        [S3OperationKind.DeleteObjectTagging] =
            [new("s3:DeleteObjectTagging") { OfVersion = "s3:DeleteObjectVersionTagging" }],
        [S3OperationKind.DeleteObjects] = Deletion,
        [S3OperationKind.DeletePublicAccessBlock] = [new("s3:PutBucketPublicAccessBlock")],
        [S3OperationKind.GetAccountPublicAccessBlock] = [new("s3:GetAccountPublicAccessBlock")],
        [S3OperationKind.GetBucketAbac] = [new("s3:GetBucketAbac")],
        [S3OperationKind.GetBucketAccelerateConfiguration] = [new("s3:GetAccelerateConfiguration")],
        [S3OperationKind.GetBucketAcl] = [new("s3:GetBucketAcl")],
        [S3OperationKind.GetBucketAnalyticsConfiguration] = [new("s3:GetAnalyticsConfiguration")],
        [S3OperationKind.GetBucketCors] = [new("s3:GetBucketCORS")],
        [S3OperationKind.GetBucketDefaultStorageClass] = [new("s3:GetBucketDefaultStorageClass")],
        [S3OperationKind.GetBucketEncryption] = [new("s3:GetEncryptionConfiguration")],
        [S3OperationKind.GetBucketIntelligentTieringConfiguration] = [new("s3:GetIntelligentTieringConfiguration")],
        [S3OperationKind.GetBucketInventoryConfiguration] = [new("s3:GetInventoryConfiguration")],
        [S3OperationKind.GetBucketLifecycle] = [new("s3:GetLifecycleConfiguration")],
        [S3OperationKind.GetBucketLifecycleConfiguration] = [new("s3:GetLifecycleConfiguration")],
        [S3OperationKind.GetBucketLocation] = [new("s3:GetBucketLocation")],
        [S3OperationKind.GetBucketLogging] = [new("s3:GetBucketLogging")],
        [S3OperationKind.GetBucketMetadataConfiguration] = [new("s3:GetBucketMetadataTableConfiguration")],
        [S3OperationKind.GetBucketMetadataTableConfiguration] = [new("s3:GetBucketMetadataTableConfiguration")],
        [S3OperationKind.GetBucketMetricsConfiguration] = [new("s3:GetMetricsConfiguration")],
        [S3OperationKind.GetBucketNotification] = [new("s3:GetBucketNotification")],
        [S3OperationKind.GetBucketNotificationConfiguration] = [new("s3:GetBucketNotification")],
        [S3OperationKind.GetBucketOwnershipControls] = [new("s3:GetBucketOwnershipControls")],
        [S3OperationKind.GetBucketPolicy] = [new("s3:GetBucketPolicy")],
        [S3OperationKind.GetBucketPolicyStatus] = [new("s3:GetBucketPolicyStatus")],
        [S3OperationKind.GetBucketReplication] = [new("s3:GetReplicationConfiguration")],
        [S3OperationKind.GetBucketRequestPayment] = [new("s3:GetBucketRequestPayment")],
        [S3OperationKind.GetBucketTagging] = [new("s3:GetBucketTagging")],
        [S3OperationKind.GetBucketVersioning] = [new("s3:GetBucketVersioning")],
        [S3OperationKind.GetBucketWebsite] = [new("s3:GetBucketWebsite")],
        [S3OperationKind.GetObject] = [Read],
        [S3OperationKind.GetObjectAcl] = [new("s3:GetObjectAcl") { OfVersion = "s3:GetObjectVersionAcl" }],
        [S3OperationKind.GetObjectAnnotation] = [new("s3:GetObjectAnnotation")],
        [S3OperationKind.GetObjectAttributes] =
            [Read, new("s3:GetObjectAttributes") { OfVersion = "s3:GetObjectVersionAttributes" }],
        [S3OperationKind.GetObjectLegalHold] = [new("s3:GetObjectLegalHold")],
        [S3OperationKind.GetObjectLockConfiguration] = [new("s3:GetBucketObjectLockConfiguration")],
        [S3OperationKind.GetObjectRetention] = [new("s3:GetObjectRetention")],
        [S3OperationKind.GetObjectTagging] = [new("s3:GetObjectTagging") { OfVersion = "s3:GetObjectVersionTagging" }],
        [S3OperationKind.GetObjectTorrent] = [new("s3:GetObjectTorrent") { OfVersion = "s3:GetObjectVersionTorrent" }],
        [S3OperationKind.GetPublicAccessBlock] = [new("s3:GetBucketPublicAccessBlock")],
        [S3OperationKind.GetPart] = [new("s3:GetIncompleteUpload")],
        [S3OperationKind.HeadBucket] = [new("s3:ListBucket")],
        [S3OperationKind.HeadObject] = [Read],
        [S3OperationKind.ListBucketAnalyticsConfigurations] = [new("s3:GetAnalyticsConfiguration")],
        [S3OperationKind.ListBucketIntelligentTieringConfigurations] = [new("s3:GetIntelligentTieringConfiguration")],
        [S3OperationKind.ListBucketInventoryConfigurations] = [new("s3:GetInventoryConfiguration")],
        [S3OperationKind.ListBucketMetricsConfigurations] = [new("s3:GetMetricsConfiguration")],
        [S3OperationKind.ListBuckets] = [new("s3:ListAllMyBuckets")],
        [S3OperationKind.ListDirectoryBuckets] = [new("s3express:ListAllMyDirectoryBuckets")],
        [S3OperationKind.ListMultipartUploads] = [new("s3:ListBucketMultipartUploads")],
        [S3OperationKind.ListObjectAnnotations] = [new("s3:ListObjectAnnotations")],
        [S3OperationKind.ListObjectVersions] = [new("s3:ListBucketVersions")],
        [S3OperationKind.ListObjects] = [new("s3:ListBucket")],
        [S3OperationKind.ListObjectsV2] = [new("s3:ListBucket")],
        [S3OperationKind.ListParts] = [new("s3:ListMultipartUploadParts")],
        [S3OperationKind.ListTagsForResource] = [new("s3:ListTagsForResource")],
        [S3OperationKind.ListenBucketNotification] = [new("s3:ListenBucketNotification")],
        [S3OperationKind.ListDeletedObjects] = [new("undo:List")],
        [S3OperationKind.RestoreDeletedObjects] = [new("undo:Restore")],
        [S3OperationKind.EraseDeletedObjects] = [new("undo:Erase")],
        [S3OperationKind.ListenNotification] = [new("s3:ListenNotification")],
        [S3OperationKind.PostObject] = Writes,
        [S3OperationKind.PutAccountPublicAccessBlock] = [new("s3:PutAccountPublicAccessBlock")],
        [S3OperationKind.PutBucketAbac] = [new("s3:PutBucketAbac")],
        [S3OperationKind.PutBucketAccelerateConfiguration] = [new("s3:PutAccelerateConfiguration")],
        [S3OperationKind.PutBucketAcl] = [new("s3:PutBucketAcl")],
        [S3OperationKind.PutBucketAnalyticsConfiguration] = [new("s3:PutAnalyticsConfiguration")],
        [S3OperationKind.PutBucketCors] = [new("s3:PutBucketCORS")],
        [S3OperationKind.PutBucketDefaultStorageClass] = [new("s3:PutBucketDefaultStorageClass")],
        [S3OperationKind.PutBucketEncryption] = [new("s3:PutEncryptionConfiguration")],
        [S3OperationKind.PutBucketIntelligentTieringConfiguration] = [new("s3:PutIntelligentTieringConfiguration")],
        [S3OperationKind.PutBucketInventoryConfiguration] = [new("s3:PutInventoryConfiguration")],
        [S3OperationKind.PutBucketLifecycle] = [new("s3:PutLifecycleConfiguration")],
        [S3OperationKind.PutBucketLifecycleConfiguration] = [new("s3:PutLifecycleConfiguration")],
        [S3OperationKind.PutBucketLogging] = [new("s3:PutBucketLogging")],
        [S3OperationKind.PutBucketMetricsConfiguration] = [new("s3:PutMetricsConfiguration")],
        [S3OperationKind.PutBucketNotification] = [new("s3:PutBucketNotification")],
        [S3OperationKind.PutBucketNotificationConfiguration] = [new("s3:PutBucketNotification")],
        [S3OperationKind.PutBucketOwnershipControls] = [new("s3:PutBucketOwnershipControls")],
        [S3OperationKind.PutBucketPolicy] = [new("s3:PutBucketPolicy")],
        [S3OperationKind.PutBucketReplication] = [new("s3:PutReplicationConfiguration")],
        [S3OperationKind.PutBucketRequestPayment] = [new("s3:PutBucketRequestPayment")],
        [S3OperationKind.PutBucketTagging] = [new("s3:PutBucketTagging")],
        [S3OperationKind.PutBucketVersioning] = [new("s3:PutBucketVersioning")],
        [S3OperationKind.PutBucketWebsite] = [new("s3:PutBucketWebsite")],
        [S3OperationKind.PutObject] = Writes,
        [S3OperationKind.PutObjectAcl] = [new("s3:PutObjectAcl") { OfVersion = "s3:PutObjectVersionAcl" }],
        [S3OperationKind.PutObjectAnnotation] = [new("s3:PutObjectAnnotation")],
        [S3OperationKind.PutObjectLegalHold] = [new("s3:PutObjectLegalHold")],
        [S3OperationKind.PutObjectLockConfiguration] = [new("s3:PutBucketObjectLockConfiguration")],
        [S3OperationKind.PutObjectRetention] = [new("s3:PutObjectRetention"), Bypass],
        [S3OperationKind.PutObjectTagging] = [new("s3:PutObjectTagging") { OfVersion = "s3:PutObjectVersionTagging" }],
        [S3OperationKind.PutPublicAccessBlock] = [new("s3:PutBucketPublicAccessBlock")],
        [S3OperationKind.RenameObject] = Put,
        [S3OperationKind.RestoreObject] = [new("s3:RestoreObject")],
        [S3OperationKind.TagResource] = [new("s3:TagResource")],
        [S3OperationKind.UntagResource] = [new("s3:UntagResource")],
        [S3OperationKind.SelectObjectContent] = [Read],
        [S3OperationKind.UpdateBucketMetadataAnnotationTableConfiguration] =
            [new("s3:UpdateBucketMetadataAnnotationTableConfiguration")],
        [S3OperationKind.UpdateBucketMetadataInventoryTableConfiguration] =
            [new("s3:UpdateBucketMetadataInventoryTableConfiguration")],
        [S3OperationKind.UpdateBucketMetadataJournalTableConfiguration] =
            [new("s3:UpdateBucketMetadataJournalTableConfiguration")],
        [S3OperationKind.UpdateObjectEncryption] = [.. Put, new("s3:UpdateObjectEncryption")],
        [S3OperationKind.UploadPart] = Put,
        [S3OperationKind.UploadPartCopy] = [.. Put, Source],
        [S3OperationKind.WriteGetObjectResponse] = [new("s3-object-lambda:WriteGetObjectResponse")],
    };

    /// <summary>Empty when the operation needs none. An operation missing from the table fails at startup.</summary>
    public static S3Ask[] Of(S3OperationKind kind) => Table[kind];
}
