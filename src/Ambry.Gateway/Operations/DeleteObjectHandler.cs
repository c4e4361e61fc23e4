using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Conditions;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>
/// DELETE on an object or one of its versions. Deleting a missing object succeeds, so that retries do. With If-Match
/// it fails, because the client expects a specific object.
/// </summary>
internal sealed class DeleteObjectHandler(IObjectStore store, SiteRules sites) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.DeleteObject;

    public async Task HandleAsync(S3Call call)
    {
        // If-None-Match has no meaning for a delete and was already rejected as a condition that is not evaluated.
        var conditions = DeleteConditions.Parse(call.Request.Headers);
        var condition = new WriteCondition(
            conditions.IfMatch, IfNoneMatch: null, conditions.IfLastModified, conditions.IfSizeBytes);
        var deleted = await sites.DeleteAsync(
            store, call, call.Path, Deletions.RequestOf(call, call.VersionId, condition), call.Unarrived);
        call.Audit?.NoteDeleted(call, deleted);
        if (deleted.WasAbsent(condition))
        {
            if (call.VersionId is { } versionId)
            {
                VersionHeaders.Apply(call, versionId);
            }
        }
        else
        {
            VersionHeaders.Apply(call, deleted.Require(call));
        }

        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status204NoContent);
    }
}
