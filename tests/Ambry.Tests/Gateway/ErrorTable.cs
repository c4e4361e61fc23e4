using Ambry.Gateway;
using Ambry.S3.Operations;
using Ambry.Tests.Objects.Lifecycle;

namespace Ambry.Tests.Gateway;

/// <summary>What can be wrong with a request of any operation.</summary>
internal enum RequestFault
{
    NoCredentials,
    WrongSignature,
    UnknownAccessKey,
    MissingBucket,

    /// <summary>The bucket is another owner's.</summary>
    ForeignBucket,

    /// <summary>The key, or the upload, is not there.</summary>
    MissingKey,
    MalformedInput,
}

/// <summary>
/// How one operation is asked, and what it answers where <see cref="ErrorTable.Rule"/> does not say it. Answers read
/// "404 NoSuchKey", or "204" for a success.
/// </summary>
internal sealed record ErrorRow(S3OperationKind Kind, params (RequestFault Fault, string Answer)[] Answers)
{
    /// <summary>A right request needs these beside what the operation table asks for.</summary>
    public IReadOnlyList<(string Name, string Value)> Query { get; init; } = [];

    public IReadOnlyList<(string Name, string Value)> Headers { get; init; } = [];

    public string? Body { get; init; }

    /// <summary>An authorized caller's result in AccessTableTests, unless it is 200, or 204 for DELETE.</summary>
    public string? Allowed { get; init; }

    /// <summary>What makes the request malformed; null when nothing can.</summary>
    public Malformation? Malformed { get; init; }
}

/// <summary>Replaces parts of a right request.</summary>
internal sealed record Malformation(string Answer)
{
    public IReadOnlyList<(string Name, string Value)> Query { get; init; } = [];

    public IReadOnlyList<(string Name, string Value)> Headers { get; init; } = [];

    public string? Body { get; init; }
}

/// <summary>
/// What every operation answers to every fault. An operation that is built gets a row here: how it is asked, what is
/// malformed for it, and where it differs from the rule, as AWS has it. Differences from AWS are named in the
/// compatibility page's deviations.
/// </summary>
internal static class ErrorTable
{
    private const string NoSuchUpload = "404 NoSuchUpload";

    private const string PrivateAcl = "<AccessControlPolicy><Owner><ID>" + GatewayOptions.DefaultOwnerId
        + "</ID></Owner><AccessControlList><Grant><Grantee><ID>" + GatewayOptions.DefaultOwnerId
        + "</ID></Grantee><Permission>FULL_CONTROL</Permission></Grant></AccessControlList></AccessControlPolicy>";

    private const string NoFeed = "501 NotImplemented";
    private const string NoBlock = "404 NoSuchPublicAccessBlockConfiguration";
    private const string Block = "<PublicAccessBlockConfiguration/>";

    private static readonly (string, string)[] Account = [("x-amz-account-id", GatewayOptions.DefaultAccountId)];

    private static readonly Malformation BadXml = new("400 MalformedXML") { Body = "<broken" };

    private static readonly Malformation BadDigest =
        new("400 InvalidDigest") { Headers = [("Content-MD5", "none")], Body = "content" };

    /// <summary>All operations but the superseded ones, whose requests reach their successors.</summary>
    public static IEnumerable<S3Operation> Routed => S3OperationTable.All.Where(row => row.Kind
        is not (S3OperationKind.GetBucketLifecycle or S3OperationKind.PutBucketLifecycle
            or S3OperationKind.GetBucketNotification or S3OperationKind.PutBucketNotification));

    public static readonly ErrorRow[] Rows =
    [
        new(S3OperationKind.ListBuckets) { Malformed = BadQuery("max-buckets") },

        // The tags of a bucket, through S3 Control.
        new(S3OperationKind.ListTagsForResource) { Headers = Account },
        new(S3OperationKind.UntagResource) { Headers = Account, Query = [("tagKeys", "a")] },
        new(S3OperationKind.TagResource)
        {
            Headers = Account,
            Body = "<TagResourceRequest><Tags/></TagResourceRequest>",
            Malformed = BadXml,
            Allowed = "204",
        },

        // Policies and public access blocks.
        new(S3OperationKind.DeleteAccountPublicAccessBlock) { Headers = Account },
        new(S3OperationKind.GetAccountPublicAccessBlock) { Headers = Account, Allowed = NoBlock },
        new(S3OperationKind.PutAccountPublicAccessBlock) { Headers = Account, Body = Block, Malformed = BadXml },
        new(S3OperationKind.DeletePublicAccessBlock),
        new(S3OperationKind.GetPublicAccessBlock) { Allowed = NoBlock },
        new(S3OperationKind.PutPublicAccessBlock) { Body = Block, Malformed = BadXml },
        new(S3OperationKind.DeleteBucketPolicy),
        new(S3OperationKind.GetBucketPolicy),
        new(S3OperationKind.GetBucketPolicyStatus),
        new(S3OperationKind.PutBucketPolicy)
        {
            Body = """
                {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "*", "Resource": "arn:aws:s3:::bucket/x"}}
                """,
            Malformed = new("400 MalformedPolicy") { Body = "{broken" },
            Allowed = "204",
        },

        // These gateways keep no deleted objects; that of UndoRequestTests does.
        new(S3OperationKind.ListDeletedObjects) { Allowed = "501 NotImplemented" },
        new(S3OperationKind.RestoreDeletedObjects) { Allowed = "501 NotImplemented" },
        new(S3OperationKind.EraseDeletedObjects) { Allowed = "501 NotImplemented" },

        // Events and replication. These gateways have no change feed; the integration tests have one.
        new(S3OperationKind.GetBucketNotificationConfiguration),
        new(S3OperationKind.PutBucketNotificationConfiguration)
        {
            Body = "<NotificationConfiguration/>",
            Malformed = BadXml,
        },
        new(S3OperationKind.ListenBucketNotification) { Query = [("events", "feed")], Allowed = NoFeed },
        new(S3OperationKind.ListenNotification) { Query = [("events", "s3:ObjectCreated:*")], Allowed = NoFeed },
        new(S3OperationKind.DeleteBucketReplication),
        new(S3OperationKind.GetBucketReplication) { Allowed = "404 ReplicationConfigurationNotFoundError" },
        new(S3OperationKind.PutBucketReplication)
        {
            Body = "<ReplicationConfiguration><Role>far</Role><Rule><Status>Enabled</Status><Destination>"
                + "<Bucket>arn:aws:s3:::copy</Bucket></Destination></Rule></ReplicationConfiguration>",
            Malformed = BadXml,
            Allowed = NoFeed,
        },

        // Buckets.
        new(
            S3OperationKind.CreateBucket,
            (RequestFault.MissingBucket, "200"),
            (RequestFault.ForeignBucket, "409 BucketAlreadyExists"))
        {
            Malformed = BadXml,
        },
        new(S3OperationKind.DeleteBucket) { Allowed = "409 BucketNotEmpty" },
        new(S3OperationKind.DeleteBucketCors),
        new(S3OperationKind.DeleteBucketLifecycle),
        new(S3OperationKind.DeleteBucketOwnershipControls),
        new(S3OperationKind.DeleteBucketTagging),
        new(S3OperationKind.DeleteBucketWebsite),
        new(S3OperationKind.GetBucketWebsite) { Allowed = "404 NoSuchWebsiteConfiguration" },
        new(S3OperationKind.PutBucketWebsite)
        {
            Body = "<WebsiteConfiguration><IndexDocument><Suffix>i</Suffix></IndexDocument></WebsiteConfiguration>",
            Malformed = BadXml,
        },
        new(S3OperationKind.DeleteObjects)
        {
            Body = "<Delete><Object><Key>k</Key></Object></Delete>",
            Malformed = BadXml,
        },
        new(S3OperationKind.GetBucketAcl),
        new(S3OperationKind.GetBucketLifecycleConfiguration) { Allowed = "404 NoSuchLifecycleConfiguration" },
        new(S3OperationKind.GetBucketCors) { Allowed = "404 NoSuchCORSConfiguration" },
        new(S3OperationKind.DeleteBucketEncryption),
        new(S3OperationKind.GetBucketEncryption) { Allowed = "404 ServerSideEncryptionConfigurationNotFoundError" },
        new(S3OperationKind.PutBucketEncryption)
        {
            Body = "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256"
                + "</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>",
            Malformed = BadXml,
        },
        new(S3OperationKind.GetBucketLocation),
        new(S3OperationKind.DeleteBucketInventoryConfiguration) { Allowed = "404 NoSuchConfiguration" },
        new(S3OperationKind.GetBucketInventoryConfiguration) { Allowed = "404 NoSuchConfiguration" },
        new(S3OperationKind.ListBucketInventoryConfigurations),
        new(S3OperationKind.PutBucketInventoryConfiguration)
        {
            Body = Inventory.InventoryTests.Configuration(destination: "bucket"),
            Malformed = BadXml,
        },
        new(S3OperationKind.GetBucketLogging),
        new(S3OperationKind.PutBucketLogging) { Body = "<BucketLoggingStatus/>", Malformed = BadXml },
        new(S3OperationKind.GetBucketVersioning),
        new(S3OperationKind.GetBucketOwnershipControls),
        new(S3OperationKind.GetBucketTagging) { Allowed = "404 NoSuchTagSet" },
        new(S3OperationKind.HeadBucket),
        new(S3OperationKind.ListMultipartUploads) { Malformed = BadQuery("max-uploads") },
        new(S3OperationKind.ListObjectVersions) { Malformed = BadQuery("max-keys") },
        new(S3OperationKind.ListObjects) { Malformed = BadQuery("max-keys") },
        new(S3OperationKind.ListObjectsV2) { Malformed = BadQuery("max-keys") },
        new(S3OperationKind.PutBucketAcl) { Body = PrivateAcl, Malformed = BadXml },
        new(S3OperationKind.PutBucketVersioning)
        {
            Body = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>",
            Malformed = BadXml,
        },
        new(S3OperationKind.PutBucketCors)
        {
            Body = "<CORSConfiguration><CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod>"
                + "</CORSRule></CORSConfiguration>",
            Malformed = BadXml,
        },
        new(S3OperationKind.PutBucketLifecycleConfiguration)
        {
            Body = RuleXml.Document(RuleXml.Rule(RuleXml.Days(1))),
            Malformed = BadXml,
        },
        new(S3OperationKind.PutBucketOwnershipControls)
        {
            Body = "<OwnershipControls><Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule>"
                + "</OwnershipControls>",
            Malformed = BadXml,
        },
        new(S3OperationKind.PutBucketTagging) { Allowed =
            "204", Body = "<Tagging><TagSet/></Tagging>", Malformed = BadXml },

        // A form is signed within; these requests have none. PostObjectTests has its faults.
        new(
            S3OperationKind.PostObject,
            [.. Enum.GetValues<RequestFault>().Select(fault => (fault, "412 PreconditionFailed"))])
        {
            Allowed = "204",
        },

        // Objects. Who writes or deletes a key does not need it to be there.
        new(S3OperationKind.AbortMultipartUpload, (RequestFault.MissingKey, NoSuchUpload)),
        new(S3OperationKind.CompleteMultipartUpload, (RequestFault.MissingKey, NoSuchUpload))
        {
            Body = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>e</ETag></Part>"
                + "</CompleteMultipartUpload>",
            Malformed = BadXml,
        },
        new(S3OperationKind.CopyObject)
        {
            Malformed = new("400 InvalidArgument") { Headers = [("x-amz-copy-source", "nothing")] },
        },
        new(S3OperationKind.CreateMultipartUpload, (RequestFault.MissingKey, "200"))
        {
            Malformed = new("400 InvalidRequest") { Headers = [("x-amz-checksum-algorithm", "CRC7")] },
        },
        new(S3OperationKind.DeleteObject, (RequestFault.MissingKey, "204")),
        new(S3OperationKind.DeleteObjectTagging),
        new(S3OperationKind.GetObject) { Malformed = BadQuery("partNumber") },
        new(S3OperationKind.GetObjectAcl),
        new(S3OperationKind.GetObjectAttributes)
        {
            Headers = [("x-amz-object-attributes", "ETag")],
            Malformed = new("400 InvalidArgument") { Headers = [("x-amz-object-attributes", "Colour")] },
        },
        new(S3OperationKind.GetObjectTagging),

        // The bucket of these tests has no object lock.
        new(S3OperationKind.GetObjectLockConfiguration) { Allowed = "404 ObjectLockConfigurationNotFoundError" },
        new(S3OperationKind.GetObjectLegalHold, (RequestFault.MissingKey, "400 InvalidRequest"))
        {
            Allowed = "400 InvalidRequest",
        },
        new(S3OperationKind.GetObjectRetention, (RequestFault.MissingKey, "400 InvalidRequest"))
        {
            Allowed = "400 InvalidRequest",
        },
        new(S3OperationKind.PutObjectLockConfiguration)
        {
            Allowed = "409 InvalidBucketState",
            Body = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>",
            Malformed = BadXml,
        },
        new(S3OperationKind.PutObjectLegalHold, (RequestFault.MissingKey, "400 InvalidRequest"))
        {
            Allowed = "400 InvalidRequest",
            Body = "<LegalHold><Status>OFF</Status></LegalHold>",
            Malformed = BadXml,
        },
        new(S3OperationKind.PutObjectRetention, (RequestFault.MissingKey, "400 InvalidRequest"))
        {
            Allowed = "400 InvalidRequest",
            Body = "<Retention/>",
            Malformed = BadXml,
        },

        new(S3OperationKind.HeadObject) { Malformed = BadQuery("partNumber") },
        new(S3OperationKind.ListParts, (RequestFault.MissingKey, NoSuchUpload)) { Malformed = BadQuery("max-parts") },
        new(S3OperationKind.PutObject, (RequestFault.MissingKey, "200")) { Body = "content", Malformed = BadDigest },
        new(S3OperationKind.PutObjectAcl) { Body = PrivateAcl, Malformed = BadXml },
        new(S3OperationKind.PutObjectTagging) { Body = "<Tagging><TagSet/></Tagging>", Malformed = BadXml },
        new(S3OperationKind.RenameObject)
        {
            Headers = [("x-amz-rename-source", "none")],
            Malformed = new("400 InvalidArgument") { Headers = [("x-amz-client-token", "to ken")] },
        },
        new(S3OperationKind.UploadPart, (RequestFault.MissingKey, NoSuchUpload))
        {
            Body = "content",
            Malformed = BadQuery("partNumber"),
        },
        new(S3OperationKind.UploadPartCopy, (RequestFault.MissingKey, NoSuchUpload))
        {
            Malformed = BadQuery("partNumber"),
        },

        // A preflight is asked by a browser, which signs nothing; here nobody allows any origin.
        new(
            S3OperationKind.CorsPreflight,
            [.. Enum.GetValues<RequestFault>().Select(fault => (fault, "403 AccessForbidden"))])
        {
            Headers = [("Origin", "https://a.example"), ("Access-Control-Request-Method", "PUT")],
        },
    ];

    /// <summary>What an operation answers unless its row says otherwise; null when it cannot have the fault.</summary>
    public static string? Rule(S3Operation operation, RequestFault fault) => fault switch
    {
        RequestFault.NoCredentials => "403 AccessDenied",
        RequestFault.WrongSignature => "403 SignatureDoesNotMatch",
        RequestFault.UnknownAccessKey => "403 InvalidAccessKeyId",
        _ when operation.Level == S3Level.Service && operation.State == S3OperationState.Implemented => null,
        RequestFault.MissingBucket when operation.Level != S3Level.Service => "404 NoSuchBucket",
        RequestFault.ForeignBucket when operation.Level != S3Level.Service => "403 AccessDenied",
        _ when operation.State == S3OperationState.NotImplemented => "501 NotImplemented",
        RequestFault.MissingKey when operation.Level == S3Level.Object => "404 NoSuchKey",
        _ => null,
    };

    private static Malformation BadQuery(string name) => new("400 InvalidArgument") { Query = [(name, "x")] };
}
