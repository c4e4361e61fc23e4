using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Locks;
using Ambry.S3.Operations;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?legal-hold: places or lifts the legal hold of a version.</summary>
internal sealed class PutObjectLegalHoldHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutObjectLegalHold;

    public async Task HandleAsync(S3Call call)
    {
        var body = await RequestBody.ReadSmallDocumentAsync(store, call, options);
        var isOn = LockValues.ParseHold(FlatDocument.Parse(body, "LegalHold").GetValueOrDefault("Status"))
            ?? throw new S3Exception(S3Errors.MalformedXML);
        await ObjectLocks.ChangeAsync(store, call, new ObjectLock(LegalHold: isOn), bypasses: false);
    }
}
