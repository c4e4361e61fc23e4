using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?encryption: sets the encryption of new objects whose requests name none.</summary>
internal sealed class PutBucketEncryptionHandler(
    IObjectStore store, GatewayOptions options, ObjectEncryption encryption) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutBucketEncryption;

    public async Task HandleAsync(S3Call call)
    {
        var body = await BucketDocuments.ReadAsync(store, call, BodyRules.Document, options.SmallDocumentBytesMax);
        var configuration = EncryptionConfiguration.Parse(body);
        await encryption.CheckAsync(call, configuration);
        await BucketDocuments.KeepAsync(
            store, call, BucketSettingNames.Encryption, configuration, StatusCodes.Status200OK);
    }
}
