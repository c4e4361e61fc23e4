namespace Ambry.S3.Operations;

/// <summary>The rows of the operations on objects; see <see cref="S3OperationRows"/>.</summary>
internal static class S3ObjectRows
{
    public static readonly S3Operation[] All =
    [
        new(S3OperationKind.AbortMultipartUpload, "DELETE", S3Level.Object, "uploadId")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "AbortMultipartUploadTests",
        },
        new(S3OperationKind.CompleteMultipartUpload, "POST", S3Level.Object, "uploadId")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "CompleteMultipartUploadTests",
        },
        new(S3OperationKind.CopyObject, "PUT", S3Level.Object, null)
        {
            Header = "x-amz-copy-source",
            State = S3OperationState.Implemented,
            ProvenBy = "CopyObjectTests",
        },
        new(S3OperationKind.CreateMultipartUpload, "POST", S3Level.Object, "uploads")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "CreateMultipartUploadTests",
        },
        new(S3OperationKind.DeleteObject, "DELETE", S3Level.Object, null)
        {
            State = S3OperationState.Implemented,
            ProvenBy = "DeleteObjectTests",
        },
        new(S3OperationKind.DeleteObjectTagging, "DELETE", S3Level.Object, "tagging")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "DeleteObjectTaggingTests",
        },
        new(S3OperationKind.GetObject, "GET", S3Level.Object, null)
        {
            State = S3OperationState.Implemented,
            ProvenBy = "GetObjectTests",
        },
        new(S3OperationKind.GetObjectAcl, "GET", S3Level.Object, "acl")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "AccessControlListTests",
        },
        new(S3OperationKind.GetObjectAttributes, "GET", S3Level.Object, "attributes")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "GetObjectAttributesTests",
        },
        new(S3OperationKind.GetObjectLegalHold, "GET", S3Level.Object, "legal-hold")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "ObjectLockTests",
        },
        new(S3OperationKind.GetObjectRetention, "GET", S3Level.Object, "retention")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "ObjectLockTests",
        },
        new(S3OperationKind.GetObjectTagging, "GET", S3Level.Object, "tagging")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "GetObjectTaggingTests",
        },
        new(S3OperationKind.GetObjectTorrent, "GET", S3Level.Object, "torrent"),
        new(S3OperationKind.GetPart, "GET", S3Level.Object, "uploadId") { Refinements = ["part", "partNumber"] },
        new(S3OperationKind.HeadObject, "HEAD", S3Level.Object, null)
        {
            State = S3OperationState.Implemented,
            ProvenBy = "HeadObjectTests",
        },
        new(S3OperationKind.ListParts, "GET", S3Level.Object, "uploadId")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "ListPartsTests",
        },
        new(S3OperationKind.PutObject, "PUT", S3Level.Object, null)
        {
            State = S3OperationState.Implemented,
            ProvenBy = "PutObjectTests",
        },
        new(S3OperationKind.PutObjectAcl, "PUT", S3Level.Object, "acl")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "AccessControlListTests",
        },
        new(S3OperationKind.PutObjectLegalHold, "PUT", S3Level.Object, "legal-hold")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "ObjectLockTests",
        },
        new(S3OperationKind.PutObjectRetention, "PUT", S3Level.Object, "retention")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "ObjectLockTests",
        },
        new(S3OperationKind.PutObjectTagging, "PUT", S3Level.Object, "tagging")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "PutObjectTaggingTests",
        },
        new(S3OperationKind.RenameObject, "PUT", S3Level.Object, "renameObject")
        {
            State = S3OperationState.Implemented,
            ProvenBy = "RenameObjectTests",
        },
        new(S3OperationKind.RestoreObject, "POST", S3Level.Object, "restore"),
        new(S3OperationKind.SelectObjectContent, "POST", S3Level.Object, "select") { Refinements = ["select-type=2"] },
        new(S3OperationKind.UpdateObjectEncryption, "PUT", S3Level.Object, "encryption"),
        new(S3OperationKind.UploadPart, "PUT", S3Level.Object, "uploadId")
        {
            Refinements = ["partNumber"],
            State = S3OperationState.Implemented,
            ProvenBy = "UploadPartTests",
        },
        new(S3OperationKind.UploadPartCopy, "PUT", S3Level.Object, "uploadId")
        {
            Refinements = ["partNumber"],
            Header = "x-amz-copy-source",
            State = S3OperationState.Implemented,
            ProvenBy = "UploadPartCopyTests",
        },
        new(S3OperationKind.DeleteObjectAnnotation, "DELETE", S3Level.Object, "annotation")
        {
            Refinements = ["annotationName"],
        },
        new(S3OperationKind.GetObjectAnnotation, "GET", S3Level.Object, "annotation")
        {
            Refinements = ["annotationName"],
        },
        new(S3OperationKind.ListObjectAnnotations, "GET", S3Level.Object, "annotation"),
        new(S3OperationKind.PutObjectAnnotation, "PUT", S3Level.Object, "annotation")
        {
            Refinements = ["annotationName"],
        },
    ];
}
