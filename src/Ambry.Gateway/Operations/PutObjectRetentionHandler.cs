using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Locks;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?retention: sets the retention of a version. An empty document removes it.</summary>
internal sealed class PutObjectRetentionHandler(IObjectStore store, GatewayOptions options, TimeProvider time)
    : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutObjectRetention;

    public async Task HandleAsync(S3Call call)
    {
        var body = await RequestBody.ReadSmallDocumentAsync(store, call, options);
        var fields = EventHolds.ParseRetention(body);
        var mode = LockValues.ParseMode(fields.GetValueOrDefault("Mode"));
        Retention? retention = (mode, LockValues.ParseDate(fields.GetValueOrDefault("RetainUntilDate"))) switch
        {
            ({ } isCompliance, { } until) =>
                new Retention(isCompliance, ObjectLocks.RequireFuture(until, "RetainUntilDate", time)),
            _ when fields.Values.All(string.IsNullOrWhiteSpace) => null,
            _ => throw new S3Exception(S3Errors.MalformedXML),
        };
        await ObjectLocks.ChangeAsync(
            store, call, new ObjectLock(retention), LockValues.WantsBypass(call.Request.Headers));
    }
}
