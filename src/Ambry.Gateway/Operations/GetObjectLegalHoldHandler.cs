using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Locks;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?legal-hold: the legal hold of a version, if it was ever set.</summary>
internal sealed class GetObjectLegalHoldHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetObjectLegalHold;

    public async Task HandleAsync(S3Call call)
    {
        var isOn = ObjectLock.Of((await ObjectLocks.FindAsync(store, call)).Version).LegalHold
            ?? throw new S3Exception(S3Errors.NoSuchObjectLockConfiguration);
        var document = new EmptyDocument("LegalHold", [new("Status", LockValues.FormatHold(isOn))]);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, document);
    }
}
