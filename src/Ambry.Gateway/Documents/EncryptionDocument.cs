using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Documents;

/// <summary>The encryption of new objects whose writes name none. Existing objects keep theirs.</summary>
internal sealed class EncryptionDocument(IBucketStore store, ObjectEncryption encryption, bool encryptsAll)
    : CachedDocument<EncryptionConfiguration>(
        store, "encryption", BucketSettingNames.Encryption, S3Errors.ServerSideEncryptionConfigurationNotFoundError)
{
    private static readonly EncryptionConfiguration Automatic = new("AES256", null, false, null);

    /// <summary>The bucket's document, with the automatic encryption if it has no default; null for neither.</summary>
    public async ValueTask<EncryptionConfiguration?> FindEffectiveAsync(BucketRecord bucket, CancellationToken token)
    {
        EncryptionConfiguration? own = await FindAsync(bucket, token);
        return !encryptsAll || own?.Algorithm is not null ? own
            : own is null ? Automatic
            : own with { Algorithm = Automatic.Algorithm };
    }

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
