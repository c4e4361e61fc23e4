using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Documents;

/// <summary>The encryption of new objects whose writes name none. Existing objects keep theirs.</summary>
internal sealed class EncryptionDocument(IBucketStore store, ObjectEncryption encryption)
    : CachedDocument<EncryptionConfiguration>(
        store, "encryption", BucketSettingNames.Encryption, S3Errors.ServerSideEncryptionConfigurationNotFoundError)
{
    protected override EncryptionConfiguration Parse(ReadOnlyMemory<byte> stored) =>
        EncryptionConfiguration.Parse(stored);

    protected override async ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(
        OperationCall call, ReadOnlyMemory<byte> body)
    {
        var configuration = Parse(body);
        await encryption.CheckAsync(call, configuration);
        return ToBytes(configuration);
    }
}
