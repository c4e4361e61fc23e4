using System.Collections.Frozen;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Operations;

/// <summary>Maps operations to handlers. Immutable.</summary>
internal sealed class OperationHandlers
{
    private readonly FrozenDictionary<S3OperationKind, IOperationHandler> _handlers;
    private readonly UnbuiltOperation _unbuilt;

    public OperationHandlers(
        IObjectStore store,
        AccountBlocks accounts,
        BucketAccessCache buckets,
        GatewayOptions options,
        TimeProvider time)
    {
        var encryption = new ObjectEncryption(store, options);
        var veeam = new VeeamObjects(store, time);
        IOperationHandler[] handlers =
        [
            .. OfAccess(store, accounts, options),
            .. OfWrites(store, options, time, encryption, new SettingChanges(store, buckets)),
            new AbortMultipartUploadHandler(store),
            new CorsPreflightHandler(),
            new CreateBucketHandler(store, accounts, options),
            new DeleteBucketHandler(store),
            new DeleteBucketCorsHandler(store),
            new DeleteBucketLifecycleHandler(store),
            new DeleteBucketEncryptionHandler(store),
            new DeleteBucketTaggingHandler(store),
            new DeleteObjectHandler(store),
            new DeleteObjectTaggingHandler(store),
            new DeleteObjectsHandler(store, options),
            new GetBucketCorsHandler(store),
            new GetBucketLifecycleConfigurationHandler(store),
            new GetBucketLocationHandler(store, options),
            new GetBucketTaggingHandler(store),
            new GetBucketVersioningHandler(store),
            new GetObjectHandler(store, time, encryption, veeam),
            new GetObjectAttributesHandler(store, time, encryption),
            new GetObjectLockConfigurationHandler(store),
            new GetObjectRetentionHandler(store),
            new GetObjectLegalHoldHandler(store),
            new GetBucketEncryptionHandler(store),
            new GetObjectTaggingHandler(store),
            new HeadBucketHandler(store, options),
            new HeadObjectHandler(store, time, encryption, veeam),
            new ListBucketsHandler(store, options),
            new ListMultipartUploadsHandler(store),
            new ListObjectVersionsHandler(store),
            new ListObjectsHandler(store),
            new ListObjectsV2Handler(store),
            new ListPartsHandler(store, encryption),
            new PutBucketCorsHandler(store, options),
            new PutBucketEncryptionHandler(store, options, encryption),
            new PutBucketLifecycleConfigurationHandler(store),
            new PutBucketTaggingHandler(store, options),
            new PutBucketVersioningHandler(store, options),
            new PutObjectLockConfigurationHandler(store, options),
            new PutObjectRetentionHandler(store, options, time),
            new PutObjectLegalHoldHandler(store, options),
            new PutObjectTaggingHandler(store, options),
            new RenameObjectHandler(store),
        ];
        _handlers = handlers.ToFrozenDictionary(handler => handler.Kind);
        _unbuilt = new UnbuiltOperation(store);
    }

    /// <summary>The operations that have a handler, for comparison with the operation table.</summary>
    public IEnumerable<S3OperationKind> Kinds => _handlers.Keys;

    public Task HandleAsync(S3Call call) => _handlers.TryGetValue(call.Operation.Kind, out var handler)
        ? handler.HandleAsync(call)
        : _unbuilt.HandleAsync(call);

    private static IOperationHandler[] OfWrites(
        IObjectStore store,
        GatewayOptions options,
        TimeProvider time,
        ObjectEncryption encryption,
        SettingChanges changes) =>
    [
        new CompleteMultipartUploadHandler(store, options, time, encryption),
        new CopyObjectHandler(store, options, time, encryption, changes),
        new CreateMultipartUploadHandler(store, options, time, encryption),
        new PostObjectHandler(store, options, time, encryption, changes),
        new PutObjectHandler(store, options, time, encryption, changes),
        new UploadPartHandler(store, encryption),
        new UploadPartCopyHandler(store, time, encryption),
    ];

    private static IOperationHandler[] OfAccess(IObjectStore store, AccountBlocks accounts, GatewayOptions options) =>
    [
        new DeleteAccountPublicAccessBlockHandler(accounts),
        new DeleteBucketOwnershipControlsHandler(store),
        new DeleteBucketPolicyHandler(store),
        new DeletePublicAccessBlockHandler(store),
        new GetAccountPublicAccessBlockHandler(accounts),
        new GetBucketAclHandler(),
        new GetBucketOwnershipControlsHandler(store),
        new GetBucketPolicyHandler(store),
        new GetBucketPolicyStatusHandler(store),
        new GetObjectAclHandler(store),
        new GetPublicAccessBlockHandler(store),
        new PutAccountPublicAccessBlockHandler(accounts, options),
        new PutBucketAclHandler(store, options),
        new PutBucketOwnershipControlsHandler(store, options),
        new PutBucketPolicyHandler(store, accounts, options),
        new PutObjectAclHandler(store, options),
        new PutPublicAccessBlockHandler(store, options),
    ];
}
