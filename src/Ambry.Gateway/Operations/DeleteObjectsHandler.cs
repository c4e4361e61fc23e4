using Ambry.Access;
using Ambry.Access.Records;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Minio;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Requests;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>
/// POST ?delete: up to 1,000 keys, each with its own outcome. The keys are independent and deleted concurrently. A key
/// listed twice succeeds both times.
/// </summary>
internal sealed class DeleteObjectsHandler(IObjectStore store, GatewayOptions options, SiteRules sites)
    : IOperationHandler
{
    // Enough to share group commits of the metadata log, few enough to leave room for other requests.
    private const int ConcurrencyMax = 16;

    // Each key then waits for a round trip to the other sites.
    private const int ConcurrencyOfSiteMax = 64;

    private static readonly BodyRules Rules = BodyRules.Document with { RequiresIntegrityHeader = true };

    private readonly LeadingSlashes _slashes = new(store, options);

    public S3OperationKind Kind => S3OperationKind.DeleteObjects;

    public async Task HandleAsync(S3Call call)
    {
        (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        var body = await RequestBody.ReadDocumentAsync(call, Rules, options.DeleteDocumentBytesMax);
        var request = DeleteObjectsRequest.Parse(body);
        if (request.Items.Any(item => item.Key.Span is [(byte)'/', ..]))
        {
            request = request with { Items = await FindKeysAsync(call, [.. request.Items]) };
        }

        var results = new XmlDeleted[request.Items.Count];
        if (Permissions.HasPolicies(call.Caller, call.Access))
        {
            call.Permissions.KeysOf(call).Batch = new ResourceBatch(request.Items
                .Where(item => item.Key.Length <= S3Target.KeyLengthMaxBytes)
                .Select(item => call.TargetFor(item.Key).Resource));
        }

        var deciding = new Lock();
        int concurrency = sites.Asks(call.Approved) ? ConcurrencyOfSiteMax : ConcurrencyMax;
        var bounds = new ParallelOptions { MaxDegreeOfParallelism = concurrency, CancellationToken = call.Aborted };
        await Parallel.ForAsync(0, results.Length, bounds, async (index, token) =>
        {
            (results[index], var status) = await DeleteAsync(call, request.Items[index], deciding, token);
            Record(call, results[index], status, deciding);
        });
        await ResponseDocuments.WriteAsync(
            call, StatusCodes.Status200OK, new DeleteResultDocument(results, request.IsQuiet));
    }

    /// <summary>Comes before any deletion, so that a name that is listed twice means one key.</summary>
    private async Task<DeleteObjectsItem[]> FindKeysAsync(S3Call call, DeleteObjectsItem[] items)
    {
        var bounds = new ParallelOptions { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = call.Aborted };
        await Parallel.ForAsync(0, items.Length, bounds, async (index, token) =>
        {
            if (await _slashes.FindKeyAsync(call.Approved, items[index].Key, token) is { } key)
            {
                items[index] = items[index] with { Key = key };
            }
        });
        return items;
    }

    /// <param name="deciding">Guards the state that the decisions of the request share.</param>
    private static Decision Decide(S3Call call, in AccessTarget target, bool reads, Lock deciding, out string action)
    {
        lock (deciding)
        {
            var decision = call.Permissions.DecideOperation(call, target, ofSource: false, out action);
            if (decision.Grant is null || !reads)
            {
                return decision;
            }

            action = ConditionReads.ActionFor(target.VersionId);
            return call.Permissions.Decide(call, action, target) is { Grant: null } denied ? denied : decision;
        }
    }

    /// <param name="deciding">Also guards the HTTP context, which the record is read from.</param>
    private static void Record(S3Call call, XmlDeleted result, int status, Lock deciding)
    {
        lock (deciding)
        {
            call.Recorder?.NoteDeleted(call, result, status);
        }
    }

    private async ValueTask<ItemResult> DeleteAsync(
        S3Call call, DeleteObjectsItem item, Lock deciding, CancellationToken token)
    {
        if (item.Key.Length > S3Target.KeyLengthMaxBytes)
        {
            return Failed(item, S3Errors.KeyTooLongError);
        }

        var match = string.IsNullOrWhiteSpace(item.ETag) ? null : item.ETag.Trim().Trim('"');
        var condition = new WriteCondition(match, IfNoneMatch: null, item.LastModified, item.SizeBytes);
        var target = call.TargetFor(item.Key) with
        {
            VersionId = item.VersionId,
            Keys = match is null ? null : ConditionValues.Empty.With("s3:if-match", match),
        };
        var reads = ConditionReads.AreIn(condition);
        if ((call.Access.Acl is not null || (reads && call.Access.DependsOnObject(call.Caller))) && !item.Key.IsEmpty)
        {
            var found = await sites.OrOfPeerAsync(call, target, await target.InspectAsync(store, token));
            target = target with { Version = found.Value?.Version };
        }

        var decision = Decide(call, target, reads, deciding, out var action);
        if (decision.Grant is null)
        {
            var denial = Permissions.Deny(call, action, target, decision.Denial);
            return Failed(item, denial.Error, denial.Message);
        }

        try
        {
            var unarrived = await sites.FetchForDeletionAsync(target, condition != default, token);
            return await RemoveAsync(call, item, ObjectPath.Of(decision.Grant, call.Approved), condition, unarrived);
        }
        catch (Exception fault) when (fault is not S3Exception)
        {
            // The key may be deleted all the same.
            var (result, status) = Failed(item, S3Errors.InternalError);
            if (call.Aborted.IsCancellationRequested)
            {
                status = AccessRecord.ClientGoneStatus;
            }

            Record(call, result with { Code = "Interrupted" }, status, deciding);
            throw;
        }
    }

    private async ValueTask<ItemResult> RemoveAsync(
        S3Call call, DeleteObjectsItem item, ObjectPath path, WriteCondition condition, ObjectVersion? unarrived)
    {
        var deleted = await sites.DeleteAsync(
            store, call, path, Deletions.RequestOf(call, item.VersionId, condition), unarrived);
        call.Audit?.NoteDeleted(call, deleted);
        if (deleted.Error == ObjectError.NoSuchBucket)
        {
            // Fail the whole request: this applies to all keys, and clients do not retry single keys.
            deleted.Require(call);
        }

        var marker = deleted.Value is { Version.IsDeleteMarker: true } made ? made.VersionId : null;
        return deleted.Error == ObjectError.None || deleted.WasAbsent(condition)
            ? new(new(item.Key, item.VersionId, marker, Code: null, Message: null), StatusCodes.Status204NoContent)
            : Failed(item, deleted.Error);
    }

    // A malformed version id is an invalid argument in a single delete, but a missing version in a bulk delete.
    private static ItemResult Failed(DeleteObjectsItem item, ObjectError error) => error == ObjectError.InvalidVersionId
        ? Failed(item, S3Errors.NoSuchVersion)
        : Failed(item, ObjectErrorMap.ToS3Error(error), ObjectErrorMap.MessageOf(error));

    private static ItemResult Failed(DeleteObjectsItem item, S3Error error, string? message = null) =>
        new(new(item.Key, item.VersionId, MarkerVersionId: null, error.Code, message ?? error.Message), error.Status);

    /// <param name="Status">The status that a single delete would have had.</param>
    private readonly record struct ItemResult(XmlDeleted Deleted, int Status);
}
