using Ambry.Gateway.Authorization;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Operations;

/// <summary>HEAD on an object: the GET response without a body, also for ranges and parts.</summary>
internal sealed class HeadObjectHandler(
    IObjectStore store, TimeProvider time, ObjectEncryption encryption, VeeamObjects veeam)
    : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.HeadObject;

    public async Task HandleAsync(S3Call call)
    {
        ObjectHeaders.CheckOverrides(call);
        var found = await store.FindTargetAsync(call);
        if (found.Error == ObjectError.NoSuchKey && await veeam.TryAnswerAsync(call))
        {
            return;
        }

        var source = found.Require(call);
        encryption.Describe(call, source);
        if (call.Website?.TryRedirect(call, source) == true)
        {
            return;
        }

        ObjectHeaders.Apply(call, source, ObjectSelection.Of(call, source, time));
    }
}
