using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Minio;

/// <summary>Serves the requests whose meaning one of MinIO's headers changes. Thread safe.</summary>
/// <param name="itemsOf">Returns the calls for the single objects of a request.</param>
internal sealed class MinioExtensions(
    IObjectStore store, ObjectRules rules, Func<S3Call, ItemCalls> itemsOf, GatewayOptions options, TimeProvider time)
{
    private readonly ZipHandler _zips = new(store, rules.Encryption, time);

    /// <param name="usual">Serves all other requests.</param>
    public Task HandleAsync(S3Call call, OperationHandlers usual) => call.Operation.Kind switch
    {
        S3OperationKind.GetObject or S3OperationKind.HeadObject when call.ArchivedName is { } name =>
            _zips.ReadAsync(call, name),
        S3OperationKind.ListObjects or S3OperationKind.ListObjectsV2 or S3OperationKind.ListObjectVersions
            when ZipHandler.IsListing(call) => _zips.ListAsync(call, itemsOf(call)),
        S3OperationKind.PutObject when TarUpload.IsAsked(call) =>
            new TarUpload(store, rules, options, call, itemsOf(call)).RunAsync(),
        S3OperationKind.DeleteObject when call.VersionId is null && IsForced(call) =>
            BeginDeletion(call).DeletePrefixAsync(),
        S3OperationKind.DeleteBucket when call.Header(MinioRequests.ForceDelete) is not null =>
            BeginDeletion(call).DeleteBucketAsync(usual),
        _ => usual.HandleAsync(call),
    };

    private static bool IsForced(S3Call call) => MinioRequests.IsOn(call, MinioRequests.ForceDelete);

    private RecursiveDeletion BeginDeletion(S3Call call) => new(store, new(options.Sites), call, itemsOf(call));
}
