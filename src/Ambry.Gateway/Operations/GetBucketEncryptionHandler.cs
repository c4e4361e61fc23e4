using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?encryption: the bucket's default encryption.</summary>
internal sealed class GetBucketEncryptionHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetBucketEncryption;

    public Task HandleAsync(S3Call call) => BucketDocuments.AnswerAsync(
        store, call, BucketSettingNames.Encryption, S3Errors.ServerSideEncryptionConfigurationNotFoundError);
}
