using System.Collections.Frozen;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Events;
using Ambry.Gateway.Inventory;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Replication;
using Ambry.Objects;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Operations;

/// <summary>Maps operations to handlers. Immutable.</summary>
internal sealed class OperationHandlers
{
    private readonly FrozenDictionary<S3OperationKind, IOperationHandler> _handlers;
    private readonly UnbuiltOperation _unbuilt;
    private readonly MinioReplicas _replicas;

    public OperationHandlers(
        IObjectStore store,
        AccountBlocks accounts,
        ObjectRules rules,
        Listeners listeners,
        GatewayOptions options,
        TimeProvider time,
        params IEnumerable<IOperationHandler> others)
    {
        var encryption = rules.Encryption;
        var veeam = new VeeamObjects(store, time);
        var sites = new SiteRules(options.Sites);
        IOperationHandler[] handlers =
        [
            .. others,
            .. OfAccess(store, accounts, options),
            .. OfWrites(store, options, time, rules),
            .. InventoryHandler.CreateAll(store, options),
            .. rules.Documents.Values.SelectMany(document =>
                document.Operations.Select(row => new BucketDocumentHandler(row, document, options))),
            new AbortMultipartUploadHandler(store),
            new CorsPreflightHandler(),
            new CreateBucketHandler(store, accounts, options),
            new DeleteBucketHandler(store, options),
            new DeleteObjectHandler(store, sites),
            new DeleteObjectTaggingHandler(store),
            new DeleteObjectsHandler(store, options, sites),
            new GetBucketLocationHandler(store, options),
            new GetObjectHandler(store, time, encryption, veeam),
            new GetObjectAttributesHandler(store, time, encryption),
            new GetObjectRetentionHandler(store),
            new GetObjectLegalHoldHandler(store),
            new GetObjectTaggingHandler(store),
            new HeadBucketHandler(store, options),
            new HeadObjectHandler(store, time, encryption, veeam),
            new ListBucketsHandler(store, options),
            new ListMultipartUploadsHandler(store),
            .. ResourceTagsHandler.CreateAll(store, options),
            new ListObjectVersionsHandler(store),
            new ListObjectsHandler(store),
            new ListObjectsV2Handler(store),
            new ListPartsHandler(store, encryption),
            new ListenHandler(S3OperationKind.ListenBucketNotification, store, listeners, rules.Access, options, time),
            new ListenHandler(S3OperationKind.ListenNotification, store, listeners, rules.Access, options, time),
            new PutObjectRetentionHandler(store, options, time),
            new PutObjectLegalHoldHandler(store, options),
            new PutObjectTaggingHandler(store, options),
            new RenameObjectHandler(store, rules.Checks),
        ];
        _handlers = handlers.ToFrozenDictionary(handler => handler.Kind);
        (_unbuilt, _replicas) = (new UnbuiltOperation(store), new MinioReplicas(store, rules, options, time));
    }

    /// <summary>The operations that have a handler, for comparison with the operation table.</summary>
    public IEnumerable<S3OperationKind> Kinds => _handlers.Keys;

    public Task HandleAsync(S3Call call) =>
        !_handlers.TryGetValue(call.Operation.Kind, out var handler) ? _unbuilt.HandleAsync(call)
        : MinioReplicas.Claims(call) ? _replicas.HandleAsync(call, handler)
        : handler.HandleAsync(call);

    private static IOperationHandler[] OfWrites(
        IObjectStore store, GatewayOptions options, TimeProvider time, ObjectRules rules) =>
    [
        new CompleteMultipartUploadHandler(store, options, time, rules.Encryption, rules.Checks),
        new CopyObjectHandler(store, options, time, rules.Encryption, rules.Changes, rules.Checks),
        new CreateMultipartUploadHandler(store, options, time, rules.Encryption),
        new PostObjectHandler(store, options, rules.Writer),
        new PutObjectHandler(store, options, time, rules),
        new UploadPartHandler(store, rules.Encryption),
        new UploadPartCopyHandler(store, time, rules.Encryption),
    ];

    private static IOperationHandler[] OfAccess(IObjectStore store, AccountBlocks accounts, GatewayOptions options) =>
    [
        new DeleteAccountPublicAccessBlockHandler(accounts),
        new GetAccountPublicAccessBlockHandler(accounts),
        new GetBucketAclHandler(),
        new GetBucketPolicyStatusHandler(store),
        new GetObjectAclHandler(store),
        new PutAccountPublicAccessBlockHandler(accounts, options),
        new PutBucketAclHandler(store, options),
        new PutObjectAclHandler(store, options),
    ];
}
