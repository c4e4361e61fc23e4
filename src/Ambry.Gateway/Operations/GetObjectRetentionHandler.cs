using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Locks;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?retention: the retention of a version, also after it has ended.</summary>
internal sealed class GetObjectRetentionHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetObjectRetention;

    public async Task HandleAsync(S3Call call)
    {
        var (isCompliance, until) = ObjectLock.Of((await ObjectLocks.FindAsync(store, call)).Version).Retention
            ?? throw new S3Exception(S3Errors.NoSuchObjectLockConfiguration);
        var document = new EmptyDocument(
            "Retention",
            [new("Mode", LockValues.FormatMode(isCompliance)), new("RetainUntilDate", LockValues.FormatDate(until))]);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, document);
    }
}
